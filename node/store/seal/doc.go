// Package seal encrypts the credentials and secrets in the store.
//
// # Keys
//
// A key file holds numbered master keys (MasterKeys). Each account has a random key of its own, which the table account_keys holds
// wrapped by a master key. Account 0 has the key for webhooks that apply to all accounts. Rotation wraps the account keys again and
// touches no other row. Deleting an account's key makes all of its values unreadable.
//
// # Values
//
// A sealed value consists of the store's marker, a version, the ID of the account key, a nonce and the AES-256-GCM ciphertext. It is bound
// to its table, column and account, but not to its row, because some rows are moved by SQL. The marker is random and differs between
// stores: other people choose the bytes of some values, and must not be able to make them look sealed.
//
// # Reading and writing
//
// A process has one Keyring, which provides a Sealer for each account. Readers accept both forms in every mode:
//
//	session, err := sealer.Open(ctx, "whatsmeow_sessions.session", stored)
//
// Writers produce the form that the store's Mode calls for. A Write spans the statement that stores its values:
//
//	w, err := sealer.Begin(ctx)
//	if err != nil {
//		return err
//	}
//	defer w.End()
//	_, err = db.Exec(ctx, statement, w.Seal("whatsmeow_sessions.session", session))
//
// Open and Begin may run statements, within the transaction of ctx if there is one. So they must not be called while the rows of a query
// are open.
//
// # Changing the mode
//
// A command encrypts a store in these steps. Decryption has the same steps, with the modes Decrypting and Plain:
//
//  1. Keyring.CheckNodes verifies that every running node has the master key.
//  2. Keyring.SetMode(Encrypting) makes new writes sealed.
//  3. Keyring.AwaitNodes waits until no node can write the former form any more.
//  4. The command converts all rows with Write.Reseal.
//  5. Keyring.SetMode(Encrypted).
//
// Nodes that have a key file take part by calling Keyring.Follow.
package seal
