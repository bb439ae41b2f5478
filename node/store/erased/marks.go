// Package erased remembers whom an account has erased, so that the phone and WhatsApp don't bring their data back.
//
// An erasure first stores a mark for each of the person's addresses: a hash and a time. It then waits for the writes that may have missed
// the marks, and only then deletes. So each write either skips the person, or is deleted.
//
// Data with a time, such as a message, is skipped if it precedes the mark. Data without one, such as a name, is skipped while the person is
// absent, which means that the account has no new chat with them.
package erased

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/settings"
)

// Marks holds the marks of one account, for its owner. It makes no query for data that is newer than the latest mark.
type Marks struct {
	guard *fence.Guard

	mu     sync.Mutex      // guards the fields below
	latest time.Time       // zero if there is no mark
	writes *sync.WaitGroup // those that the next AwaitWrites waits for
}

// NewMarks returns the marks of guard's account. Call Advance or Load before the first write.
func NewMarks(guard *fence.Guard) *Marks { return &Marks{guard: guard, writes: new(sync.WaitGroup)} }

// ReadLatest returns the time of any account's latest mark, or the zero time. It returns errors untranslated.
func ReadLatest(ctx context.Context, db *database.Client, c ownership.Cliente) (time.Time, error) {
	var at int64
	err := db.QueryRow(ctx, "SELECT COALESCE(MAX(erased_at), 0) FROM erased_people WHERE cliente = $1", int64(c)).Scan(&at)
	return database.FromMicros(at), err
}

// Load reads the time of the latest mark.
func (m *Marks) Load(ctx context.Context) error {
	at, err := ReadLatest(ctx, m.guard.DB, m.guard.Hold.Cliente())
	m.Advance(at)
	return m.guard.Fail(ctx, err)
}

// Advance notes that there is a mark with this time.
func (m *Marks) Advance(at time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if at.After(m.latest) {
		m.latest = at
	}
}

// Latest returns the time of the latest mark, or the zero time.
func (m *Marks) Latest() time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.latest
}

// BeginWrite must precede a check of the marks. Call end after the write that depends on the check.
func (m *Marks) BeginWrite() (end func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.writes.Add(1)
	return m.writes.Done
}

// AwaitWrites waits for the writes that have begun. It doesn't delay new ones.
func (m *Marks) AwaitWrites() {
	next := new(sync.WaitGroup)
	next.Add(1) // so that a concurrent call also waits for the earlier writes
	defer next.Done()

	m.mu.Lock()
	earlier := m.writes
	m.writes = next
	m.mu.Unlock()

	earlier.Wait()
}

// Put marks JIDs as erased at a time, unless they have a later mark.
func (m *Marks) Put(ctx context.Context, at time.Time, jids ...string) error {
	m.Advance(at) // a transaction that fails may still have committed

	c := m.guard.Hold.Cliente()
	return m.guard.Transact(ctx, func(ctx context.Context) error {
		if err := settings.Lock(ctx, m.guard.DB, c); err != nil {
			return err
		}
		for _, jid := range jids {
			_, err := m.guard.DB.Exec(ctx, `INSERT INTO erased_people (cliente, hash, erased_at) VALUES ($1, $2, $3)
				ON CONFLICT (cliente, hash) DO UPDATE SET erased_at = excluded.erased_at, cleared = false
				WHERE excluded.erased_at > erased_people.erased_at`,
				int64(c), contacts.Hash(c, jid), database.Micros(at))
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// After returns those of the JIDs that were erased after a time, with the times of their marks. The JIDs must name no device.
func (m *Marks) After(ctx context.Context, at time.Time, jids ...string) (map[string]time.Time, error) {
	if !m.Latest().After(at) {
		return nil, nil
	}

	c := m.guard.Hold.Cliente()
	byHash := make(map[string]string, len(jids))
	for _, jid := range jids {
		byHash[contacts.Hash(c, jid)] = jid
	}

	found := make(map[string]time.Time)
	for hashes := range slices.Chunk(slices.Collect(maps.Keys(byHash)), contacts.MaxLookupBatch) {
		marks, err := fence.Read(ctx, m.guard, func(ctx context.Context) ([]mark, error) {
			rows, err := m.guard.DB.Query(database.Typed(ctx), `SELECT hash, erased_at FROM erased_people
				WHERE cliente = $1::bigint AND hash = ANY ($2::text[]) AND erased_at > $3::bigint`, int64(c), hashes, database.Micros(at))
			return dbutil.NewRowIterWithError(rows, scanMark, err).AsList()
		})
		if err != nil {
			return nil, err
		}
		for _, mark := range marks {
			found[byHash[mark.hash]] = database.FromMicros(mark.at)
		}
	}
	return found, nil
}

// mark is a row of the table erased_people.
type mark struct {
	hash string
	at   int64
}

func scanMark(row dbutil.Scannable) (m mark, err error) {
	err = row.Scan(&m.hash, &m.at)
	return m, err
}

// hasChatSQL reports whether account $1 has a chat under the JID $2, or under the LID of the phone number $3.
const hasChatSQL = `SELECT EXISTS (SELECT 1 FROM chats
	WHERE cliente = $1 AND chat IN ($2, (SELECT lid || '@lid' FROM whatsmeow_lid_map WHERE pn = $3)))`

// Absent is like After, for the people who were erased at any time and have no chat.
func (m *Marks) Absent(ctx context.Context, jids ...string) (map[string]time.Time, error) {
	found, err := m.After(ctx, time.Time{}, jids...)
	for jid := range found {
		hasChat, err := fence.Read(ctx, m.guard, func(ctx context.Context) (has bool, err error) {
			err = m.guard.DB.QueryRow(ctx, hasChatSQL, int64(m.guard.Hold.Cliente()), jid, address.PersonAt(jid).Phone).Scan(&has)
			return has, err
		})
		if err != nil {
			return nil, err
		}
		if hasChat {
			delete(found, jid)
		}
	}
	return found, err
}
