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

// onErrand is the stored state of a cliente on an errand.
type onErrand struct{ listens, quiesced atomic.Bool }

func (a *onErrand) Listen()  { a.listens.Store(true) }
func (a *onErrand) Quiesce() { a.quiesced.Store(true) }

// An errand goes on while something is left to be delivered. It makes room for whoever asks for the cliente, and ends with its
// ownership.
func TestErrandsEnd(t *testing.T) {
	for name, c := range map[string]struct {
		end  func(e *errand, isLeft *atomic.Bool)
		want error
	}{
		"all is delivered":       {func(_ *errand, isLeft *atomic.Bool) { isLeft.Store(false) }, ownership.ErrReleased},
		"somebody asks":          {func(e *errand, _ *atomic.Bool) { e.Wake() }, ownership.ErrReleased},
		"it is handed over":      {func(e *errand, _ *atomic.Bool) { e.Stop(ownership.ErrHandedOver) }, ownership.ErrHandedOver},
		"the ownership has gone": {func(e *errand, _ *atomic.Bool) { e.hold.End(ownership.ErrFenced) }, ownership.ErrFenced},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				var isLeft atomic.Bool
				isLeft.Store(true)
				hold := ownership.NewHold(t.Context(), 5, ownership.Token{Generation: 1, Revision: 7},
					ownership.NewLease(1, time.Now(), 24*time.Hour, time.Second))
				stored, looks := &onErrand{}, 0
				e := startErrand(hold, stored, func(context.Context) (bool, error) {
					if looks++; looks == 1 {
						return false, errors.New("the store is away")
					}
					return isLeft.Load(), nil
				})
				done := make(chan struct{})
				e.AfterDone(func() { close(done) })
				time.Sleep(time.Hour)
				if e.Err() != nil || !stored.listens.Load() || stored.quiesced.Load() {
					t.Errorf("after an hour: %v, %+v", e.Err(), stored)
				}
				begun := time.Now()
				c.end(e, &isLeft)
				<-done
				if took := time.Since(begun); took > errandLook || !errors.Is(e.Err(), c.want) || !stored.quiesced.Load() {
					t.Errorf("ended after %v: %v, %+v", took, e.Err(), stored)
				}
				if cause := context.Cause(hold.Context()); !errors.Is(cause, c.want) {
					t.Errorf("the ownership ended as %v", cause)
				}
			})
		})
	}
}

// An errand is one session; the next one is the cliente's own.
func TestErrandsAreTakenOnce(t *testing.T) {
	var e errands
	e.add(5)
	e.add(5)
	if e.take(6) || !e.take(5) || e.take(5) {
		t.Error("cliente 5, and no other, has one errand")
	}
}
