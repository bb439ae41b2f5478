package session

import (
	"context"
	"crypto/sha256"
	"log/slog"
	"os"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/appsync"
	"session-manager/node/session/internal/chatlimit"
	"session-manager/node/session/internal/contacts"
	"session-manager/node/session/internal/history"
	"session-manager/node/session/internal/keyed"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/newchat"
	"session-manager/node/session/internal/optout"
	"session-manager/node/session/internal/receive"
	"session-manager/node/session/internal/resolve"
	"session-manager/node/session/internal/send"
	"session-manager/node/session/internal/stories"
)

// fixture is an emulator and an engine that connects to it.
type fixture struct {
	t        *testing.T
	emu      *emulator.Emulator
	engine   *Engine
	registry *prometheus.Registry

	recentChunks uint32 // the number of the last chunk of shareRecent
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	if os.Getenv("VERBOSE") != "" {
		log = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelDebug}))
	}
	return newFixtureWithLog(t, log)
}

func newFixtureWithLog(t *testing.T, log *slog.Logger) *fixture {
	t.Helper()
	return newFixtureWithOptions(t, log, emulator.Options{FewPrekeys: true})
}

func newFixtureWithOptions(t *testing.T, log *slog.Logger, o emulator.Options) *fixture {
	t.Helper()
	o.RootKeySeed = []byte(rootKeySeed)
	emu, err := emulator.New(o)
	if err != nil {
		t.Fatal(err)
	}
	if err := emu.Start("127.0.0.1:0"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = emu.Close() })
	key := emu.RootKey()
	registry := prometheus.NewRegistry()
	engine, err := NewEngine(Config{Endpoint: emu.About().Endpoint, RootKey: key[:], Timing: testTiming(),
		Log: log, Registerer: registry})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(engine.Close)
	engine.node.QueryTimeout.Set(testwait.Timeout)
	engine.keyWait = time.Millisecond
	return &fixture{t: t, emu: emu, engine: engine, registry: registry}
}

// shortTimeout replaces a timeout of the product that a test expects to expire.
const shortTimeout = 100 * time.Millisecond

func newHold(c ownership.Cliente) *ownership.Hold {
	lease := ownership.NewLease(1, time.Now(), time.Hour, time.Second)
	return ownership.NewHold(context.Background(), c, ownership.Token{Generation: 1, Revision: 1}, lease)
}

func (fx *fixture) start(acct fullStore) *Session {
	s, _ := fx.startWithHold(acct)
	return s
}

func (fx *fixture) startWithHold(acct fullStore) (*Session, *ownership.Hold) {
	hold := newHold(51)
	s := fx.engine.Start(hold, storeOf(acct))
	fx.t.Cleanup(func() {
		s.Stop(ownership.ErrReleased)
		select {
		case <-s.Done():
		case <-time.After(testwait.Timeout):
			fx.t.Error("timed out waiting for the session to end")
		}
		hold.End(ownership.ErrReleased)
	})
	return s, hold
}

// waitState waits until the session is in the given state.
func (fx *fixture) waitState(s *Session, state account.State) account.Snapshot {
	fx.t.Helper()
	deadline := time.After(testwait.Timeout)
	for {
		changed := s.Changed()
		now := s.Snapshot()
		if now.State == state {
			return now
		}
		select {
		case <-changed:
		case <-deadline:
			fx.t.Fatalf("got state %s (%s), want %s", now.State, now.LastError.Message, state)
		}
	}
}

const (
	mine   = "5491100000001"
	friend = "5491100000002"
)

// pair starts a session without a device, links it, and waits until it is READY.
func (fx *fixture) pair(acct *fakeAccount) *Session {
	fx.t.Helper()
	for _, number := range []string{mine, friend} {
		if _, err := fx.emu.AddPhone(number, "phone"); err != nil {
			fx.t.Fatal(err)
		}
	}
	s := fx.start(acct)
	qr := fx.waitState(s, account.QRRequired)
	if _, err := fx.emu.Scan(context.Background(), mine, qr.QR); err != nil {
		fx.t.Fatal(err)
	}
	fx.waitState(s, account.Ready)
	return s
}

func keyedText(key, text string) account.Message {
	return account.Message{To: friend, Text: text, Key: key, BodyHash: sha256.Sum256([]byte(text))}
}

func (fx *fixture) inbox(number string) []phone.Message {
	fx.t.Helper()
	inbox, err := fx.emu.Inbox(number)
	if err != nil {
		fx.t.Fatal(err)
	}
	return inbox
}

func (fx *fixture) eventually(description string, condition func() bool) {
	fx.t.Helper()
	testwait.Eventually(fx.t, description, condition)
}

// fullStore is the union of the interfaces in Store.
type fullStore interface {
	FenceStore
	DeviceStore
	StateStore
	SettingsStore
	EventStore
	chatlimit.Store
	newchat.Store
	optout.Store
	resolve.FormStore
	resolve.TimerStore
	media.Store
	send.MessageStore
	send.Store
	send.RatchetStore
	StorageLimit
	keyed.Store
	stories.Store
	appsync.AddressBookStore
	appsync.Store
	contacts.PurgeStore
	receive.Store
	receive.CallStore
	history.Store
	history.LogStore
	ChatStore
}

func storeOf(acct fullStore) Store {
	return Store{
		Fence:       acct,
		Device:      acct,
		State:       acct,
		Settings:    acct,
		Events:      acct,
		ChatLimits:  acct,
		NewChats:    acct,
		OptOuts:     acct,
		Forms:       acct,
		Timers:      acct,
		Files:       acct,
		Messages:    acct,
		Sends:       acct,
		Ratchets:    acct,
		Storage:     acct,
		Requests:    acct,
		Outbox:      new(fakeOutbox),
		Stories:     acct,
		AddressBook: acct,
		Collections: acct,
		Purge:       acct,
		Incoming:    acct,
		Calls:       acct,
		HistoryLog:  acct,
		History:     acct,
		Chats:       acct,
	}
}

// testTiming returns the default timing with a generous stop budget. A session gives a handshake in progress an eighth of that
// budget, and then closes the socket, which is a data race in whatsmeow. On a busy machine, the default leaves too little time.
func testTiming() ownership.Timing {
	timing := ownership.DefaultTiming()
	timing.Stop = 16 * time.Second
	return timing
}
