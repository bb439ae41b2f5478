package session

import (
	"errors"
	"math/rand/v2"
	"strconv"
	"time"

	"session-manager/node/account"
	"session-manager/node/session/internal/lifecycle"
)

// run executes the state machine's effects one by one, and feeds their results back as events. It returns why the
// session ends. While the account is connected, the goroutine waits in watchConnection. The frames above that are kept
// small, so that the stack can shrink to 4 KB.
func (s *Session) run(event lifecycle.Event) error {
	for {
		effects := s.state.step(event)
		event = nil
		for _, effect := range effects {
			switch effect := effect.(type) {
			case lifecycle.Finish:
				return effect.Cause
			case lifecycle.Drop:
				s.dropClient()
			case lifecycle.Read:
				event = onOwnStack(func() lifecycle.Event { return s.load(effect.Probe) })
			case lifecycle.Connect:
				event = s.runConnection(effect.Deadline)
			case lifecycle.Wait:
				event = s.wait(effect)
			case lifecycle.Delete:
				event = s.deleteDevice(effect.Why)
			case lifecycle.Refresh:
				event = s.refreshVersion()
			}
		}
		if event == nil { // ruled out by the machine's invariants; without the panic the loop would spin
			panic("state machine returned no effect that produces an event")
		}
	}
}

// stopCause returns why the session must end, or nil if it may continue.
func (s *Session) stopCause() error {
	if err := s.conn.Hold.Check(time.Now()); err != nil {
		return err
	}
	select {
	case <-s.quit:
		return s.conn.Cause()
	default:
		return nil
	}
}

// stopped returns the event that ends the session.
func stopped(cause error) lifecycle.Event {
	return lifecycle.Ended{How: lifecycle.Stopped{Cause: cause}}
}

// wait waits for a random duration within w.For. If w says so, the store's recovery or a new version ends the wait
// early. The state machine and the end of the session always do.
func (s *Session) wait(w lifecycle.Wait) lifecycle.Event {
	var elapsed <-chan time.Time
	if !w.For.Forever() {
		timer := time.NewTimer(w.For.Min + rand.N(w.For.Max-w.For.Min+1))
		defer timer.Stop()
		elapsed = timer.C
	}
	var recovered, changed <-chan struct{}
	if w.Store {
		recovered = s.recovered
	}
	used := s.usedVersion()
	if w.Version {
		changed = s.engine.version.Changed(used)
	}
	var event lifecycle.Event = lifecycle.Elapsed{}
	select {
	case <-elapsed:
	case <-recovered:
		event = lifecycle.StoreRecovered{}
	case <-changed:
		in, err := s.engine.version.Retry(used)
		event = lifecycle.Refreshed{In: in, Err: err}
	case <-s.state.proceed:
	case <-s.quit:
	case <-s.conn.Context().Done():
	}
	if cause := s.stopCause(); cause != nil {
		return stopped(cause)
	}
	return event
}

// deleteDevice deletes the stored device, and stores the restriction that caused the deletion, if any.
func (s *Session) deleteDevice(restriction account.Restriction) lifecycle.Event {
	err := s.stores.Device.Unlink(s.conn.Context(), restriction)
	switch {
	case err == nil:
		if restriction.Code != 0 {
			s.engine.metrics.Restrictions.WithLabelValues(strconv.Itoa(restriction.Code)).Inc()
		}
		return lifecycle.Deleted{}
	case s.conn.Context().Err() != nil:
		return stopped(s.conn.Cause())
	case errors.Is(err, account.ErrStoreUnavailable):
		return lifecycle.DeleteFailed{Code: storeCode(err), Err: err}
	}
	return stopped(err)
}

// onOwnStack runs fn on a new goroutine and propagates its panic. A database query needs a large stack, which the
// session's long-lived goroutine would otherwise keep.
func onOwnStack[T any](fn func() T) T {
	type outcome struct {
		result   T
		panicked any
	}
	done := make(chan outcome, 1)
	go func() {
		var o outcome
		defer func() {
			o.panicked = recover()
			done <- o
		}()
		o.result = fn()
	}()
	o := <-done
	if o.panicked != nil {
		panic(o.panicked)
	}
	return o.result
}
