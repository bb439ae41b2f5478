package session

import (
	"context"
	"database/sql"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/types"
	_ "modernc.org/sqlite"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/lib/notify"
	"session-manager/node/lib/testwait"
)

// fakeAccount implements every part of Store without fences. Devices are in whatsmeow's own SQL store, and everything
// else is in memory.
type fakeAccount struct {
	fakeCollections
	container *sqlstore.Container
	db        *sql.DB

	mu              sync.Mutex // guards the fields below
	sends           map[string]account.Send
	incoming        map[string]account.Incoming
	puts            int
	failPuts        int // number of initial PutIncoming calls that fail
	unavailable     bool
	indexing        bool // lookups of messages fail with ErrIndexing
	storageFull     bool
	historyRoom     int64         // bytes; 0 means unlimited
	failAddressBook int           // number of upcoming HasAddressBook calls that fail
	recovered       notify.Change // raised by the test when the store recovers
	delivered       []string      // keys of sends whose responses were delivered
	rejectValues    bool          // PutIncoming returns ErrValueRejected
	loadErr         error
	readSendErr     error // returned by StoredSend
	panics          int   // number of upcoming Device calls that panic
	restriction     *account.RestrictedError
	log             []account.Event   // events that were stored or broadcast
	receipts        []account.Receipt // in order
	status          account.State     // state in a previous owner's last session.status event
	desired         account.Desired
	leaving         bool
	desires         []account.Desired // every value passed to SetDesired
	failNextDesire  bool              // the next SetDesired call takes effect, but returns an error
	settings        account.Settings
	unproven        bool              // set before the session starts
	sharedUntil     time.Time         // set before the session starts
	last            account.Snapshot  // the previous session's snapshot; set before the session starts
	forms           map[string]string // national forms of numbers
	stories         fakeStories
	timers          map[string]account.ChatTimer
	subjects        map[string]string // by the JID of each listed group
	subjectReads    int
	questions       map[string]account.Question
	files           []account.FileRecord
	chunks          map[string][]byte // history chunk notifications, by priority and ID
	historyImport   account.HistoryImport
	gap             account.Gap
	onImport        func(first account.Incoming) // called before a batch of history is stored
	names           map[types.JID]string
	limits          account.ChatLimits
	optOuts         []account.OptOut
	newChats        []newChat // oldest first
	withdrawn       string    // the outbox item that can't be claimed
	ruleQueries     int       // reads and writes of the opt-outs, the new chats and the limits
	failOptOuts     int       // number of upcoming PutOptOut calls that fail
}

func newFakeAccount(t *testing.T) *fakeAccount {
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
	t.Cleanup(func() { testwait.CloseDB(t, db) })
	return &fakeAccount{container: sqlstore.NewWithDB(db, "sqlite3", nil), db: db,
		sends: map[string]account.Send{}, incoming: map[string]account.Incoming{}}
}

func (acct *fakeAccount) Device(ctx context.Context) (*wastore.Device, error) {
	acct.mu.Lock()
	err := acct.loadErr
	acct.panics--
	panics := acct.panics >= 0
	acct.mu.Unlock()
	if panics {
		panic("on purpose")
	}
	if err != nil {
		return nil, err
	}
	acct.mu.Lock()
	stored, desired := acct.restriction, acct.desired
	if acct.leaving && desired == account.Stopped {
		desired = account.Running
	}
	acct.mu.Unlock()
	switch desired {
	case account.Stopped:
		return nil, &account.StoppedError{}
	case account.Deleted:
		return nil, account.ErrDeleted
	}
	if stored != nil {
		return nil, stored
	}
	device, err := acct.container.GetFirstDevice(ctx)
	switch {
	case err != nil || testbin.All():
	case device.Initialized:
		device.PreKeys = fewPreKeys{device.PreKeys}
	default:
		device.Container = fewPreKeysContainer{device.Container}
	}
	return device, err
}

func (acct *fakeAccount) BeginSend(ctx context.Context, send account.Send, reserve bool) (context.Context, func() ([]string, bool)) {
	ctx, cancel := context.WithCancel(ctx)
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if _, exists := acct.sends[send.Key]; reserve && (exists || acct.withdrawn != "" && acct.withdrawn == send.Annotations.OutboxID) {
		cancel()
		return ctx, func() ([]string, bool) { return nil, true }
	}
	acct.sends[send.Key] = send
	if reserve {
		acct.add(send.EventName, time.Now(), []byte(send.Event))
		acct.updateQuestion(&send)
	}
	return ctx, func() ([]string, bool) { cancel(); return acct.ratchets(), false }
}

// ratchets returns the Signal addresses of all devices for which the account has a ratchet.
func (acct *fakeAccount) ratchets() []string {
	var addresses sql.NullString
	err := acct.db.QueryRow("SELECT group_concat(their_id) FROM whatsmeow_sessions").Scan(&addresses)
	if err != nil || !addresses.Valid {
		return nil
	}
	return strings.Split(addresses.String, ",")
}

func (acct *fakeAccount) StoredSend(_ context.Context, key string) (account.Send, bool, error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	s, ok := acct.sends[key]
	return s, ok, acct.readSendErr
}

func (acct *fakeAccount) PutRequest(_ context.Context, send account.Send) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if _, exists := acct.sends[send.Key]; !exists {
		acct.sends[send.Key] = send
	}
	return nil
}

func (acct *fakeAccount) PutResult(_ context.Context, key, result string) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if acct.unavailable {
		return account.ErrStoreUnavailable
	}
	s := acct.sends[key]
	s.MessageID = result
	acct.sends[key] = s
	return nil
}

func (acct *fakeAccount) MarkAcked(key string, at time.Time) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	s := acct.sends[key]
	s.Acked, s.Timestamp = true, at
	acct.sends[key] = s
}

func (acct *fakeAccount) MarkResponseDelivered(key string) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	acct.delivered = append(acct.delivered, key)
}

// Open returns the keyless sends whose responses weren't delivered, as the real store does.
func (acct *fakeAccount) Open() (list []account.Send) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	for _, s := range acct.sends {
		if autokey.Is(s.Key) && !slices.Contains(acct.delivered, s.Key) {
			s.StartedAt = time.Now()
			list = append(list, s)
		}
	}
	return list
}

type failedKey struct{}

func (acct *fakeAccount) Settings() account.Settings {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	return acct.settings
}

func (acct *fakeAccount) ReadSettings(context.Context) (account.Settings, error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	acct.settings.HasOptOuts = len(acct.optOuts) > 0
	return acct.settings, nil
}

func (acct *fakeAccount) setPace(d time.Duration) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	acct.settings.SendPace = int(d.Milliseconds())
}

func (acct *fakeAccount) NeverLoggedIn() bool { return acct.unproven }

func (acct *fakeAccount) LastSnapshot() account.Snapshot { return acct.last }

func (acct *fakeAccount) OnFailure(ctx context.Context, failed func(error)) context.Context {
	return context.WithValue(ctx, failedKey{}, failed)
}

func (acct *fakeAccount) CheckWritable(context.Context) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if acct.unavailable {
		return account.ErrStoreUnavailable
	}
	return nil
}

func (acct *fakeAccount) Recovered() <-chan struct{} { return acct.recovered.Wait() }

func (acct *fakeAccount) EndQuarantine(context.Context) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	acct.loadErr = nil
	return nil
}

func (acct *fakeAccount) Unlink(ctx context.Context, restriction account.Restriction) error {
	acct.mu.Lock()
	unavailable := acct.unavailable
	acct.mu.Unlock()
	if unavailable {
		return account.ErrStoreUnavailable
	}
	device, err := acct.container.GetFirstDevice(ctx)
	if err != nil {
		return err
	}
	phone := ""
	if device.ID != nil {
		phone = "+" + device.ID.User
		if err := acct.container.DeleteDevice(ctx, device); err != nil {
			return err
		}
	}
	acct.mu.Lock()
	defer acct.mu.Unlock()
	acct.limits = nil
	if acct.restriction = nil; restriction.Code != 0 {
		acct.restriction = &account.RestrictedError{Restriction: restriction, Phone: phone}
	}
	return nil
}

func (acct *fakeAccount) LiftRestriction(context.Context) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	acct.restriction = nil
	return nil
}

func (acct *fakeAccount) SetDesired(_ context.Context, want account.Desired) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if acct.unavailable {
		return account.ErrStoreUnavailable
	}
	acct.desired, acct.desires = want, append(acct.desires, want)
	if acct.failNextDesire {
		acct.failNextDesire = false
		return account.ErrStoreUnavailable
	}
	return nil
}

func (acct *fakeAccount) SetLoggingOut(leaving bool) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	acct.leaving = leaving
}

func (acct *fakeAccount) HasAddressBook(ctx context.Context) (has bool, err error) {
	acct.mu.Lock()
	fails := acct.failAddressBook > 0
	if fails {
		acct.failAddressBook--
	}
	acct.mu.Unlock()
	if fails {
		if failed, ok := ctx.Value(failedKey{}).(func(error)); ok {
			failed(account.ErrStoreUnavailable)
		}
		return false, account.ErrStoreUnavailable
	}
	err = acct.db.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM whatsmeow_contacts WHERE full_name <> '')").Scan(&has)
	return has, err
}

func (*fakeAccount) MarkAddressBookTooLarge(context.Context) error { return nil }

func (acct *fakeAccount) SaveSnapshot(account.Snapshot) {}

func (acct *fakeAccount) FlushSnapshots(context.Context) {}

func (acct *fakeAccount) Quiesce() {}
