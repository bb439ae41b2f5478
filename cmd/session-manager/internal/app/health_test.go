package app

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/cmd/session-manager/internal/redundancy"
	"session-manager/node/account"
	"session-manager/node/cluster/liveness"
	"session-manager/node/cluster/liveness/livenesstest"
	"session-manager/node/lib/bubble"
	"session-manager/node/lib/syncbuffer"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// fakeStore is a store that accepts writes, rejects them, or hangs.
type fakeStore struct {
	mu    sync.Mutex // guards the fields below
	err   error
	hangs bool
}

func (f *fakeStore) set(err error, hangs bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.err, f.hangs = err, hangs
}

func (f *fakeStore) CheckSpace(ctx context.Context) error {
	f.mu.Lock()
	err, hangs := f.err, f.hangs
	f.mu.Unlock()
	if hangs {
		<-ctx.Done()
		return ctx.Err()
	}
	return err
}

// /readyz fails while the store is read-only, full, or waiting for a lost standby. The outage is logged once, and the
// node recovers when writes succeed again. A single failed check is ignored.
func TestNotReadyWhileStoreRejectsWrites(t *testing.T) {
	for name, c := range map[string]struct {
		err   error
		hangs bool
		want  error
		log   string
	}{
		"read-only":    {fmt.Errorf("%w: SQLSTATE 25006", account.ErrStoreUnavailable), false, errNoWrites, "25006"},
		"full":         {fmt.Errorf("%w: database or disk is full", account.ErrStoreUnavailable), false, errNoWrites, "full"},
		"standby gone": {nil, true, errNoWrites, "synchronous_standby_names"},
		"login":        {fmt.Errorf("%w: %w", account.ErrStoreUnavailable, database.ErrLogin), false, errStoreLogin, "login"},
	} {
		bubble.Test(t, func(t *testing.T) {
			var lines syncbuffer.Buffer
			st := &fakeStore{}
			h := &storeHealth{store: st, log: slog.New(slog.NewTextHandler(&lines, nil))}
			ctx, cancel := context.WithCancel(t.Context())
			done := make(chan struct{})
			go func() { defer close(done); h.Run(ctx) }()
			time.Sleep(liveness.CheckInterval + time.Second)
			if err := h.Ready(); err != nil {
				t.Errorf("%s: before the outage: %v", name, err)
			}
			st.set(c.err, c.hangs)
			time.Sleep(liveness.CheckInterval - time.Second/2)
			st.set(nil, false)
			time.Sleep(liveness.CheckTimeout + 2*liveness.CheckRetryInterval)
			if err := h.Ready(); err != nil || lines.String() != "" {
				t.Errorf("%s: after one failure: %v", name, err)
			}
			st.set(c.err, c.hangs)
			time.Sleep(liveness.CheckInterval + 2*(liveness.CheckTimeout+liveness.CheckRetryInterval) + 20*time.Second)
			if err := h.Ready(); err != c.want {
				t.Errorf("%s: %v", name, err)
			}
			if text := lines.String(); strings.Count(text, "level=ERROR") != 1 || !strings.Contains(text, c.log) {
				t.Errorf("%s: log: %s", name, text)
			}
			st.set(nil, false)
			time.Sleep(liveness.CheckTimeout + 2*liveness.CheckRetryInterval)
			if err := h.Ready(); err != nil || !strings.Contains(lines.String(), "accepts writes again") {
				t.Errorf("%s: after recovery: %v", name, err)
			}
			cancel()
			<-done
		})
	}
}

// If WhatsApp rejects the node's version, the node stays ready and reports what to do.
func TestRejectedVersionIsReported(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		rejected := errors.New("set --whatsapp-version")
		a := &app{keeper: l.Keeper, leaser: l.Leaser, health: &storeHealth{outdated: func() error { return rejected }}, reason: l.Reason}
		a.redundancy = new(redundancy.Monitor)
		b := &backend{reason: l.Reason}
		b.app.Store(a)
		if err := b.Ready(); err != nil || b.Note() != rejected.Error() || !slices.Contains(a.troubles(), "WhatsApp: "+rejected.Error()) {
			t.Errorf("ready: %v, note: %q, troubles: %q", err, b.Note(), a.troubles())
		}
	})
}

// A node whose etcd was wiped is not ready. One whose etcd was restored from an old copy is ready, but reports that it
// can't acquire accounts.
func TestReadinessAfterEtcdIsWipedOrRestored(t *testing.T) {
	for cause, ready := range map[error]bool{ownership.ErrWiped: false, ownership.ErrOtherStore: false, ownership.ErrRestored: true} {
		livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
			a := &app{keeper: l.Keeper, leaser: l.Leaser, health: &storeHealth{}, reason: l.Reason, opts: Options{}}
			a.redundancy = new(redundancy.Monitor)
			b := &backend{reason: l.Reason}
			b.app.Store(a)
			if err := b.Ready(); err != nil || b.Note() != "" {
				t.Fatalf("before: %v, %q", err, b.Note())
			}
			l.Binding.Store(&livenesstest.Binding{Err: fmt.Errorf("%w (etcd: ...)", cause)})
			l.Leaser.Recheck(t.Context())
			if err := b.Ready(); (err == nil) != ready || err != nil && !errors.Is(err, cause) {
				t.Errorf("%v: ready: %v", cause, err)
			}
			if ready && !strings.Contains(b.Note(), "new-generation") {
				t.Errorf("%v: note: %q", cause, b.Note())
			}
			if !strings.Contains(strings.Join(a.troubles(), " "), cause.Error()) {
				t.Errorf("%v: troubles: %q", cause, a.troubles())
			}
		})
	}
}

func TestRecoveryOfTheStoreIsReportedOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		recoveries := 0
		st := &fakeStore{}
		h := &storeHealth{store: st, log: slog.New(slog.DiscardHandler), onRecovery: func(context.Context) { recoveries++ }}
		time.AfterFunc(time.Minute, func() { st.set(account.ErrStoreUnavailable, false) })
		time.AfterFunc(2*time.Minute, func() { st.set(nil, false) })

		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
		defer cancel()
		h.Run(ctx)
		if recoveries != 1 {
			t.Errorf("got %d recoveries, want 1", recoveries)
		}
	})
}
