package seal

import (
	"context"
	"crypto/cipher"
	"database/sql"
	"encoding/binary"
	"errors"
	"fmt"

	"go.mau.fi/util/dbutil"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// keyRef identifies an account key. id is random, and tells apart the keys that an account's ID has had over time.
type keyRef struct {
	cliente ownership.Cliente
	id      int64
}

// associatedData binds a wrapped key to its row.
func (r keyRef) associatedData() []byte {
	return fmt.Appendf(nil, "account_keys %d %d", int64(r.cliente), r.id)
}

// accountKey is an unwrapped account key.
type accountKey struct {
	keyRef
	aead cipher.AEAD
}

// wrappedKey is a row of account_keys.
type wrappedKey struct {
	keyRef
	master  MasterID
	wrapped []byte
}

const (
	selectKeySQL = "SELECT cliente, id, master, wrapped FROM account_keys WHERE cliente = $1"
	lockKeySQL   = "SELECT cliente, id, master, wrapped FROM account_keys WHERE cliente = $1 FOR SHARE"
)

func scanKey(row dbutil.Scannable) (w wrappedKey, err error) {
	err = row.Scan(&w.cliente, &w.id, &w.master, &w.wrapped)
	return w, err
}

func (m *MasterKeys) wrap(ref keyRef, master MasterID, key []byte) ([]byte, error) {
	aead, err := m.cipher(master)
	if err != nil {
		return nil, unavailable(err)
	}
	return aead.Seal(nil, nil, key, ref.associatedData()), nil
}

func (m *MasterKeys) unwrap(w wrappedKey) ([]byte, error) {
	aead, err := m.cipher(w.master)
	if err != nil {
		return nil, unavailable(err)
	}
	key, err := aead.Open(nil, nil, w.wrapped, w.associatedData())
	if err != nil || len(key) != keySize {
		return nil, fmt.Errorf("%w: the key of account %d cannot be unwrapped", ErrCorrupt, int64(w.cliente))
	}
	return key, nil
}

// queryKey runs a query for an account's key and unwraps the result. It returns sql.ErrNoRows if the account has none.
func (k *Keyring) queryKey(ctx context.Context, query string, c ownership.Cliente) (*accountKey, error) {
	w, err := scanKey(k.db.QueryRow(ctx, query, int64(c)))
	if err != nil {
		return nil, err
	}
	secret, err := k.Masters().unwrap(w)
	if err != nil {
		return nil, err
	}
	key := &accountKey{keyRef: w.keyRef, aead: newCipher(secret)}
	k.unwrapped.Put(key.keyRef, key)
	return key, nil
}

// keyForReading returns the key that a sealed value names.
func (k *Keyring) keyForReading(ctx context.Context, ref keyRef) (*accountKey, error) {
	if key, ok := k.unwrapped.Get(ref); ok {
		return key, nil
	}
	key, err := k.queryKey(ctx, selectKeySQL, ref.cliente)
	if errors.Is(err, sql.ErrNoRows) || err == nil && key.keyRef != ref {
		return nil, fmt.Errorf("%w: a value of account %d was sealed with a key that the account doesn't have", ErrCorrupt, int64(ref.cliente))
	}
	return key, err
}

// keyForWriting returns the account's current key, and creates it if necessary. It returns nil if the store's mode no longer seals.
// Within a transaction, the key can't be deleted before that ends.
func (k *Keyring) keyForWriting(ctx context.Context, c ownership.Cliente) (key *accountKey, err error) {
	if !k.inTransaction(ctx) {
		// The lock waits for a deletion that began before the account existed. The caller would otherwise keep a key that is about to go.
		if key, err = k.queryKey(ctx, lockKeySQL, c); !errors.Is(err, sql.ErrNoRows) {
			return key, err
		}
	}
	err = k.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		// The lock makes a rotation and the end of a decryption wait for the new key, so they can't miss it.
		var state State
		err := k.db.QueryRow(ctx, "SELECT mode, master FROM encryption FOR SHARE").Scan(&state.Mode, &state.Master)
		if err != nil || !state.Mode.Seals() {
			return err
		}
		for {
			if key, err = k.queryKey(ctx, lockKeySQL, c); !errors.Is(err, sql.ErrNoRows) {
				return err
			}
			ref := keyRef{c, int64(binary.BigEndian.Uint64(randomBytes(keyIDSize)))}
			wrapped, err := k.Masters().wrap(ref, state.Master, randomBytes(keySize))
			if err != nil {
				return err
			}
			_, err = k.db.Exec(ctx, `INSERT INTO account_keys (cliente, id, master, wrapped) VALUES ($1, $2, $3, $4)
				ON CONFLICT (cliente) DO NOTHING`, int64(c), ref.id, string(state.Master), wrapped)
			if err != nil {
				return err
			}
		}
	})
	return key, err
}

func (k *Keyring) inTransaction(ctx context.Context) bool {
	_, ok := k.db.Execable(ctx).(dbutil.Transaction)
	return ok
}

// DeleteKey deletes an account's key. Call it in the transaction that erases the account, before deleting its settings and webhooks: it
// waits for the transactions that are sealing such values, so none of them is left without a key. It returns errors untranslated.
func DeleteKey(ctx context.Context, db *database.Client, c ownership.Cliente) error {
	_, err := db.Exec(ctx, "DELETE FROM account_keys WHERE cliente = $1", int64(c))
	return err
}
