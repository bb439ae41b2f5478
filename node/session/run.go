package session

import (
	"errors"
	"math/rand/v2"
	"strconv"
	"time"

	"session-manager/node/account"
	"session-manager/node/session/internal/lifecycle"
)

// run carries out the machine's effects one by one, and feeds their results back as events. It returns why the session
// ends. While the account is connected, its goroutine waits in follow. The frames above follow are small, so that the
// stack shrinks to 4 KB.
func (s *Session) run(event lifecycle.Event) error {
	for {
		effects := s.state.step(event)
		event = nil
		for _, effect := range effects {
			switch effect := effect.(type) {
			case lifecycle.Finish:
				return effect.Cause
			case lifecycle.Drop:
				s.drop()
			case lifecycle.Read:
				event = onOwnStack(func() lifecycle.Event { return s.load(effect.Probe) })
			case lifecycle.Connect:
				event = s.connection(effect.Deadline)
			case lifecycle.Wait:
				event = s.wait(effect)
			case lifecycle.Delete:
				event = s.delete(effect.Why)
			case lifecycle.Refresh:
				event = s.refusedVersion()
			}
		}
		if event == nil { // ruled out by the machine's invariants; without the panic the loop would spin
			panic("the machine asks for nothing that is answered")
		}
	}
}

// mustEnd returns why the session must end, or nil.
func (s *Session) mustEnd() error {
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

// wait waits for a random time within the span. The store's return or a new version ends it early if w says so, and so
// do the machine and the end of the session.
func (s *Session) wait(w lifecycle.Wait) lifecycle.Event {
	var elapsed <-chan time.Time
	if !w.For.Forever() {
		timer := time.NewTimer(w.For.Least + rand.N(w.For.Most-w.For.Least+1))
		defer timer.Stop()
		elapsed = timer.C
	}
	var returned, changed <-chan struct{}
	if w.Store {
		returned = s.returned
	}
	used := s.usedVersion()
	if w.Version {
		changed = s.engine.version.Changed(used)
	}
	var event lifecycle.Event = lifecycle.Elapsed{}
	select {
	case <-elapsed:
	case <-returned:
		event = lifecycle.Returned{}
	case <-changed:
		in, err := s.engine.version.Retry(used)
		event = lifecycle.Refreshed{In: in, Err: err}
	case <-s.state.proceed:
	case <-s.quit:
	case <-s.conn.Context().Done():
	}
	if cause := s.mustEnd(); cause != nil {
		return stopped(cause)
	}
	return event
}

// delete deletes the stored device, and stores the restriction that is the reason, if any.
func (s *Session) delete(why account.Restriction) lifecycle.Event {
	err := s.stores.Device.Forget(s.conn.Context(), why)
	switch {
	case err == nil:
		if why.Code != 0 {
			s.engine.metrics.Restrictions.WithLabelValues(strconv.Itoa(why.Code)).Inc()
		}
		return lifecycle.Deleted{}
	case s.conn.Context().Err() != nil:
		return stopped(s.conn.Cause())
	case errors.Is(err, account.ErrStoreUnavailable):
		return lifecycle.DeleteFailed{Code: storeCode(err), Err: err}
	}
	return stopped(err)
}

// onOwnStack runs fn on a new goroutine, and passes on its panic. A database query needs a large stack, which the
// session's own goroutine would otherwise keep.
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
