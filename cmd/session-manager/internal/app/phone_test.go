package app

import (
	"context"
	"crypto/sha256"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/bench/emulator"
	"session-manager/bench/testkit/postgres"
	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session"
	"session-manager/node/store"
)

const (
	mine   = "5491100000001"
	friend = "5491100000002"
	third  = "5491100000003"
)

// phones is an emulator with three phones, and a store whose accounts can be linked to them.
type phones struct {
	t        *testing.T
	ctx      context.Context
	emu      *emulator.Emulator
	engine   *session.Engine
	store    *store.Store
	revision int64
}

// withPhones runs a test on an empty Postgres database and on an empty SQLite file.
func withPhones(t *testing.T, o emulator.Options, test func(t *testing.T, w *phones)) {
	t.Run("postgres", func(t *testing.T) {
		server, err := postgres.Start(t.Context(), postgres.Options{})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(server.Close)
		test(t, newPhones(t, o, server.URL()))
	})
	t.Run("sqlite", func(t *testing.T) { test(t, newPhones(t, o, "sqlite:"+filepath.Join(t.TempDir(), "store.db"))) })
}

func newPhones(t *testing.T, o emulator.Options, url string) *phones {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	t.Cleanup(cancel)
	o.RootKeySeed = []byte("trips") // whatsmeow keeps one root key a process
	emu, err := emulator.New(o)
	if err == nil {
		err = emu.Start("127.0.0.1:0")
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = emu.Close() })
	for _, number := range []string{mine, friend, third} {
		if _, err := emu.AddPhone(number, "phone"); err != nil {
			t.Fatal(err)
		}
	}
	quiet, key := slog.New(slog.DiscardHandler), emu.RootKey()
	engine, err := session.NewEngine(session.Config{Endpoint: emu.About().Endpoint, RootKey: key[:],
		Timing: ownership.DefaultTiming(), Log: quiet, Registerer: prometheus.NewRegistry()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(engine.Close)
	s, err := store.Open(ctx, store.Config{URL: url, Process: ownership.Process{Node: "n", Incarnation: "i"}, Log: quiet})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return &phones{t: t, ctx: ctx, emu: emu, engine: engine, store: s}
}

// start runs cliente 51 under the next ownership, until stop is called.
func (w *phones) start() (s *session.Session, stop func()) {
	w.t.Helper()
	w.revision++
	token := ownership.Token{Generation: 1, Revision: w.revision}
	if _, _, err := w.store.Fences.Raise(w.ctx, 51, token, nil); err != nil {
		w.t.Fatal(err)
	}
	hold := ownership.NewHold(context.Background(), 51, token, ownership.NewLease(1, time.Now(), time.Hour, time.Second))
	s = w.engine.Start(hold, sessionStore(w.store.Account(hold, nil)))
	return s, func() {
		s.Stop(ownership.ErrReleased)
		<-s.Done()
		hold.End(ownership.ErrReleased)
	}
}

// pair links cliente 51 to the phone mine.
func (w *phones) pair() (s *session.Session, stop func()) {
	w.t.Helper()
	s, stop = w.start()
	if _, err := w.emu.Scan(w.ctx, mine, w.await(s, account.QRRequired).QR); err != nil {
		w.t.Fatal(err)
	}
	w.await(s, account.Ready)
	return s, stop
}

func (w *phones) await(s *session.Session, state account.State) account.Snapshot {
	w.t.Helper()
	for {
		changed := s.Changed()
		now := s.Snapshot()
		if now.State == state {
			return now
		}
		select {
		case <-changed:
		case <-w.ctx.Done():
			w.t.Fatalf("waited for %s in vain: %+v", state, now)
		}
	}
}

func (w *phones) send(s *session.Session, to, text string) error {
	_, err := s.Send(w.ctx, account.Message{To: to, Text: text, Key: "key-" + text, BodyHash: sha256.Sum256([]byte(text))})
	return err
}

// shown waits until the phone of friend shows a text.
func (w *phones) shown(text string) {
	w.t.Helper()
	for ; ; time.Sleep(5 * time.Millisecond) {
		inbox, err := w.emu.Inbox(friend)
		if err != nil {
			w.t.Fatal(err)
		}
		for _, m := range inbox {
			if m.Text == text {
				return
			}
		}
		if w.ctx.Err() != nil {
			w.t.Fatalf("%q is not shown: %+v", text, inbox)
		}
	}
}
