package admin

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/store/database"
	"session-manager/node/store/purge"
)

// Keys stores the cluster's API keys.
type Keys struct{ db *database.Client }

// NewKeys returns the API keys in db.
func NewKeys(db *database.Client) *Keys { return &Keys{db: db} }

// Keys returns all unexpired keys, sorted by name.
func (s *Keys) Keys(ctx context.Context) ([]account.Key, error) {
	rows, err := s.db.Query(ctx, `SELECT name, grants, expires_at, created_at, used_at FROM api_keys
		WHERE expires_at = 0 OR expires_at > $1 ORDER BY name`, database.Micros(time.Now()))
	all, err := dbutil.ConvertRowFn[account.Key](func(row dbutil.Scannable) (k account.Key, err error) {
		var expires, created, used int64
		err = row.Scan(&k.Name, &k.Grants, &expires, &created, &used)
		k.Expires, k.Created, k.Used = database.FromMicros(expires), database.FromMicros(created), database.FromMicros(used)
		return k, err
	}).NewRowIter(rows, err).AsList()
	return all, s.db.WrapError(err)
}

// KeysVersion returns a value that changes whenever the keys do: their number, and the sum of their creation times. It
// is a sum because the clocks of the nodes that create keys differ, so the latest time need not change. Only the last
// 32 bits of each time count, to keep the sum from overflowing.
func (s *Keys) KeysVersion(ctx context.Context) (version [2]int64, err error) {
	const sum = "SELECT count(*), CAST(COALESCE(SUM(created_at % 4294967296), 0) AS BIGINT) FROM api_keys"
	err = s.db.QueryRow(ctx, sum).Scan(&version[0], &version[1])
	return version, s.db.WrapError(err)
}

// PutKey stores a new key. It returns account.ErrNameTaken if an unexpired key has that name.
func (s *Keys) PutKey(ctx context.Context, k account.Key) error {
	n, err := database.RowsAffected(s.db.Exec(ctx,
		`INSERT INTO api_keys (name, grants, expires_at, created_at, used_at) VALUES ($1, $2, $3, $4, 0)
		ON CONFLICT (name) DO UPDATE SET grants = excluded.grants, expires_at = excluded.expires_at, created_at = excluded.created_at, used_at = 0
		WHERE api_keys.expires_at > 0 AND api_keys.expires_at <= excluded.created_at`,
		k.Name, k.Grants, database.Micros(k.Expires), database.Micros(k.Created)))
	if err == nil && n == 0 {
		return account.ErrNameTaken
	}
	return s.db.WrapError(err)
}

// DeleteKey revokes a key. It returns false if there is no key of that name.
func (s *Keys) DeleteKey(ctx context.Context, name string) (bool, error) {
	n, err := database.RowsAffected(s.db.Exec(ctx, "DELETE FROM api_keys WHERE name = $1", name))
	return n > 0, s.db.WrapError(err)
}

// IsKeyRevoked reports whether the key with k's Name, Created and Expires was revoked. An expired key also loses its row, to a new key with
// its name or after purge.ExpiredKeyRetention. From then on a revocation can't be recognized, and the key counts as expired.
func (s *Keys) IsKeyRevoked(ctx context.Context, k account.Key) (bool, error) {
	var created int64
	err := s.db.QueryRow(ctx, "SELECT created_at FROM api_keys WHERE name = $1", k.Name).Scan(&created)
	switch {
	case errors.Is(err, sql.ErrNoRows):
		return k.Expires.IsZero() || time.Since(k.Expires) < purge.ExpiredKeyRetention, nil
	case err != nil:
		return false, s.db.WrapError(err)
	case created == database.Micros(k.Created):
		return false, nil
	}
	return k.Expires.IsZero() || created < database.Micros(k.Expires), nil // only a revocation frees the name of an unexpired key
}

// MarkKeysUsed records when keys were last used.
func (s *Keys) MarkKeysUsed(ctx context.Context, names []string, at time.Time) error {
	_, err := s.db.Exec(database.Typed(ctx),
		"UPDATE api_keys SET used_at = $2 WHERE name = ANY ($1::text[]) AND used_at < $2", names, database.Micros(at))
	return s.db.WrapError(err)
}
