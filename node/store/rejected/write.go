package rejected

import (
	"context"
	"maps"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
)

const (
	writeDelay = time.Second
	// writeBudget is how long one round keeps starting transactions. Rejections are most frequent when the node is overloaded.
	writeBudget = 100 * time.Millisecond
	// writeTimeout is short because a node that shuts down waits for the last write.
	writeTimeout = 2 * time.Second
	// rowsPerWrite keeps a transaction short, because SQLite has only one writer, and on Postgres each row takes a round trip.
	rowsPerWrite = 25
	// maxPending limits the entries that wait on a node, to about 5 MB. Further ones are dropped.
	maxPending = 10_000
)

// entryKey is what the repeats of a rejection have in common.
type entryKey struct {
	request [32]byte
	code    string
}

type entry struct {
	account.RejectedSend
	account.SendIdentity
}

// Reject records that a send has just been rejected. It sets the times and the count of r, and doesn't block.
func (s *Store) Reject(c ownership.Cliente, id account.SendIdentity, r account.RejectedSend) {
	r.At = time.Now()
	r.FirstAt = r.At
	r.Count = 1
	s.add(c, entry{r, id})
}

func (s *Store) add(c ownership.Cliente, e entry) {
	s.mu.Lock()
	defer s.mu.Unlock()

	key := entryKey{e.Request, e.Code}
	switch other, ok := s.pending[c][key]; {
	case ok:
		if other.At.After(e.At) { // e is from a write that failed
			e, other = other, e
		}
		e.FirstAt = other.FirstAt
		e.Count += other.Count
	case s.size == maxPending, len(s.pending[c]) == account.MaxRejectedSends:
		return
	default:
		s.size++
	}

	if s.pending[c] == nil {
		s.pending[c] = make(map[entryKey]entry)
	}
	s.pending[c][key] = e
	s.writer.Schedule()
}

// take removes and returns the oldest pending entries of a random account.
func (s *Store) take() (ownership.Cliente, []entry) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for c, entries := range s.pending {
		list := slices.SortedFunc(maps.Values(entries), func(a, b entry) int { return a.At.Compare(b.At) })
		list = list[:min(len(list), rowsPerWrite)]
		for _, e := range list {
			delete(entries, entryKey{e.Request, e.Code})
		}
		if len(entries) == 0 {
			delete(s.pending, c)
		}
		s.size -= len(list)
		return c, list
	}
	return 0, nil
}

// write stores pending entries. After a failure, it keeps them for the next round, so that the list explains an outage of the database.
func (s *Store) write() {
	for start := time.Now(); time.Since(start) < writeBudget; {
		c, list := s.take()
		if list == nil {
			return
		}

		if err := s.writeAccount(c, list); err != nil && database.Classify(err) != database.BadValue {
			for _, e := range list {
				s.add(c, e)
			}
			s.noteFailure()
			return // the health check reports an unavailable store
		}
	}
	s.writer.Schedule()
}

const (
	// putSQL stores nothing for an account that doesn't exist, or if one of the recipient's addresses $13 was erased since.
	putSQL = `INSERT INTO rejected_sends AS r
			(cliente, request, code, retry_key, recipient, last_digits, route, key_name, request_id, repeats, first_at, last_at, resolved_at,
				send_key)
		SELECT cliente, $2::text, $3::text, $4::text, $5::text, $6::text, $7::text, $8::text, $9::text, $10::bigint, $11::bigint, $12::bigint, 0,
			$14::text
		FROM clientes WHERE cliente = $1::bigint AND desired <> 'deleted'
			AND NOT EXISTS (SELECT 1 FROM erased_people WHERE cliente = $1::bigint AND hash = ANY ($13::text[]) AND erased_at > $12::bigint)
		ON CONFLICT (cliente, request, code) DO UPDATE SET retry_key = excluded.retry_key, key_name = excluded.key_name,
			request_id = excluded.request_id, repeats = r.repeats + excluded.repeats, resolved_at = 0, send_key = excluded.send_key,
			first_at = CASE WHEN excluded.first_at < r.first_at THEN excluded.first_at ELSE r.first_at END,
			last_at = CASE WHEN excluded.last_at > r.last_at THEN excluded.last_at ELSE r.last_at END`
	// trimSQL keeps $2 rows of account $1. Resolved ones go first, and then the oldest of the most frequent code, so that one broken
	// caller doesn't displace all other causes.
	trimSQL = `DELETE FROM rejected_sends WHERE cliente = $1 AND (request, code) IN (
		SELECT request, code FROM rejected_sends WHERE cliente = $1
		ORDER BY resolved_at > 0, ROW_NUMBER() OVER (PARTITION BY code ORDER BY last_at DESC) LIMIT $2 OFFSET $2)`
)

func (s *Store) writeAccount(c ownership.Cliente, list []entry) error {
	keys := s.keys()
	if len(keys) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), writeTimeout)
	defer cancel()

	slices.SortFunc(list, func(a, b entry) int { return slices.Compare(a.Request[:], b.Request[:]) }) // all nodes lock rows in this order
	return s.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		for _, e := range list {
			if err := s.put(ctx, c, keys[0], e); err != nil {
				return err
			}
		}
		_, err := s.db.Exec(ctx, trimSQL, int64(c), int64(account.MaxRejectedSends))
		return err
	})
}

func (s *Store) put(ctx context.Context, c ownership.Cliente, key []byte, e entry) error {
	marks := []string{}
	for _, jid := range address.Of(e.Recipient).WithForms() {
		marks = append(marks, contacts.Hash(c, jid))
	}
	user := address.User(e.Recipient)

	_, err := s.db.Exec(ctx, putSQL, int64(c), hash(key, e.Request[:]), e.Code, hash(key, e.Key[:]), hash(key, []byte(e.Recipient)),
		user[max(len(user)-4, 0):], e.Route, e.KeyName, e.RequestID, e.Count, database.Micros(e.FirstAt), database.Micros(e.At), marks,
		e.SendKey)
	return err
}
