package takeover

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/node/lib/notify"
	"session-manager/node/ownership"
	"session-manager/node/store"
)

// fakeEnds plays the failure detector.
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

// succession is n2 about to take over account 5 from n1, whose session may still be running.
type succession struct {
	HoldBack
	n1     *store.Store
	ends   *fakeEnds
	former ownership.Token
}

func newSuccession(t *testing.T, accused bool) *succession {
	url := "sqlite:" + filepath.Join(t.TempDir(), "store.db")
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
	timing.Look, timing.Vouch, timing.Stop, timing.HoldBack =
		10*time.Millisecond, 400*time.Millisecond, 100*time.Millisecond, 600*time.Millisecond
	timing.Renew, timing.RenewTimeout, timing.TTL, timing.Margin =
		150*time.Millisecond, 50*time.Millisecond, 900*time.Millisecond, 100*time.Millisecond
	s := &succession{n1: open("n1"), ends: &fakeEnds{changed: &notify.Change{}}, former: ownership.Token{Generation: 1, Revision: 10}}
	s.HoldBack = HoldBack{
		Fences: open("n2"), Ends: s.ends, Timing: timing, Process: ownership.Process{Node: "n2", Incarnation: "of-n2"},
		Accused: func(context.Context, string) (bool, error) { return accused, nil },
		Past:    func() []string { return nil },
	}
	if _, _, err := s.n1.Raise(context.Background(), 5, s.former, nil); err != nil {
		t.Fatal(err)
	}
	if ok, err := s.n1.Settle(context.Background(), 5, s.former, true, 0); !ok || err != nil {
		t.Fatal(ok, err)
	}
	return s
}

// took returns the time from begun until n2's hold-back is over.
func (s *succession) took(t *testing.T, begun time.Time) time.Duration {
	t.Helper()
	if err := s.Raise(context.Background(), 5, ownership.Token{Generation: 1, Revision: 20}); err != nil {
		t.Fatal(err)
	}
	return time.Since(begun)
}

func TestRule3cHoldBackForNobody(t *testing.T) {
	s := newSuccession(t, false)
	s.Timing.Vouch, s.Timing.HoldBack = time.Minute, time.Minute // too long to wait out
	if took := s.took(t, time.Now()); took > s.Timing.Vouch/2 {
		t.Errorf("held back for %v", took)
	}
}

// Without the hold-back, the simulation in package node finds two owners running at once.
func TestRule3cHoldBackForARider(t *testing.T) {
	s := newSuccession(t, false)
	s.Timing.HoldBack = time.Minute // too long to wait out
	begun := time.Now()
	if _, err := s.n1.Poll(context.Background()); err != nil {
		t.Fatal(err)
	}
	least := s.Timing.Vouch + s.Timing.Stop - time.Millisecond // SQLite's clock has a resolution of one millisecond
	if took := s.took(t, begun); took < least || took > s.Timing.HoldBack/2 {
		t.Errorf("held back for %v after a note that was not renewed", took)
	}
}

func TestRule3cHoldBackIsBounded(t *testing.T) {
	s := newSuccession(t, false)
	s.Timing.Vouch = time.Minute // otherwise the hold-back may end early on a slow database
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	if _, err := s.n1.Poll(ctx); err != nil {
		t.Fatal(err)
	}
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			_, _ = s.n1.Poll(ctx) // as it does for its other accounts
		}
	}()
	took := s.took(t, time.Now())
	cancel()
	<-done
	if took < s.Timing.HoldBack {
		t.Errorf("held back for %v", took)
	}
}

func TestRule3cHoldBackEndsWithTheSession(t *testing.T) {
	for name, stop := range map[string]func(s *succession) error{
		"this session": func(s *succession) error { return s.n1.Stopped(context.Background(), 5, s.former) },
		"all of its":   func(s *succession) error { return s.n1.AllStopped(context.Background(), s.former) },
		"seen to end":  func(s *succession) error { s.ends.ended.Store(true); s.ends.changed.Raise(); return nil },
	} {
		for _, accused := range []bool{false, true} {
			s := newSuccession(t, accused)
			s.Timing.Vouch, s.Timing.HoldBack, s.Timing.TTL = time.Minute, time.Minute, time.Minute // too long to wait out
			if _, err := s.n1.Poll(context.Background()); err != nil {
				t.Fatal(err)
			}
			stopped, begun := make(chan error, 1), time.Now()
			time.AfterFunc(50*time.Millisecond, func() { stopped <- stop(s) })
			if took := s.took(t, begun); took < 50*time.Millisecond || took > s.Timing.Vouch/2 {
				t.Errorf("%s, accused %v: held back for %v", name, accused, took)
			}
			if err := <-stopped; err != nil {
				t.Error(err)
			}
		}
	}
}

func TestRule3cHoldBackForAnAccused(t *testing.T) {
	s := newSuccession(t, true)
	if took := s.took(t, time.Now()); took < s.Timing.AccusedHoldBack() {
		t.Errorf("held back for %v, want %v", took, s.Timing.AccusedHoldBack())
	}
	s = newSuccession(t, true)
	s.Accused = func(context.Context, string) (bool, error) { return false, errUnavailable }
	if took := s.took(t, time.Now()); took < s.Timing.AccusedHoldBack() {
		t.Errorf("etcd does not say: held back for %v, want %v", took, s.Timing.AccusedHoldBack())
	}
}

func TestHoldBackEnds(t *testing.T) {
	s := newSuccession(t, false)
	s.Timing.HoldBack, s.Timing.Vouch = time.Minute, time.Minute
	if _, err := s.n1.Poll(context.Background()); err != nil {
		t.Fatal(err)
	}
	time.AfterFunc(50*time.Millisecond, func() { // a third node takes over meanwhile
		_, _, _ = s.n1.Raise(context.Background(), 5, ownership.Token{Generation: 1, Revision: 30}, nil)
	})
	if err := s.Raise(context.Background(), 5, ownership.Token{Generation: 1, Revision: 20}); !errors.Is(err, ownership.ErrFenced) {
		t.Errorf("got %v", err)
	}
}
