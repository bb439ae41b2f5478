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

	"session-manager/node/account"
	"session-manager/node/cluster/liveness"
	"session-manager/node/cluster/liveness/livenesstest"
	"session-manager/node/lib/bubble"
	"session-manager/node/lib/syncbuffer"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// fakeRoom is a store that takes writes, refuses them, or does not answer.
type fakeRoom struct {
	mu    sync.Mutex // guards what follows
	err   error
	hangs bool
}

func (f *fakeRoom) set(err error, hangs bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.err, f.hangs = err, hangs
}

func (f *fakeRoom) Room(ctx context.Context) error {
	f.mu.Lock()
	err, hangs := f.err, f.hangs
	f.mu.Unlock()
	if hangs {
		<-ctx.Done()
		return ctx.Err()
	}
	return err
}

// TestFaultF6: /readyz says what every send would, while the store takes no writes: it is read-only, full, or
// waits for a standby that has gone. It says so once, and no more once writes work; one failure is none.
func TestFaultF6(t *testing.T) {
	for name, c := range map[string]struct {
		err   error
		hangs bool
		says  error
		log   string
	}{
		"read-only":    {fmt.Errorf("%w: SQLSTATE 25006", account.ErrStoreUnavailable), false, errNoWrites, "25006"},
		"full":         {fmt.Errorf("%w: database or disk is full", account.ErrStoreUnavailable), false, errNoWrites, "full"},
		"standby gone": {nil, true, errNoWrites, "synchronous_standby_names"},
		"login":        {fmt.Errorf("%w: %w", account.ErrStoreUnavailable, database.ErrLogin), false, errStoreLogin, "login"},
	} {
		bubble.Test(t, func(t *testing.T) {
			var lines syncbuffer.Buffer
			room := &fakeRoom{}
			h := &health{store: room, log: slog.New(slog.NewTextHandler(&lines, nil))}
			ctx, cancel := context.WithCancel(t.Context())
			done := make(chan struct{})
			go func() { defer close(done); h.Run(ctx) }()
			time.Sleep(liveness.CheckInterval + time.Second)
			if err := h.Ready(); err != nil {
				t.Errorf("%s: at first: %v", name, err)
			}
			room.set(c.err, c.hangs)
			time.Sleep(liveness.CheckInterval - time.Second/2)
			room.set(nil, false)
			time.Sleep(liveness.CheckTimeout + 2*liveness.CheckRetryInterval)
			if err := h.Ready(); err != nil || lines.String() != "" {
				t.Errorf("%s: after one failure: %v", name, err)
			}
			room.set(c.err, c.hangs)
			time.Sleep(liveness.CheckInterval + 2*(liveness.CheckTimeout+liveness.CheckRetryInterval) + 20*time.Second)
			if err := h.Ready(); err != c.says {
				t.Errorf("%s: %v", name, err)
			}
			if text := lines.String(); strings.Count(text, "level=ERROR") != 1 || !strings.Contains(text, c.log) {
				t.Errorf("%s: log: %s", name, text)
			}
			room.set(nil, false)
			time.Sleep(liveness.CheckTimeout + 2*liveness.CheckRetryInterval)
			if err := h.Ready(); err != nil || !strings.Contains(lines.String(), "takes writes again") {
				t.Errorf("%s: in the end: %v", name, err)
			}
			cancel()
			<-done
		})
	}
}

// A node whose version WhatsApp refuses is ready, and says what to do.
func TestARefusedVersionIsShown(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		refused := errors.New("set --whatsapp-version")
		p := &assembly{keeper: l.Keeper, leaser: l.Leaser, health: &health{outdated: func() error { return refused }}, reason: l.Reason}
		f := &backend{reason: l.Reason}
		f.assembly.Store(p)
		if err := f.Ready(); err != nil || f.Note() != refused.Error() || !slices.Contains(p.troubles(), "WhatsApp: "+refused.Error()) {
			t.Errorf("ready: %v, note: %q, troubles: %q", err, f.Note(), p.troubles())
		}
	})
}

// TestFaultF6Wiped: a node whose etcd was wiped is not ready, as README says; one whose etcd was restored from
// an old copy is, and says that it takes nothing.
func TestFaultF6Wiped(t *testing.T) {
	for cause, ready := range map[error]bool{ownership.ErrWiped: false, ownership.ErrOtherStore: false, ownership.ErrRestored: true} {
		livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
			p := &assembly{keeper: l.Keeper, leaser: l.Leaser, health: &health{}, reason: l.Reason, o: Options{}}
			f := &backend{reason: l.Reason}
			f.assembly.Store(p)
			if err := f.Ready(); err != nil || f.Note() != "" {
				t.Fatalf("before: %v, %q", err, f.Note())
			}
			l.Binding.Store(&livenesstest.Binding{Err: fmt.Errorf("%w (etcd: ...)", cause)})
			l.Leaser.Recheck(t.Context())
			if err := f.Ready(); (err == nil) != ready || err != nil && !errors.Is(err, cause) {
				t.Errorf("%v: ready: %v", cause, err)
			}
			if ready && !strings.Contains(f.Note(), "new-generation") {
				t.Errorf("%v: note: %q", cause, f.Note())
			}
			if !strings.Contains(strings.Join(p.troubles(), " "), cause.Error()) {
				t.Errorf("%v: troubles: %q", cause, p.troubles())
			}
		})
	}
}
