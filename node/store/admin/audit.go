package admin

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/oklog/ulid/v2"
	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/store/database"
	"session-manager/node/store/purge"
)

// AuditLog records what callers have done with their API keys.
type AuditLog struct{ db *database.Client }

// NewAuditLog returns the audit log in db.
func NewAuditLog(db *database.Client) *AuditLog { return &AuditLog{db: db} }

// AuditRetention is how long audit entries are kept.
const AuditRetention = purge.ExpiredKeyRetention

// PutAuditEntry stores an audit entry, and deletes expired ones.
func (l *AuditLog) PutAuditEntry(ctx context.Context, entry account.AuditEntry) error {
	entry.ID = ulid.MustNew(ulid.Timestamp(entry.At), ulid.DefaultEntropy()).String()
	text, err := json.Marshal(entry)
	if err != nil {
		return err
	}
	_, err = l.db.Exec(ctx, "INSERT INTO acts (id, act, key_name) VALUES ($1, $2, $3)", entry.ID, string(text), entry.Key)
	if err != nil {
		return l.db.WrapError(err)
	}

	now, err := l.db.Now(ctx) // entry.At is from this node's clock, which may be ahead
	if err != nil {
		return err
	}
	var cutoff ulid.ULID
	if err := cutoff.SetTime(ulid.Timestamp(now.Add(-AuditRetention))); err != nil {
		return err
	}
	_, err = l.db.Exec(ctx, "DELETE FROM acts WHERE id < $1", cutoff.String())
	return l.db.WrapError(err)
}

// AuditEntries returns up to limit audit entries, latest first. If before is not "", it returns only entries older than the one
// with that ID. If key is not "", it returns only those of the API key with that name.
func (l *AuditLog) AuditEntries(ctx context.Context, key, before string, limit int) ([]account.AuditEntry, error) {
	if before == "" {
		before = strings.Repeat("Z", ulid.EncodedSize)
	}
	if key == "" {
		return l.queryEntries(ctx, "SELECT act FROM acts WHERE id < $1 ORDER BY id DESC LIMIT $2", before, limit)
	}
	return l.queryEntries(ctx, "SELECT act FROM acts WHERE key_name = $3 AND id < $1 ORDER BY id DESC LIMIT $2",
		before, limit, database.SafeKey(key))
}

func (l *AuditLog) queryEntries(ctx context.Context, query string, args ...any) ([]account.AuditEntry, error) {
	rows, err := l.db.Query(ctx, query, args...)
	all, err := dbutil.ConvertRowFn[account.AuditEntry](func(row dbutil.Scannable) (a account.AuditEntry, err error) {
		var text string
		if err := row.Scan(&text); err != nil {
			return a, err
		}
		return a, json.Unmarshal([]byte(text), &a)
	}).NewRowIter(rows, err).AsList()
	return all, l.db.WrapError(err)
}
