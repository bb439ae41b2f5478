package takeover

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/node/lib/notify"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/fence"
	"session-manager/node/store/purge"
	"session-manager/node/store/storetest"
)

// fakeEnds simulates the failure detector.
type fakeEnds struct {
	ended   atomic.Bool
	changed *notify.Change
}

func (f *fakeEnds) Ended() []string {
	if f.ended.Load() {
		return []string{"of-n1"}
	}
	return nil
}
func (f *fakeEnds) Changed() <-chan struct{} { return f.changed.Wait() }

// takeoverTest is n2 about to take over account 5 from n1, whose session may still be running.
type takeoverTest struct {
	Delay
	n1     *store.Store
	ends   *fakeEnds
	former ownership.Token
	pauses int // reported by Raise
}

func newTakeoverTest(t *testing.T, revoked bool) *takeoverTest {
	url := storetest.NewSQLite(t)
	open := func(name string) *store.Store {
		s, err := store.Open(context.Background(), store.Config{URL: url, Log: slog.New(slog.DiscardHandler),
			Process: ownership.Process{Node: name, Incarnation: "of-" + name}})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.Close() })
		return s
	}
	timing := ownership.DefaultTiming()
	timing.TakeoverCheck, timing.Vouch, timing.Stop, timing.TakeoverDelay =
		10*time.Millisecond, 400*time.Millisecond, 100*time.Millisecond, 600*time.Millisecond
	timing.Renew, timing.RenewTimeout, timing.TTL, timing.Margin =
		150*time.Millisecond, 50*time.Millisecond, 900*time.Millisecond, 100*time.Millisecond
	s := &takeoverTest{n1: open("n1"), ends: &fakeEnds{changed: &notify.Change{}}, former: ownership.Token{Generation: 1, Revision: 10}}
	s.Delay = Delay{
		Fences: fencesOf(open("n2")), Exits: s.ends, Timing: timing, Process: ownership.Process{Node: "n2", Incarnation: "of-n2"},
		WasRevoked:       func(context.Context, string) (bool, error) { return revoked, nil },
		PastIncarnations: func() []string { return nil },
	}
	if _, _, err := s.n1.Fences.Raise(context.Background(), 5, s.former, nil); err != nil {
		t.Fatal(err)
	}
	if ok, err := s.n1.Fences.Settle(context.Background(), 5, s.former, true, 0); !ok || err != nil {
		t.Fatal(ok, err)
	}
	return s
}

// timeRaise raises n2's fence and returns the time from start until the takeover delay is over. It fails the test
// after testwait.Timeout.
func (s *takeoverTest) timeRaise(t *testing.T, start time.Time) time.Duration {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
	defer cancel()
	if err := s.Raise(ctx, 5, ownership.Token{Generation: 1, Revision: 20}, func() { s.pauses++ }); err != nil {
		t.Fatal(err)
	}
	return time.Since(start)
}

func TestRule3cNoDelayWithoutHeartbeat(t *testing.T) {
	t.Parallel()
	s := newTakeoverTest(t, false)
	s.Timing.Vouch, s.Timing.TakeoverDelay = time.Hour, time.Hour // too long to wait out
	s.timeRaise(t, time.Now())
	if s.pauses != 0 {
		t.Errorf("Raise reported %d pauses, want none", s.pauses)
	}
}

// Without this delay, the simulation in package cluster finds two owners running concurrently.
func TestRule3cDelayUntilHeartbeatIsStale(t *testing.T) {
	t.Parallel()
	s := newTakeoverTest(t, false)
	s.Timing.TakeoverDelay = time.Hour // too long to wait out
	start := time.Now()
	if _, err := s.n1.Heartbeats.Poll(context.Background()); err != nil {
		t.Fatal(err)
	}
	minimum := s.Timing.Vouch + s.Timing.Stop - time.Millisecond // SQLite's clock has a resolution of one millisecond
	if elapsed := s.timeRaise(t, start); elapsed < minimum {
		t.Errorf("waited %v after a heartbeat that was not renewed", elapsed)
	}
}

func TestRule3cDelayIsBounded(t *testing.T) {
	t.Parallel()
	s := newTakeoverTest(t, false)
	s.Timing.Vouch = time.Hour // otherwise the delay may end early on a slow database
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	if _, err := s.n1.Heartbeats.Poll(ctx); err != nil {
		t.Fatal(err)
	}
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			_, _ = s.n1.Heartbeats.Poll(ctx) // as it does for its other accounts
		}
	}()
	elapsed := s.timeRaise(t, time.Now())
	cancel()
	<-done
	if elapsed < s.Timing.TakeoverDelay {
		t.Errorf("waited %v, want the full takeover delay", elapsed)
	}
}

func TestDelayReportsItsPauses(t *testing.T) {
	t.Parallel()
	s := newTakeoverTest(t, false)
	s.Timing.Vouch, s.Timing.TakeoverDelay = time.Hour, time.Hour // too long to wait out
	ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
	defer cancel()
	if _, err := s.n1.Heartbeats.Poll(ctx); err != nil {
		t.Fatal(err)
	}
	err := s.Raise(ctx, 5, ownership.Token{Generation: 1, Revision: 20}, cancel)
	if !errors.Is(ctx.Err(), context.Canceled) {
		t.Errorf("Raise returned %v without reporting a pause", err)
	}
}

func TestRule3cDelayEndsWhenSessionStops(t *testing.T) {
	t.Parallel()
	for name, stop := range map[string]func(s *takeoverTest) error{
		"this session": func(s *takeoverTest) error { return s.n1.Fences.MarkStopped(context.Background(), 5, s.former) },
		"all sessions": func(s *takeoverTest) error { return s.n1.Heartbeats.MarkAllStopped(context.Background(), s.former) },
		"seen to exit": func(s *takeoverTest) error { s.ends.ended.Store(true); s.ends.changed.Broadcast(); return nil },
	} {
		for _, revoked := range []bool{false, true} {
			s := newTakeoverTest(t, revoked)
			s.Timing.Vouch, s.Timing.TakeoverDelay, s.Timing.TTL = time.Hour, time.Hour, time.Hour // too long to wait out
			if _, err := s.n1.Heartbeats.Poll(context.Background()); err != nil {
				t.Fatal(err)
			}
			stopped, start := make(chan error, 1), time.Now()
			time.AfterFunc(50*time.Millisecond, func() { stopped <- stop(s) })
			if elapsed := s.timeRaise(t, start); elapsed < 50*time.Millisecond {
				t.Errorf("%s, revoked %v: waited %v", name, revoked, elapsed)
			}
			if err := <-stopped; err != nil {
				t.Error(err)
			}
		}
	}
}

func TestRule3cDelayAfterRevocation(t *testing.T) {
	t.Parallel()
	s := newTakeoverTest(t, true)
	if elapsed := s.timeRaise(t, time.Now()); elapsed < s.Timing.RevokedTakeoverDelay() {
		t.Errorf("waited %v, want at least %v", elapsed, s.Timing.RevokedTakeoverDelay())
	}
	s = newTakeoverTest(t, true)
	s.WasRevoked = func(context.Context, string) (bool, error) { return false, errUnavailable }
	if elapsed := s.timeRaise(t, time.Now()); elapsed < s.Timing.RevokedTakeoverDelay() {
		t.Errorf("etcd unavailable: waited %v, want at least %v", elapsed, s.Timing.RevokedTakeoverDelay())
	}
}

func TestDelayFailsIfFenceIsRaisedAgain(t *testing.T) {
	t.Parallel()
	s := newTakeoverTest(t, false)
	s.Timing.TakeoverDelay, s.Timing.Vouch = time.Hour, time.Hour
	if _, err := s.n1.Heartbeats.Poll(context.Background()); err != nil {
		t.Fatal(err)
	}
	time.AfterFunc(50*time.Millisecond, func() { // a third node takes over meanwhile
		_, _, _ = s.n1.Fences.Raise(context.Background(), 5, ownership.Token{Generation: 1, Revision: 30}, nil)
	})
	if err := s.Raise(context.Background(), 5, ownership.Token{Generation: 1, Revision: 20}, func() {}); !errors.Is(err, ownership.ErrFenced) {
		t.Errorf("got %v", err)
	}
}

// fencesOf joins the parts of a store that implement Fences.
func fencesOf(s *store.Store) Fences {
	return struct {
		*fence.Fences
		*purge.Eraser
	}{s.Fences, s.Eraser}
}
