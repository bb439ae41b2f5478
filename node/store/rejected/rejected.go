// Package rejected keeps a short list of the sends that each account has had rejected.
//
// The node that responds to a request records it, so an account needs no owner. Nothing here delays a response: write.go stores rejections
// in the background, and resolve.go matches accepted sends against them. A node that crashes loses its last second of both.
package rejected

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"sync"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
)

// Store holds the rejected sends of all accounts. It is safe for concurrent use.
type Store struct {
	// DeriveKeys returns keys that all nodes share and the database doesn't have, the current one first. Set it before the first use.
	// Without a key, nothing is recorded.
	DeriveKeys func(purpose string) [][]byte

	db               *database.Client
	contacts         *contacts.Directory
	writer, resolver *database.Batcher

	mu       sync.Mutex // guards the fields below
	pending  map[ownership.Cliente]map[entryKey]entry
	size     int // the number of entries in pending
	accepted []acceptance
	failedAt time.Time // when the database last failed
}

// NewStore returns the rejected sends in db and starts their background writers. The caller must call Close.
func NewStore(db *database.Client, directory *contacts.Directory) *Store {
	s := &Store{
		DeriveKeys: func(string) [][]byte { return nil },
		db:         db, contacts: directory, pending: make(map[ownership.Cliente]map[entryKey]entry),
	}
	s.writer = database.StartBatcher(writeDelay, s.write)
	s.resolver = database.StartBatcher(resolveDelay, s.resolve)
	return s
}

// Flush makes this node write now what it would write within seconds.
func (s *Store) Flush(ctx context.Context) {
	s.writer.Flush(ctx)
	s.resolver.Flush(ctx)
}

// Close writes for the last time.
func (s *Store) Close() {
	s.writer.Close()
	s.resolver.Close()
}

func (s *Store) keys() [][]byte { return s.DeriveKeys("rejected sends") }

func hash(key, value []byte) string {
	m := hmac.New(sha256.New, key)
	m.Write(value)
	return base64.RawURLEncoding.EncodeToString(m.Sum(nil)[:16])
}

// Hashes returns the values that the column recipient may have for these JIDs, in any account.
func (s *Store) Hashes(jids address.Chat) []string {
	hashes := []string{}
	for _, key := range s.keys() {
		for _, jid := range jids {
			hashes = append(hashes, hash(key, []byte(jid)))
		}
	}
	return hashes
}

// OfRecipient selects the rows of account $1 with the Hashes $2.
const OfRecipient = "cliente = $1::bigint AND recipient = ANY ($2::text[])"

// ResolvedAt is when the message of the row r was sent after all, or 0. The record of a send and its receipts decide that too, because a
// message with an unknown outcome may arrive without a retry. Each receipt has its own lookup, which keeps Postgres on the index.
const ResolvedAt = `COALESCE(NULLIF(r.resolved_at, 0), (SELECT COALESCE(CASE WHEN s.done THEN s.sent_at END,
		(SELECT happened_at FROM events e WHERE e.cliente = s.cliente AND e.identity = 'ack:' || s.message_id || ':2'),
		(SELECT happened_at FROM events e WHERE e.cliente = s.cliente AND e.identity = 'ack:' || s.message_id || ':3'),
		(SELECT happened_at FROM events e WHERE e.cliente = s.cliente AND e.identity = 'ack:' || s.message_id || ':4'))
	FROM sends s WHERE s.cliente = r.cliente AND s.key = r.send_key), 0)`

// Addresses returns all JIDs under which an account's callers may have named a recipient.
func (s *Store) Addresses(ctx context.Context, c ownership.Cliente, to address.Chat) (address.Chat, error) {
	known, err := s.contacts.Identify(ctx, c, to)
	return known.Chat.WithForms(), s.db.WrapError(err)
}

// List returns an account's rejected sends, the latest first. Unless to is nil, it returns only those to one of these JIDs.
func (s *Store) List(ctx context.Context, c ownership.Cliente, to address.Chat) ([]account.RejectedSend, error) {
	s.Flush(ctx)

	where := "cliente = $1"
	args := []any{int64(c)}
	if to != nil {
		where = OfRecipient
		args = append(args, s.Hashes(to))
	}

	rows, err := s.db.Query(ctx, `SELECT last_digits, route, code, key_name, request_id, repeats, first_at, last_at, `+ResolvedAt+`
		FROM rejected_sends r WHERE `+where+" ORDER BY last_at + 0 DESC", args...)
	list, err := dbutil.NewRowIterWithError(rows, scan, err).AsList()
	return list, s.db.WrapError(err)
}

func scan(row dbutil.Scannable) (r account.RejectedSend, err error) {
	var first, last, resolved int64
	err = row.Scan(&r.LastDigits, &r.Route, &r.Code, &r.KeyName, &r.RequestID, &r.Count, &first, &last, &resolved)

	r.FirstAt = database.FromMicros(first)
	r.At = database.FromMicros(last)
	r.ResolvedAt = database.FromMicros(resolved)
	return r, err
}
