// Package device stores an account's WhatsApp device, and implements whatsmeow's stores for it with every write fenced.
//
// Start with Container.Device. It loads the device and fills the account's caches with a single statement, and then
// replaces whatsmeow's stores with those in stores.go, one type for each group of tables.
//
// Sending or receiving a message takes as few statements as possible. A send stores its ratchets, its idempotency key
// and its event together, before its frame is sent (sending.go). Inbox stores a received message's ratchet step,
// plaintext, secret and event together, before it is acknowledged (decryption.go). ratchets.go explains how concurrent
// messages are kept from reusing a key.
//
// In an encrypted store, every secret is sealed on its way to the database (sealing.go, packedkeys.go).
package device
