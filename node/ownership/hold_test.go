package ownership

import (
	"context"
	"errors"
	"testing"
	"time"
)

var start = time.Date(2026, 1, 4, 12, 0, 0, 0, time.UTC)

func at(ms int) time.Time { return start.Add(time.Duration(ms) * time.Millisecond) }

func TestRule2DeadlineCountsFromSendTime(t *testing.T) {
	l := NewLease(7, at(0), 5*time.Second, 1500*time.Millisecond)
	if l.ID() != 7 || !l.Deadline().Equal(at(3500)) {
		t.Fatalf("id %d, deadline %v", l.ID(), l.Deadline())
	}
	if l.Expired(at(3499)) {
		t.Error("expired before its deadline")
	}
	if !l.RecordRenewal(at(1000), at(3400), 5*time.Second) {
		t.Error("a timely renewal was rejected")
	}
	if !l.Deadline().Equal(at(4500)) {
		t.Errorf("deadline = %v, want it counted from sending the renewal", l.Deadline())
	}
	// A late response to an earlier renewal must not move the deadline back.
	if !l.RecordRenewal(at(500), at(3500), 5*time.Second) || !l.Deadline().Equal(at(4500)) {
		t.Errorf("deadline went back to %v", l.Deadline())
	}
	if !l.Expired(at(4500)) {
		t.Error("not expired at its deadline")
	}
	if l.RecordRenewal(at(4400), at(4600), 5*time.Second) || !l.Expired(at(4000)) {
		t.Error("an expired lease was revived")
	}
}

// The store deadline counts from sending the poll, and covers the time in which etcd is unreachable or has ended the
// lease (rule 5).
func TestHeartbeatsExtendLease(t *testing.T) {
	const vouch = 2500 * time.Millisecond
	fresh := func() *Lease { return NewLease(7, at(0), 5*time.Second, 1500*time.Millisecond) }

	l := fresh()
	if l.OnHeartbeats(at(3000)) || !l.RecordVouch(at(3000), at(3100), vouch) || l.OnHeartbeats(at(3200)) {
		t.Error("on heartbeats before the etcd deadline")
	}
	if !l.Deadline().Equal(at(5500)) || !l.RenewBy().Equal(at(3500)) {
		t.Errorf("deadline %v, at etcd %v", l.Deadline(), l.RenewBy())
	}
	if !l.OnHeartbeats(at(3500)) || l.Expired(at(5499)) {
		t.Error("not on heartbeats after the etcd deadline")
	}
	if !l.RecordRenewal(at(5000), at(5400), 5*time.Second) || l.OnHeartbeats(at(5600)) {
		t.Error("still on heartbeats after a renewal")
	}
	if !l.Expired(at(8500)) || l.RecordVouch(at(8400), at(8600), vouch) || !l.Expired(at(8600)) {
		t.Error("a late poll revived an expired lease")
	}

	l = fresh() // etcd ends the lease
	if !l.RecordVouch(at(1000), at(1100), vouch) {
		t.Fatal("refused")
	}
	l.MarkEndedAtEtcd()
	if !l.EndedAtEtcd() || !l.OnHeartbeats(at(1200)) || !l.Deadline().Equal(at(3500)) {
		t.Errorf("after etcd ended the lease: deadline %v", l.Deadline())
	}
	l.RecordRenewal(at(1100), at(1200), 5*time.Second) // a response that was in flight
	if !l.Expired(at(3500)) {
		t.Error("a renewal revived a lease that etcd has ended")
	}

	l = fresh()
	l.MarkEndedAtEtcd()
	if !l.Expired(at(1)) || l.OnHeartbeats(at(1)) {
		t.Error("a lease that etcd has ended is valid without a heartbeat")
	}
	if l = fresh(); !l.RecordVouch(at(0), at(1), 10*time.Second) || l.RecordVouch(at(-1000), at(2), vouch) && !l.Deadline().Equal(at(10000)) {
		t.Error("an earlier poll set the deadline back")
	}
}

func TestRule4SwapWaitsForPinnedToken(t *testing.T) {
	old := NewLease(1, at(0), 5*time.Second, 1500*time.Millisecond)
	h := NewHold(context.Background(), 51, Token{1, 9}, old)
	lost := errors.New("lost")
	next := NewLease(2, at(3000), 5*time.Second, 1500*time.Millisecond)
	if err := h.Swap(Token{1, 12}, next, func(Token) error { return lost }); !errors.Is(err, lost) || h.Token() != (Token{1, 9}) {
		t.Errorf("%v, token %v", err, h.Token())
	}

	token, release := h.PinToken()
	swapped := make(chan error)
	go func() {
		swapped <- h.Swap(Token{1, 12}, next, func(from Token) error {
			if from != token {
				t.Errorf("swaps from %v", from)
			}
			return nil
		})
	}()
	select {
	case <-swapped:
		t.Error("swapped while a write was in flight")
	case <-time.After(10 * time.Millisecond):
	}
	release()
	if err := <-swapped; err != nil {
		t.Fatal(err)
	}
	if token, release := h.PinToken(); token != (Token{1, 12}) {
		t.Errorf("token %v", token)
	} else {
		release()
	}
	if err := h.Check(at(4000)); err != nil { // the old lease expired at 3.5 s
		t.Errorf("the hold still uses the old lease: %v", err)
	}
}

func TestLeaseEnd(t *testing.T) {
	l := NewLease(7, at(0), 5*time.Second, time.Second)
	l.End()
	if !l.Expired(at(1)) {
		t.Error("the lease is valid after End")
	}
}

func TestRule2WallClockExpiresLease(t *testing.T) {
	now := time.Now() // has a wall and a monotonic reading
	l := NewLease(1, now, 5*time.Second, time.Second)
	suspended := now.Round(0).Add(time.Hour) // after a suspend, only the wall clock has advanced
	if !l.Expired(suspended) {
		t.Error("an hour on the wall clock did not end the lease")
	}
}

func TestRule4Hold(t *testing.T) {
	lease := NewLease(1, at(0), 5*time.Second, 1500*time.Millisecond)
	hold := func(parent context.Context) *Hold { return NewHold(parent, 51, Token{1, 9}, lease) }

	h := hold(context.Background())
	if h.Cliente() != 51 || h.Token() != (Token{1, 9}) || h.Check(at(100)) != nil || h.Context().Err() != nil {
		t.Fatal("a new hold is not valid")
	}
	h.End(ErrFenced)
	h.End(ErrReleased)
	if !errors.Is(h.Check(at(100)), ErrFenced) || !errors.Is(context.Cause(h.Context()), ErrFenced) {
		t.Errorf("cause = %v, want the first one", h.Check(at(100)))
	}

	parent, cancel := context.WithCancelCause(context.Background())
	h = hold(parent)
	cancel(ErrDraining)
	if !errors.Is(h.Check(at(100)), ErrDraining) {
		t.Errorf("after canceling the parent: got %v, want ErrDraining", h.Check(at(100)))
	}

	h = hold(context.Background())
	if !errors.Is(h.Check(at(3500)), ErrLeaseLost) || h.Context().Err() == nil {
		t.Error("the deadline did not end the hold and its context")
	}
}
