package app

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

// fakeDeliveryStore records the calls of a deliveryOnlySession.
type fakeDeliveryStore struct{ listens, quiesced atomic.Bool }

func (a *fakeDeliveryStore) Listen()  { a.listens.Store(true) }
func (a *fakeDeliveryStore) Quiesce() { a.quiesced.Store(true) }

// The session runs while events are undelivered. It yields to a request for the account, and ends with the hold.
func TestDeliveryOnlySessionEnds(t *testing.T) {
	for name, c := range map[string]struct {
		end  func(e *deliveryOnlySession, hasBacklog *atomic.Bool)
		want error
	}{
		"backlog delivered": {func(_ *deliveryOnlySession, hasBacklog *atomic.Bool) { hasBacklog.Store(false) }, ownership.ErrReleased},
		"request arrives":   {func(e *deliveryOnlySession, _ *atomic.Bool) { e.Wake() }, ownership.ErrReleased},
		"handed over":       {func(e *deliveryOnlySession, _ *atomic.Bool) { e.Stop(ownership.ErrHandedOver) }, ownership.ErrHandedOver},
		"fenced":            {func(e *deliveryOnlySession, _ *atomic.Bool) { e.hold.End(ownership.ErrFenced) }, ownership.ErrFenced},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				var hasBacklog atomic.Bool
				hasBacklog.Store(true)
				hold := ownership.NewHold(t.Context(), 5, ownership.Token{Generation: 1, Revision: 7},
					ownership.NewLease(1, time.Now(), 24*time.Hour, time.Second))
				stored, checks := &fakeDeliveryStore{}, 0
				e := startDeliveryOnly(hold, stored, func(context.Context) (bool, error) {
					if checks++; checks == 1 {
						return false, errors.New("store unavailable")
					}
					return hasBacklog.Load(), nil
				})
				done := make(chan struct{})
				e.AfterDone(func() { close(done) })
				time.Sleep(time.Hour)
				if e.Err() != nil || !stored.listens.Load() || stored.quiesced.Load() {
					t.Errorf("after an hour: %v, %+v", e.Err(), stored)
				}
				start := time.Now()
				c.end(e, &hasBacklog)
				<-done
				if took := time.Since(start); took > backlogCheckInterval || !errors.Is(e.Err(), c.want) || !stored.quiesced.Load() {
					t.Errorf("ended after %v: %v, %+v", took, e.Err(), stored)
				}
				if cause := context.Cause(hold.Context()); !errors.Is(cause, c.want) {
					t.Errorf("the hold ended with %v", cause)
				}
			})
		})
	}
}

// The mark applies to one session; the next one is a regular session.
func TestDeliveryOnlyMarkIsUsedOnce(t *testing.T) {
	var e deliveryOnlySet
	e.add(5)
	e.add(5)
	if e.take(6) || !e.take(5) || e.take(5) {
		t.Error("want take to return true exactly once, for account 5")
	}
}
