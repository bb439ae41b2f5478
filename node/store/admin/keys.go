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
	"session-manager/node/store/webhooks"
)

// keyChanges needs the version rule, because release 1.0 doesn't notice that a key has changed.
var keyChanges = Feature{Name: "changing or rotating an API key", Version: 2}

// Keys stores the cluster's API keys.
type Keys struct {
	db       *database.Client
	versions *Versions
	webhooks *webhooks.Store
}

// NewKeys returns the API keys in db.
func NewKeys(db *database.Client, versions *Versions, webhooks *webhooks.Store) *Keys {
	return &Keys{db: db, versions: versions, webhooks: webhooks}
}

const keyColumns = "name, grants, expires_at, created_at, used_at, default_cliente, former_secrets"

// scanKey reads keyColumns. It returns account.ErrNoKey if there is no row.
func (s *Keys) scanKey(row dbutil.Scannable) (k account.Key, err error) {
	var expires, created, used int64
	err = row.Scan(&k.Name, &k.Grants, &expires, &created, &used, &k.Default, dbutil.JSON{Data: &k.FormerSecrets})
	if errors.Is(err, sql.ErrNoRows) {
		return k, account.ErrNoKey
	}

	k.Expires = database.FromMicros(expires)
	k.Created = database.FromMicros(created)
	k.Used = database.FromMicros(used)
	return k, s.db.WrapError(err)
}

// Keys returns all unexpired keys, sorted by name.
func (s *Keys) Keys(ctx context.Context) ([]account.Key, error) {
	rows, err := s.db.Query(ctx, "SELECT "+keyColumns+" FROM api_keys WHERE expires_at = 0 OR expires_at > $1 ORDER BY name",
		database.Micros(time.Now()))
	all, err := dbutil.ConvertRowFn[account.Key](s.scanKey).NewRowIter(rows, err).AsList()
	return all, s.db.WrapError(err)
}

// Key returns the unexpired key with a name, or account.ErrNoKey.
func (s *Keys) Key(ctx context.Context, name string) (account.Key, error) {
	return s.scanKey(s.db.QueryRow(ctx, "SELECT "+keyColumns+" FROM api_keys WHERE name = $1 AND (expires_at = 0 OR expires_at > $2)",
		name, database.Micros(time.Now())))
}

// KeysVersion returns a value that changes whenever the keys do: their number, and the sum of their creation times and revisions. It is a
// sum because the clocks of the nodes that create keys differ, so the latest time need not change. Only the last 32 bits of each time
// count, to keep the sum from overflowing.
func (s *Keys) KeysVersion(ctx context.Context) (version [2]int64, err error) {
	const sum = "SELECT count(*), CAST(COALESCE(SUM(created_at % 4294967296 + revision), 0) AS BIGINT) FROM api_keys"
	err = s.db.QueryRow(ctx, sum).Scan(&version[0], &version[1])
	return version, s.db.WrapError(err)
}

// PutKey stores a new key. It returns account.ErrNameTaken if an unexpired key has that name.
func (s *Keys) PutKey(ctx context.Context, k account.Key) error {
	n, err := database.RowsAffected(s.db.Exec(ctx,
		`INSERT INTO api_keys (name, grants, expires_at, created_at, used_at) VALUES ($1, $2, $3, $4, 0)
		ON CONFLICT (name) DO UPDATE SET grants = excluded.grants, expires_at = excluded.expires_at, created_at = excluded.created_at,
			used_at = 0, default_cliente = 0, former_secrets = '[]'
		WHERE api_keys.expires_at > 0 AND api_keys.expires_at <= excluded.created_at`,
		k.Name, k.Grants, database.Micros(k.Expires), database.Micros(k.Created)))
	if err == nil && n == 0 {
		return account.ErrNameTaken
	}
	return s.db.WrapError(err)
}

// ChangeKey lets change modify the Grants, Default and FormerSecrets of an unexpired key, and returns the result. It fails with
// account.ErrNoKey, or with the error of change or Versions.Require. change may run more than once.
func (s *Keys) ChangeKey(ctx context.Context, name string, change func(*account.Key) error) (k account.Key, err error) {
	var changeErr error
	err = s.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		// This also locks the row, so that a concurrent change can't bring back a replaced secret.
		_, err := s.db.Exec(ctx, "UPDATE api_keys SET revision = revision + 1 WHERE name = $1", name)
		if err != nil {
			return err
		}

		if k, err = s.Key(ctx, name); err != nil {
			return err
		}
		if changeErr = change(&k); changeErr != nil {
			return changeErr
		}
		if err := s.versions.Require(ctx, keyChanges); err != nil {
			return err
		}

		_, err = s.db.Exec(ctx, "UPDATE api_keys SET grants = $2, default_cliente = $3, former_secrets = $4 WHERE name = $1",
			name, k.Grants, int64(k.Default), dbutil.JSON{Data: k.FormerSecrets})
		return err
	})
	if changeErr != nil || errors.Is(err, account.ErrNoKey) {
		return k, err
	}
	return k, s.db.WrapError(err)
}

// DeleteKey revokes a key, even an expired one, and returns it. It returns account.ErrNoKey if there is no key of that name.
func (s *Keys) DeleteKey(ctx context.Context, name string) (account.Key, error) {
	return s.scanKey(s.db.QueryRow(ctx, "DELETE FROM api_keys WHERE name = $1 RETURNING "+keyColumns, name))
}

// KeyGrants returns the current Grants of the key with k's Name, Created and Expires. If its row is gone, they are "", and revoked says
// why. An expired key also loses its row, to a new key with its name or after purge.ExpiredKeyRetention. From then on a revocation can't
// be recognized, and the key counts as expired.
func (s *Keys) KeyGrants(ctx context.Context, k account.Key) (grants string, revoked bool, err error) {
	var created int64
	err = s.db.QueryRow(ctx, "SELECT grants, created_at FROM api_keys WHERE name = $1", k.Name).Scan(&grants, &created)
	switch {
	case errors.Is(err, sql.ErrNoRows):
		return "", k.Expires.IsZero() || time.Since(k.Expires) < purge.ExpiredKeyRetention, nil
	case err != nil:
		return "", false, s.db.WrapError(err)
	case created == database.Micros(k.Created):
		return grants, false, nil
	}
	return "", k.Expires.IsZero() || created < database.Micros(k.Expires), nil // only a revocation frees the name of an unexpired key
}

// MarkKeysUsed records when keys were last used.
func (s *Keys) MarkKeysUsed(ctx context.Context, names []string, at time.Time) error {
	_, err := s.db.Exec(database.Typed(ctx),
		"UPDATE api_keys SET used_at = $2 WHERE name = ANY ($1::text[]) AND used_at < $2", names, database.Micros(at))
	return s.db.WrapError(err)
}
