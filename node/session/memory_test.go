package session

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.mau.fi/whatsmeow"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/util/keys"
	_ "modernc.org/sqlite"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/lib/notify"
)

// memory implements Store on whatsmeow's own store, without fences. Messages and events stay in memory.
type memory struct {
	container *sqlstore.Container
	db        *sql.DB

	mu        sync.Mutex // guards what follows
	sends     map[string]account.Send
	incoming  map[string]account.Incoming
	puts      int
	failPuts  int // the next PutIncoming calls that fail
	away      bool
	failBooks int           // so many times, HasAddressBook fails
	back      notify.Change // raised by the test when the store returns
	told      []string      // keys
	refuse    bool          // PutIncoming returns ErrValueRefused
	loadErr   error
	lookErr   error // of StoredSend
	panics    int   // the next Device calls that panic
	stored    *account.RestrictedError
	log       []account.Event   // events that were stored or announced
	receipts  []account.Receipt // in order
	status    account.State     // in the last session.status of a previous owner
	desired   account.Desired
	leaving   bool
	desires   []account.Desired // all stored values
	lost      bool              // the next Desire is stored, but returns an error
	set       account.Settings  // before the session starts
	unproven  bool              // likewise
	shared    time.Time         // likewise
	last      account.Snapshot  // likewise: of the previous session
	forms     map[string]string // of numbers
	timers    map[string]account.Timer
	questions map[string]account.Question
	files     []account.FileRecord
	pieces    map[string][]byte // announcements, by turn and ID
	names     map[types.JID]string
	limits    account.ChatLimits
}

// openSQLite opens a database with a single connection. Tests don't need durability, so it never syncs.
func openSQLite(path string) (*sql.DB, error) {
	const pragmas = "?_pragma=foreign_keys(1)&_pragma=busy_timeout(5000)&_pragma=journal_mode(MEMORY)&_pragma=synchronous(OFF)"
	db, err := sql.Open("sqlite", "file:"+path+pragmas)
	if err == nil {
		db.SetMaxOpenConns(1)
	}
	return db, err
}

// emptyDatabase returns the file of a database with whatsmeow's schema. Copying it is much cheaper than running the migrations.
var emptyDatabase = sync.OnceValues(func() ([]byte, error) {
	dir, err := os.MkdirTemp("", "session-schema")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "wa.db")
	db, err := openSQLite(path)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(sqlstore.NewWithDB(db, "sqlite3", nil).Upgrade(context.Background()), db.Close()); err != nil {
		return nil, err
	}
	return os.ReadFile(path)
})

func newMemory(t *testing.T) *memory {
	t.Helper()
	empty, err := emptyDatabase()
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "wa.db")
	if err := os.WriteFile(path, empty, 0o600); err != nil {
		t.Fatal(err)
	}
	db, err := openSQLite(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if last, err := db.Conn(context.Background()); err == nil { // the only one: nobody writes any more, and the folder can go
			defer last.Close()
		}
		_ = db.Close()
	})
	return &memory{container: sqlstore.NewWithDB(db, "sqlite3", nil), db: db,
		sends: map[string]account.Send{}, incoming: map[string]account.Incoming{}}
}

func (m *memory) Device(ctx context.Context) (*wastore.Device, error) {
	m.mu.Lock()
	err := m.loadErr
	m.panics--
	panics := m.panics >= 0
	m.mu.Unlock()
	if panics {
		panic("on purpose")
	}
	if err != nil {
		return nil, err
	}
	m.mu.Lock()
	stored, desired := m.stored, m.desired
	if m.leaving && desired == account.Stopped {
		desired = account.Running
	}
	m.mu.Unlock()
	switch desired {
	case account.Stopped:
		return nil, &account.StoppedError{}
	case account.Deleted:
		return nil, account.ErrDeleted
	}
	if stored != nil {
		return nil, stored
	}
	device, err := m.container.GetFirstDevice(ctx)
	switch {
	case err != nil || testbin.All():
	case device.Initialized:
		device.PreKeys = fewPreKeys{device.PreKeys}
	default:
		device.Container = fewPreKeysContainer{device.Container}
	}
	return device, err
}

// fewPreKeys limits the size of a batch of prekeys. whatsmeow asks for 50 or 812, and generating them would dominate the cost of a
// pairing.
type fewPreKeys struct{ wastore.PreKeyStore }

func (s fewPreKeys) GetOrGenPreKeys(ctx context.Context, count uint32) ([]*keys.PreKey, error) {
	return s.PreKeyStore.GetOrGenPreKeys(ctx, min(count, 2*whatsmeow.MinPreKeyCount))
}

// fewPreKeysContainer installs fewPreKeys in a new device, which gets its stores when it is first saved.
type fewPreKeysContainer struct{ wastore.DeviceContainer }

func (c fewPreKeysContainer) PutDevice(ctx context.Context, device *wastore.Device) error {
	isNew := !device.Initialized
	err := c.DeviceContainer.PutDevice(ctx, device)
	if isNew && err == nil {
		device.PreKeys = fewPreKeys{device.PreKeys}
	}
	return err
}

func (m *memory) Sending(ctx context.Context, send account.Send, reserve bool) (context.Context, func() ([]string, bool)) {
	ctx, cancel := context.WithCancel(ctx)
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, stands := m.sends[send.Key]; stands && reserve {
		cancel()
		return ctx, func() ([]string, bool) { return nil, true }
	}
	m.sends[send.Key] = send
	if reserve {
		m.add(send.EventName, time.Now(), []byte(send.Event))
		m.ask(&send)
	}
	return ctx, func() ([]string, bool) { cancel(); return m.ratchets(), false }
}

// ratchets returns the Signal addresses of all devices for which the account has a ratchet.
func (m *memory) ratchets() []string {
	var addresses sql.NullString
	err := m.db.QueryRow("SELECT group_concat(their_id) FROM whatsmeow_sessions").Scan(&addresses)
	if err != nil || !addresses.Valid {
		return nil
	}
	return strings.Split(addresses.String, ",")
}

func (m *memory) StoredSend(_ context.Context, key string) (account.Send, bool, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s, ok := m.sends[key]
	return s, ok, m.lookErr
}

func (m *memory) PutRequest(_ context.Context, send account.Send) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, stands := m.sends[send.Key]; !stands {
		m.sends[send.Key] = send
	}
	return nil
}

func (m *memory) PutResult(_ context.Context, key, result string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.away {
		return account.ErrStoreUnavailable
	}
	s := m.sends[key]
	s.MessageID = result
	m.sends[key] = s
	return nil
}

func (m *memory) Finish(key string, at time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.sends[key]
	s.Done, s.Timestamp = true, at
	m.sends[key] = s
}

func (m *memory) Told(key string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.told = append(m.told, key)
}

// Open returns the sends with a generated key whose callers have no answer, like the store.
func (m *memory) Open() (list []account.Send) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, s := range m.sends {
		if autokey.Is(s.Key) && !slices.Contains(m.told, s.Key) {
			s.Begun = time.Now()
			list = append(list, s)
		}
	}
	return list
}

func (m *memory) PutIncoming(ctx context.Context, in account.Incoming) error {
	m.mu.Lock()
	m.puts++
	fails := m.puts <= m.failPuts || m.away
	if former, stands := m.incoming[in.MessageID]; !fails && !(stands && former.Event == in.Event && former.Sender == in.Sender) {
		m.incoming[in.MessageID] = in
		m.add(in.Event, in.Timestamp, in.JSON)
	}
	refused := m.refuse
	m.mu.Unlock()
	if refused {
		return account.ErrValueRefused
	}
	if fails {
		ctx.Value(failedKey{}).(func(error))(account.ErrStoreUnavailable)
		return account.ErrStoreUnavailable
	}
	return nil
}

func (m *memory) Messages(_ context.Context, id string, _ ...string) (list []account.Event, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, e := range m.log {
		if (e.Name == account.EventMessage || e.Name == account.EventSent) && strings.Contains(string(e.Payload), `"id":"`+id+`"`) {
			list = append(list, e)
		}
	}
	return list, nil
}

func (m *memory) Put(ctx context.Context, event string, at time.Time, payload []byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if ctx.Err() != nil || m.away {
		return account.ErrStoreUnavailable
	}
	m.add(event, at, payload)
	return nil
}

func (m *memory) add(event string, at time.Time, payload []byte) {
	m.log = append(m.log, account.Event{Sequence: int64(len(m.log) + 1), Name: event, At: at, Payload: payload})
}

func (m *memory) Announce(event string, payload []byte) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.log = append(m.log, account.Event{Name: event, At: time.Now(), Payload: payload})
}

func (m *memory) Receipt(r account.Receipt) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.receipts = append(m.receipts, r)
}

func (m *memory) LastStatus() account.State {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.status
}

type failedKey struct{}

// Settings returns the settings of the test, like ReadSettings.
func (m *memory) Settings() account.Settings {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.set
}

func (m *memory) ReadSettings(context.Context) (account.Settings, error) { return m.Settings(), nil }

func (m *memory) pace(d time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.set.SendPace = int(d.Milliseconds())
}

func (m *memory) Unproven() bool { return m.unproven }

// Last returns the snapshot of the test.
func (m *memory) Last() account.Snapshot { return m.last }

func (m *memory) OnFailure(ctx context.Context, failed func(error)) context.Context {
	return context.WithValue(ctx, failedKey{}, failed)
}

func (m *memory) Answers(context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.away {
		return account.ErrStoreUnavailable
	}
	return nil
}

func (m *memory) Returned() <-chan struct{} { return m.back.Wait() }

func (m *memory) EndRest(context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.loadErr = nil
	return nil
}

func (m *memory) Forget(ctx context.Context, why account.Restriction) error {
	m.mu.Lock()
	away := m.away
	m.mu.Unlock()
	if away {
		return account.ErrStoreUnavailable
	}
	device, err := m.container.GetFirstDevice(ctx)
	if err != nil {
		return err
	}
	phone := ""
	if device.ID != nil {
		phone = "+" + device.ID.User
		if err := m.container.DeleteDevice(ctx, device); err != nil {
			return err
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.limits = nil
	if m.stored = nil; why.Code != 0 {
		m.stored = &account.RestrictedError{Restriction: why, Phone: phone}
	}
	return nil
}

func (m *memory) Lift(context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.stored = nil
	return nil
}

// Desire records the state that an operator wants.
func (m *memory) Desire(_ context.Context, want account.Desired) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.away {
		return account.ErrStoreUnavailable
	}
	m.desired, m.desires = want, append(m.desires, want)
	if m.lost {
		m.lost = false
		return account.ErrStoreUnavailable
	}
	return nil
}

func (m *memory) Leave(leaving bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.leaving = leaving
}

func (m *memory) HasAddressBook(ctx context.Context) (has bool, err error) {
	m.mu.Lock()
	fails := m.failBooks > 0
	if fails {
		m.failBooks--
	}
	m.mu.Unlock()
	if fails {
		if failed, ok := ctx.Value(failedKey{}).(func(error)); ok {
			failed(account.ErrStoreUnavailable)
		}
		return false, account.ErrStoreUnavailable
	}
	err = m.db.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM whatsmeow_contacts WHERE full_name <> '')").Scan(&has)
	return has, err
}

func (m *memory) Tell(account.Snapshot) {}

func (m *memory) Written(context.Context) {}

func (m *memory) Quiesce() {}
