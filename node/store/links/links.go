// Package links stores the tokens of the hosted linking page. Any node reads and writes them, without a fence.
//
// A token must stop working for good once its account is linked, even if a node that doesn't know this table does the linking. So no code
// that links an account touches the table. Instead, a token is unusable while clientes.jid is set, and a trigger deletes the account's
// tokens in the statement that clears jid.
package links

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/settings"
)

// Store holds the link tokens of all accounts.
type Store struct{ db *database.Client }

// NewStore returns the link tokens in db.
func NewStore(db *database.Client) *Store { return &Store{db: db} }

// Put stores a token, and returns the stored one. If an unexpired token has the same Request, Put returns that token instead. Otherwise,
// unless the result is account.Linkable, nothing is stored. Put returns account.ErrDeleted while the account is being deleted.
func (s *Store) Put(ctx context.Context, t account.LinkToken) (stored account.LinkToken, state account.Linkability, err error) {
	c, now := int64(t.Cliente), database.Micros(t.Created)
	err = s.db.DoTxn(ctx, nil, func(ctx context.Context) (err error) {
		if err := fence.CheckNotDeleted(ctx, s.db, t.Cliente); err != nil {
			return err
		}
		if err := settings.Lock(ctx, s.db, t.Cliente); err != nil { // serializes retries, and creates the row that tokens refer to
			return err
		}
		state = account.Linkable
		stored, err = s.earlier(ctx, t)
		if !errors.Is(err, sql.ErrNoRows) {
			return err
		}
		if state, err = s.linkability(ctx, t.Cliente); err != nil || state != account.Linkable {
			return err
		}
		if _, err := s.db.Exec(ctx, `DELETE FROM link_tokens WHERE cliente = $1 AND hash NOT IN
			(SELECT hash FROM link_tokens WHERE cliente = $1 AND expires_at > $2 ORDER BY created_at DESC LIMIT $3)`,
			c, now, account.MaxLinkTokens-1); err != nil {
			return err
		}
		stored = t
		_, err = s.db.Exec(ctx, `INSERT INTO link_tokens
			(hash, cliente, request, salt, api_key, seconds, created_at, expires_at, business_name, return_url)
			VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)`,
			t.Hash, c, t.Request, t.Salt, t.APIKey, t.Seconds, now, database.Micros(t.Expires), t.BusinessName, t.ReturnURL)
		return err
	})
	return stored, state, s.db.WrapError(err)
}

// Find returns the unexpired token with this hash, and whether its account can be linked. It reports false if there is no such token.
func (s *Store) Find(ctx context.Context, hash string) (t account.LinkToken, state account.Linkability, found bool, err error) {
	// One statement reads both rows. With two, a logout in between would make a used token look valid.
	var created, expires int64
	var row accountRow
	err = s.db.QueryRow(ctx, `SELECT t.cliente, t.api_key, t.business_name, t.return_url, t.created_at, t.expires_at,
			c.jid, c.desired, c.restriction
		FROM link_tokens t LEFT JOIN clientes c ON c.cliente = t.cliente WHERE t.hash = $1 AND t.expires_at > $2`,
		hash, database.Micros(time.Now())).
		Scan(&t.Cliente, &t.APIKey, &t.BusinessName, &t.ReturnURL, &created, &expires, &row.jid, &row.desired, &row.restriction)
	if errors.Is(err, sql.ErrNoRows) || row.desired.V == account.Deleted {
		return account.LinkToken{}, 0, false, nil
	}
	t.Hash, t.Created, t.Expires = hash, database.FromMicros(created), database.FromMicros(expires)
	return t, row.linkability(), err == nil, s.db.WrapError(err)
}

// CountPairingCode counts a request for a pairing code. It reports false if the token is gone, or has had limit requests.
func (s *Store) CountPairingCode(ctx context.Context, hash string, limit int) (bool, error) {
	n, err := database.RowsAffected(s.db.Exec(ctx,
		"UPDATE link_tokens SET pairing_codes = pairing_codes + 1 WHERE hash = $1 AND pairing_codes < $2", hash, limit))
	return n > 0, s.db.WrapError(err)
}

// Revoke deletes all tokens of an account.
func (s *Store) Revoke(ctx context.Context, c ownership.Cliente) error {
	_, err := s.db.Exec(ctx, "DELETE FROM link_tokens WHERE cliente = $1", int64(c))
	return s.db.WrapError(err)
}

// earlier returns the unexpired token that an earlier attempt of t's request has stored, or sql.ErrNoRows.
func (s *Store) earlier(ctx context.Context, t account.LinkToken) (account.LinkToken, error) {
	var created, expires int64
	err := s.db.QueryRow(ctx, `SELECT hash, salt, seconds, business_name, return_url, created_at, expires_at FROM link_tokens
		WHERE cliente = $1 AND request = $2 AND expires_at > $3`, int64(t.Cliente), t.Request, database.Micros(t.Created)).
		Scan(&t.Hash, &t.Salt, &t.Seconds, &t.BusinessName, &t.ReturnURL, &created, &expires)
	t.Created, t.Expires = database.FromMicros(created), database.FromMicros(expires)
	return t, err
}

func (s *Store) linkability(ctx context.Context, c ownership.Cliente) (account.Linkability, error) {
	var row accountRow
	err := s.db.QueryRow(ctx, "SELECT jid, desired, restriction FROM clientes WHERE cliente = $1", int64(c)).
		Scan(&row.jid, &row.desired, &row.restriction)
	if errors.Is(err, sql.ErrNoRows) {
		err = nil
	}
	if row.restriction.V != 0 { // a banned account keeps its jid, but a caller needs to hear of the ban
		return account.LinkBanned, err
	}
	return row.linkability(), err
}

// accountRow is a row of the table clientes. All fields are null if the account doesn't exist.
type accountRow struct {
	jid         sql.Null[string]
	desired     sql.Null[account.Desired]
	restriction sql.Null[int64]
}

func (r accountRow) linkability() account.Linkability {
	switch {
	case r.jid.Valid:
		return account.AlreadyLinked
	case r.restriction.V != 0:
		return account.LinkBanned
	case r.desired.V == account.Stopped:
		return account.LinkStopped
	}
	return account.Linkable
}
