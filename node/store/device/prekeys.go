package device

import (
	"context"
	_ "embed"
	"fmt"
	"sync"
	"sync/atomic"

	"filippo.io/edwards25519"
	"filippo.io/edwards25519/field"
	"go.mau.fi/util/dbutil"
	"go.mau.fi/util/random"
	"go.mau.fi/whatsmeow/util/keys"

	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/seal"
)

var (
	//go:embed statements/fenced/add_prekeys.sql
	addPreKeysSQL string
	//go:embed statements/fenced/remove_prekey.sql
	removePreKeySQL string
)

// preKeyStore implements whatsmeow's PreKeyStore.
type preKeyStore struct {
	*scope
	mu sync.Mutex // serializes the allocation of prekey IDs
	// uploaded is the number of uploaded prekeys plus one, as counted when the device was loaded. The first call of
	// UploadedPreKeyCount resets it to 0.
	uploaded atomic.Int64
}

// GetOrGenPreKeys returns count prekeys that were not uploaded yet. It stores those that it has to generate in one
// statement: for the first login that is 812 keys.
func (s *preKeyStore) GetOrGenPreKeys(ctx context.Context, count uint32) ([]*keys.PreKey, error) {
	return s.withPreKeys(ctx, func() ([]*keys.PreKey, error) { return s.fillPreKeys(ctx, count) })
}

// withPreKeys runs fn, which may generate prekeys, and retries it once if their IDs are taken. That happens if a login
// is interrupted while it stores prekeys, and they are committed after the next login has read the last ID. After an
// error, whatsmeow would upload no prekeys until another login.
func (s *preKeyStore) withPreKeys(ctx context.Context, fn func() ([]*keys.PreKey, error)) ([]*keys.PreKey, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	list, err := fn()
	if err != nil && database.Classify(err) == database.BadValue {
		list, err = fn()
	}
	return list, s.guard.Fail(ctx, err)
}

// fillPreKeys implements GetOrGenPreKeys. It runs within withPreKeys, and returns errors untranslated.
func (s *preKeyStore) fillPreKeys(ctx context.Context, count uint32) ([]*keys.PreKey, error) {
	list, err := s.queryPreKeys(ctx, `SELECT key_id, key, sealed FROM whatsmeow_pre_keys
		WHERE jid = $1 AND uploaded = false ORDER BY key_id LIMIT $2`, count)
	if err != nil {
		return nil, err
	}
	generated, err := s.generatePreKeys(ctx, int(count)-len(list), false)
	return append(list, generated...), err
}

// queryPreKeys runs a query for the columns key_id, key and sealed. $1 is the device, and $2 is arg. It returns errors untranslated.
func (s *preKeyStore) queryPreKeys(ctx context.Context, query string, arg uint32) ([]*keys.PreKey, error) {
	type row struct {
		id          uint32
		key, sealed []byte
	}
	rows, err := s.guard.DB.Query(ctx, query, s.inner.JID, arg)
	stored, err := dbutil.ConvertRowFn[row](func(from dbutil.Scannable) (r row, err error) {
		err = from.Scan(&r.id, &r.key, &r.sealed)
		return r, err
	}).NewRowIter(rows, err).AsList()
	if err != nil || len(stored) == 0 {
		return nil, err
	}
	private := make([][32]byte, len(stored))
	for i, r := range stored {
		opened, err := PreKeys.Open(ctx, s.guard.Sealer, StoredKeys{Columns: [][]byte{r.key}, Sealed: r.sealed})
		if err != nil {
			return nil, fmt.Errorf("prekey %d: %w", r.id, err)
		}
		private[i] = [32]byte(opened[0])
	}
	list := make([]*keys.PreKey, len(stored))
	for i, pair := range deriveKeyPairs(private) {
		list[i] = &keys.PreKey{KeyPair: pair, KeyID: stored[i].id}
	}
	return list, nil
}

// GenOnePreKey generates one prekey and marks it as uploaded, because it goes out in a retry receipt.
func (s *preKeyStore) GenOnePreKey(ctx context.Context) (*keys.PreKey, error) {
	generated, err := s.withPreKeys(ctx, func() ([]*keys.PreKey, error) { return s.generatePreKeys(ctx, 1, true) })
	if err != nil {
		return nil, err
	}
	return generated[0], nil
}

// generatePreKeys generates n prekeys and stores them in one statement. It runs within withPreKeys, and returns errors untranslated.
func (s *preKeyStore) generatePreKeys(ctx context.Context, n int, uploaded bool) ([]*keys.PreKey, error) {
	if n <= 0 {
		return nil, nil
	}
	var last uint32
	err := s.guard.DB.QueryRow(ctx, "SELECT COALESCE(MAX(key_id), 0) FROM whatsmeow_pre_keys WHERE jid = $1", s.inner.JID).Scan(&last)
	if err != nil {
		return nil, err
	}
	generated := make([]*keys.PreKey, n)
	for i, pair := range newKeyPairs(n) {
		generated[i] = &keys.PreKey{KeyPair: pair, KeyID: last + uint32(i) + 1}
	}
	if err := withSealing(ctx, s.guard, func(w seal.Write) error { return s.addPreKeys(ctx, w, generated, uploaded) }); err != nil {
		return nil, err
	}
	return generated, nil
}

// addPreKeys stores prekeys with consecutive IDs. It returns errors untranslated.
func (s *preKeyStore) addPreKeys(ctx context.Context, w seal.Write, list []*keys.PreKey, uploaded bool) error {
	var private, sealed []byte // one value each, which the statement splits: 1,624 parameters would be slow
	for _, key := range list {
		stored, err := PreKeys.Seal(w, key.Priv[:])
		if err != nil {
			return err
		}
		private, sealed = append(private, stored.Columns[0]...), append(sealed, stored.Sealed...)
	}
	first, sealedSize := int64(list[0].KeyID), len(sealed)/len(list)
	n, err := s.guard.ExecRaw(ctx, addPreKeysSQL, s.inner.JID, first, private, uploaded, len(list), sealed, sealedSize)
	if err == nil && n != int64(len(list)) {
		err = s.guard.MarkFenced()
	}
	return err
}

// newKeyPairs generates n key pairs like keys.NewKeyPair, at a third of the cost.
func newKeyPairs(n int) []keys.KeyPair {
	private := make([][32]byte, n)
	for i := range private {
		private[i] = [32]byte(random.Bytes(32))
	}
	return deriveKeyPairs(private)
}

// deriveKeyPairs returns the X25519 key pairs of private keys, which it clamps (RFC 7748, section 5). A public key is a
// multiple of the base point. deriveKeyPairs computes it on the birationally equivalent Edwards curve (section 4.1), where the
// library has a table of the base point's multiples and needs no ladder. The result is u = (Z + Y) / (Z - Y).
// Montgomery's trick replaces all the inversions by one: the inverse of a divisor is the inverse of the product of all,
// times the product of the others.
func deriveKeyPairs(private [][32]byte) []keys.KeyPair {
	pairs := make([]keys.KeyPair, len(private))
	numerators, denominators := make([]field.Element, len(private)), make([]field.Element, len(private))
	before := make([]field.Element, len(private)) // the product of the earlier denominators
	product := new(field.Element).One()
	for i := range private {
		key := private[i]
		key[0] &= 248
		key[31] = key[31]&127 | 64
		scalar, err := edwards25519.NewScalar().SetBytesWithClamping(key[:])
		if err != nil {
			panic(err) // only for a wrong length
		}
		_, y, z, _ := new(edwards25519.Point).ScalarBaseMult(scalar).ExtendedCoordinates()
		numerators[i].Add(z, y)
		denominators[i].Subtract(z, y) // 0 only for the neutral element, which no clamped scalar yields
		before[i].Set(product)
		product.Multiply(product, &denominators[i])
		pairs[i].Priv = &key
	}
	inverse := new(field.Element).Invert(product)
	for i := len(private) - 1; i >= 0; i-- {
		u := before[i].Multiply(&before[i], inverse)
		inverse.Multiply(inverse, &denominators[i])
		public := [32]byte(u.Multiply(u, &numerators[i]).Bytes())
		pairs[i].Pub = &public
	}
	return pairs
}

func (s *preKeyStore) MarkPreKeysAsUploaded(ctx context.Context, upToID uint32) error {
	return s.guard.Transact(ctx, func(ctx context.Context) error { return s.inner.MarkPreKeysAsUploaded(ctx, upToID) })
}

func (s *preKeyStore) GetPreKey(ctx context.Context, id uint32) (*keys.PreKey, error) {
	return fence.Read(ctx, s.guard, func(ctx context.Context) (*keys.PreKey, error) {
		list, err := s.queryPreKeys(ctx, "SELECT key_id, key, sealed FROM whatsmeow_pre_keys WHERE jid = $1 AND key_id = $2", id)
		if len(list) == 0 {
			return nil, err
		}
		return list[0], nil
	})
}

func (s *preKeyStore) UploadedPreKeyCount(ctx context.Context) (int, error) {
	if counted := s.uploaded.Swap(0); counted > 0 {
		return int(counted) - 1, nil
	}
	return fence.Read(ctx, s.guard, s.inner.UploadedPreKeyCount)
}

// RemovePreKey deletes a used prekey.
func (s *preKeyStore) RemovePreKey(ctx context.Context, id uint32) error {
	args := []any{s.inner.JID, int64(id)}
	if d := decryptionOf(ctx, s.guard); d != nil {
		d.extra = append(d.extra, fencedWrite{removePreKeySQL, args})
		return s.guard.Check()
	}

	_, err := s.guard.ExecChecked(ctx, removePreKeySQL, args...)
	return err
}
