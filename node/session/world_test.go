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
	"session-manager/node/session/internal/chatlimit"
	"session-manager/node/session/internal/contacts"
	"session-manager/node/session/internal/groups"
	"session-manager/node/session/internal/history"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/receive"
	"session-manager/node/session/internal/resolve"
	"session-manager/node/session/internal/send"
)

// world is an emulator with an engine that connects to it. All tests share one emulator key, because whatsmeow has it
// in a global variable.
type world struct {
	t        *testing.T
	emu      *emulator.Emulator
	engine   *Engine
	registry *prometheus.Registry
}

func newWorld(t *testing.T) *world {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	if os.Getenv("VERBOSE") != "" {
		log = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelDebug}))
	}
	return newLoggingWorld(t, log)
}

func newLoggingWorld(t *testing.T, log *slog.Logger) *world {
	t.Helper()
	return newWorldOf(t, log, emulator.Options{FewPrekeys: true})
}

func newWorldOf(t *testing.T, log *slog.Logger, o emulator.Options) *world {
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
	engine, err := NewEngine(Config{Endpoint: emu.About().Endpoint, RootKey: key[:], Timing: ownership.DefaultTiming(),
		Log: log, Registerer: registry})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(engine.Close)
	engine.node.QueryTimeout.Set(testwait.Timeout)
	return &world{t: t, emu: emu, engine: engine, registry: registry}
}

// shortTimeout replaces a timeout of the product that a test expects to expire.
const shortTimeout = 100 * time.Millisecond

func newHold(c ownership.Cliente) *ownership.Hold {
	lease := ownership.NewLease(1, time.Now(), time.Hour, time.Second)
	return ownership.NewHold(context.Background(), c, ownership.Token{Generation: 1, Revision: 1}, lease)
}

func (w *world) start(m fullStore) *Session {
	s, _ := w.startHeld(m)
	return s
}

func (w *world) startHeld(m fullStore) (*Session, *ownership.Hold) {
	hold := newHold(51)
	s := w.engine.Start(hold, storeOf(m))
	w.t.Cleanup(func() {
		s.Stop(ownership.ErrReleased)
		select {
		case <-s.Done():
		case <-time.After(testwait.Timeout):
			w.t.Error("the session does not end")
		}
		hold.End(ownership.ErrReleased)
	})
	return s, hold
}

// waitFor waits until the session is in the given state.
func (w *world) waitFor(s *Session, state account.State) account.Snapshot {
	w.t.Helper()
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
			w.t.Fatalf("state is %s (%s), want %s", now.State, now.LastError.Message, state)
		}
	}
}

const (
	mine   = "5491100000001"
	friend = "5491100000002"
)

// pair starts a session without a device, and waits until it is READY.
func (w *world) pair(m *memory) *Session {
	w.t.Helper()
	for _, number := range []string{mine, friend} {
		if _, err := w.emu.AddPhone(number, "phone"); err != nil {
			w.t.Fatal(err)
		}
	}
	s := w.start(m)
	qr := w.waitFor(s, account.QRRequired)
	if _, err := w.emu.Scan(context.Background(), mine, qr.QR); err != nil {
		w.t.Fatal(err)
	}
	w.waitFor(s, account.Ready)
	return s
}

func message(key, text string) account.Message {
	return account.Message{To: friend, Text: text, Key: key, BodyHash: sha256.Sum256([]byte(text))}
}

func (w *world) inbox(number string) []phone.Message {
	w.t.Helper()
	inbox, err := w.emu.Inbox(number)
	if err != nil {
		w.t.Fatal(err)
	}
	return inbox
}

func (w *world) eventually(what string, ok func() bool) {
	w.t.Helper()
	testwait.Eventually(w.t, what, ok)
}

// fullStore is a fake that serves every part of a session.
type fullStore interface {
	FenceStore
	DeviceStore
	StateStore
	SettingsStore
	EventStore
	chatlimit.Store
	resolve.FormStore
	resolve.TimerStore
	media.Store
	send.MessageStore
	send.Store
	send.RatchetStore
	groups.Store
	contacts.AddressBookStore
	contacts.PurgeStore
	receive.Store
	receive.CallStore
	history.Store
}

func storeOf(m fullStore) Store {
	return Store{
		Fence:       m,
		Device:      m,
		State:       m,
		Settings:    m,
		Events:      m,
		ChatLimits:  m,
		Forms:       m,
		Timers:      m,
		Files:       m,
		Messages:    m,
		Sends:       m,
		Ratchets:    m,
		Groups:      m,
		AddressBook: m,
		Purge:       m,
		Incoming:    m,
		Calls:       m,
		History:     m,
	}
}
