package app

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/bench/emulator"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/session"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
	"session-manager/node/store/usage"
)

const (
	ownPhone      = "5491100000001"
	friendPhone   = "5491100000002"
	strangerPhone = "5491100000003"
)

// fixture is an emulator with three phones, and a store whose accounts can be linked to them.
type fixture struct {
	t        *testing.T
	ctx      context.Context
	emu      *emulator.Emulator
	engine   *session.Engine
	store    *store.Store
	revision int64
}

// withFixture runs a test on an empty Postgres database and on an empty SQLite file.
func withFixture(t *testing.T, o emulator.Options, test func(t *testing.T, f *fixture)) {
	t.Run("postgres", func(t *testing.T) { test(t, newFixture(t, o, databases.URL(t))) })
	t.Run("sqlite", func(t *testing.T) { test(t, newFixture(t, o, storetest.NewSQLite(t))) })
}

func newFixture(t *testing.T, o emulator.Options, url string) *fixture {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	t.Cleanup(cancel)
	o.RootKeySeed = []byte("trips") // whatsmeow has one root key per process, so all tests use this seed
	emu, err := emulator.New(o)
	if err == nil {
		err = emu.Start("127.0.0.1:0")
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = emu.Close() })
	for _, number := range []string{ownPhone, friendPhone, strangerPhone} {
		if _, err := emu.AddPhone(number, "phone"); err != nil {
			t.Fatal(err)
		}
	}
	discard, key := slog.New(slog.DiscardHandler), emu.RootKey()
	engine, err := session.NewEngine(session.Config{Endpoint: emu.About().Endpoint, RootKey: key[:],
		Timing: ownership.DefaultTiming(), Log: discard, Registerer: prometheus.NewRegistry()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(engine.Close)
	s, err := store.Open(ctx, store.Config{URL: url, Process: ownership.Process{Node: "n", Incarnation: "i"}, Log: discard})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return &fixture{t: t, ctx: ctx, emu: emu, engine: engine, store: s}
}

// unlimitedStore returns the store of a session on a node without --account-storage.
func unlimitedStore(s *store.Store, hold *ownership.Hold) session.Store {
	meter := usage.NewTracker(s.DB, s.Webhooks, 0, prometheus.NewRegistry()).Own(hold.Cliente(), func() {})
	stored := s.Account(hold, meter)
	meter.Attach(stored.Guard)
	return sessionStore(s, stored, meter)
}

// start runs account 51 under a new fencing token until stop is called.
func (f *fixture) start() (s *session.Session, stop func()) {
	f.t.Helper()
	f.revision++
	token := ownership.Token{Generation: 1, Revision: f.revision}
	if _, _, err := f.store.Fences.Raise(f.ctx, 51, token, nil); err != nil {
		f.t.Fatal(err)
	}
	hold := ownership.NewHold(context.Background(), 51, token, ownership.NewLease(1, time.Now(), time.Hour, time.Second))
	s = f.engine.Start(hold, unlimitedStore(f.store, hold))
	return s, func() {
		s.Stop(ownership.ErrReleased)
		<-s.Done()
		hold.End(ownership.ErrReleased)
	}
}

// pair links account 51 to ownPhone.
func (f *fixture) pair() (s *session.Session, stop func()) {
	f.t.Helper()
	s, stop = f.start()
	if _, err := f.emu.Scan(f.ctx, ownPhone, f.waitForState(s, account.QRRequired).QR); err != nil {
		f.t.Fatal(err)
	}
	f.waitForState(s, account.Ready)
	return s, stop
}

func (f *fixture) waitForState(s *session.Session, state account.State) account.Snapshot {
	f.t.Helper()
	for {
		changed := s.Changed()
		snapshot := s.Snapshot()
		if snapshot.State == state {
			return snapshot
		}
		select {
		case <-changed:
		case <-f.ctx.Done():
			f.t.Fatalf("timed out waiting for %s: %+v", state, snapshot)
		}
	}
}

func (f *fixture) send(s *session.Session, to, text string) error {
	_, err := s.Send(f.ctx, account.Message{To: to, Text: text, Key: "key-" + text, BodyHash: sha256.Sum256([]byte(text))})
	return err
}

// waitForMessage waits until friendPhone has received text.
func (f *fixture) waitForMessage(text string) {
	f.t.Helper()
	testwait.Eventually(f.t, fmt.Sprintf("the message %q", text), func() bool {
		inbox, err := f.emu.Inbox(friendPhone)
		if err != nil {
			f.t.Fatal(err)
		}
		for _, m := range inbox {
			if m.Text == text {
				return true
			}
		}
		return false
	})
}
