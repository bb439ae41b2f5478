package session

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"go.mau.fi/whatsmeow"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/lifecycle"
)

// Snapshot returns the session's present state for a caller, who counts as having seen it.
func (s *Session) Snapshot() account.Snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.machine.Report()
}

// Written returns when the store has the present snapshot, so that any node can answer with it, or when ctx has ended.
func (s *Session) Written(ctx context.Context) { s.stores.State.Written(ctx) }

// peek returns the snapshot for internal use. It doesn't count as seen by a caller.
func (s *Session) peek() account.Snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.machine.Snapshot()
}

// state returns only the session's state.
func (s *Session) state() account.State {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.machine.State()
}

// Changed returns a channel that is closed at the next change, or when the session ends. Call it before Snapshot.
func (s *Session) Changed() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.changed
}

// step passes an event to the machine, and returns the effects to carry out.
func (s *Session) step(event lifecycle.Event) []lifecycle.Effect { return s.stepAt(time.Now(), event) }

func (s *Session) stepAt(now time.Time, event lifecycle.Event) []lifecycle.Effect {
	before, after, effects := s.stepLocked(now, event)
	if after.State != before.State {
		s.engine.metrics.moved(before.State, after.State)
		s.logState(after)
	}
	s.countOutdated(before, after)
	if after.QR != "" && after.QR != before.QR {
		s.stores.Events.Announce(account.EventQR, payload.QR(after.QR, after.QRExpires))
	}
	switch e := event.(type) { // in any state: subscribers may have no other way to learn of it
	case lifecycle.PasskeyAsked:
		s.stores.Events.Announce(account.EventPasskey, payload.Passkey(account.StageChallenge, e.Request, ""))
	case lifecycle.PasskeyTaken:
		if e.Code != "" {
			s.stores.Events.Announce(account.EventPasskey, payload.Passkey(account.StageConfirm, "", e.Code))
		}
	}
	return effects
}

// stepLocked is the part of stepAt that holds mu.
func (s *Session) stepLocked(now time.Time, event lifecycle.Event) (before, after account.Snapshot, effects []lifecycle.Effect) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before = s.machine.Snapshot()
	effects = s.machine.Step(now, event)
	after = s.machine.Snapshot()
	for _, effect := range effects {
		switch effect.(type) {
		case lifecycle.Proceed:
			select {
			case s.proceed <- struct{}{}:
			default:
			}
		case lifecycle.Wait, lifecycle.Connect: // drop a Proceed that was meant for an earlier wait
			select {
			case <-s.proceed:
			default:
			}
		}
	}
	if after != before {
		close(s.changed)
		s.changed = make(chan struct{})
	}
	if after != before && !after.Pending {
		s.stores.State.Tell(after)
	}
	s.publishLocked(now, after)
	return before, after, effects
}

// sameConnection reports whether the client has been READY on one connection since the given time.
func (s *Session) sameConnection(client *whatsmeow.Client, since time.Time) bool {
	now := s.peek()
	return now.State == account.Ready && !now.ConnectedAt.After(since) && client.IsConnected()
}

// waitReady waits until the session is READY again. It gives up when ctx or the session ends and, unless persist is
// set, as soon as the session is known not to be READY.
func (s *Session) waitReady(ctx context.Context, persist bool) bool {
	for {
		changed := s.Changed()
		s.mu.Lock()
		ready, stopping, client := s.machine.State() == account.Ready, s.stopping != nil || s.machine.Snapshot().Stopped, s.sender
		s.mu.Unlock()
		if stopping || !ready && !persist {
			return false
		}
		if ready && client.IsConnected() {
			return true
		}
		select {
		case <-changed:
		case <-time.After(100 * time.Millisecond): // the state may lag behind the socket
		case <-ctx.Done():
			return false
		case <-s.ctx.Done():
			return false
		}
	}
}

// Wake reports a request for the account. It ends a rest if a caller has seen the present state.
func (s *Session) Wake() {
	if s.state() != account.Ready { // the fast path: most requests find a session that is READY
		s.step(lifecycle.Request{})
	}
}

// RenewQR starts a pairing, unless one is on its way. It returns account.ErrAlreadyPaired if the account has
// credentials.
func (s *Session) RenewQR(context.Context) error {
	switch now := s.peek(); {
	case now.Pending:
		return nil
	case now.State == account.Ready, now.State == account.Reconnecting, now.State == account.DisconnectedRecoverable:
		return account.ErrAlreadyPaired
	}
	s.step(lifecycle.Request{WantsQR: true})
	return nil
}

// Paired reports whether the account has credentials, as far as is known. The state doesn't count as seen by a caller.
func (s *Session) Paired() bool {
	now := s.peek()
	if now.Pending {
		return false
	}
	switch now.State {
	case account.Ready, account.Reconnecting, account.DisconnectedRecoverable, account.DisconnectedBanned:
		return true
	case account.NotInitialized, account.Error:
		return now.Phone != "" || now.LastError.Code == lifecycle.CodeCrashed || now.LastError.Code == lifecycle.CodeCorrupt
	}
	return false
}

// Unpaired reports whether the account is known to have no credentials, and waits to be linked.
func (s *Session) Unpaired() bool {
	now := s.peek()
	return now.State == account.QRRequired && !now.Pending
}

// Halted reports whether the account was stopped by an order, and no other order is being carried out.
func (s *Session) Halted() bool {
	now := s.peek()
	return now.Stopped && !now.Pending && len(s.ordering) == 0
}

// Linking reports whether the user is linking the device by a typed code or a passkey, and has time left.
func (s *Session) Linking() bool { return time.Now().Before(s.peek().Pairing.Expires) }

// queue waits for other sends of this session to finish. It returns ErrBusy when too little time would be left for an
// attempt.
func (s *Session) queue(ctx context.Context) error {
	select {
	case s.sending <- struct{}{}:
		return nil
	default:
	}
	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-minAttempt-answerTime))
		defer cancel()
	}
	select {
	case s.sending <- struct{}{}:
		return nil
	case <-ctx.Done():
		return account.ErrBusy
	case <-s.ctx.Done():
		return s.cause()
	}
}

// attemptLimit returns the deadline of an attempt that starts now: the earlier one of WhatsApp's and the request's. ok
// is false if too little time is left to start.
func attemptLimit(ctx context.Context) (limit time.Time, ok bool) {
	now := time.Now()
	limit = now.Add(ackTimeout + ackTimeout/4)
	if deadline, bound := ctx.Deadline(); bound && deadline.Add(-answerTime).Before(limit) {
		limit = deadline.Add(-answerTime)
	}
	return limit, limit.Sub(now) >= minAttempt
}

// admit admits a send if the session is READY and not stopping. Call leave afterwards.
func (s *Session) admit() error {
	if err := s.hold.Check(time.Now()); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.stopping != nil:
		return s.stopping
	case s.machine.State() != account.Ready:
		return fmt.Errorf("%w: %s", account.ErrNotReady, s.machine.State())
	case s.sends >= maxSends:
		return account.ErrBusy
	}
	s.sends++
	return nil
}

func (s *Session) leave() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sends--
	if s.stopping != nil && s.sends == 0 {
		select {
		case <-s.idle:
		default:
			close(s.idle)
		}
	}
}

// takeTurn waits until the message may be sent. whatsmeow sends one message at a time, under a lock that ignores
// contexts. The caller ends its turn by receiving from sending.
func (s *Session) takeTurn(ctx context.Context, m *account.Message) error {
	s.awaitName(ctx)
	var booked time.Time
	for {
		if err := s.queue(ctx); err != nil {
			return err
		}
		left, err := s.pace(ctx, m, &booked)
		if err == nil && left <= 0 {
			return nil
		}
		<-s.sending
		if err != nil {
			return err
		}
		timer := time.NewTimer(left)
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
			return account.ErrBusy
		case <-s.ctx.Done():
			timer.Stop()
			return s.cause()
		}
	}
}

// pace returns how long the message must still wait for the account's pace. The first call reserves a slot in booked,
// so that messages go out in the order in which they came. It returns a *PacedError if the slot is later than the
// caller's patience or deadline. A repeated message doesn't wait, because it may have been sent. The caller holds the
// turn.
func (s *Session) pace(ctx context.Context, m *account.Message, booked *time.Time) (time.Duration, error) {
	least, now := s.leastPause(), time.Now()
	next := s.nextSlot(least)
	if left := next.Sub(now); booked.IsZero() && left > 0 && least > 0 {
		if again, err := s.isRepeated(ctx, m); again || err != nil {
			return 0, err
		}
		if deadline, ok := ctx.Deadline(); left > m.Patience || ok && next.Add(minAttempt+answerTime).After(deadline) {
			return 0, &account.PacedError{Left: left}
		}
		*booked = next
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if booked.IsZero() {
		*booked = now
	}
	if booked.After(s.lastBooked) {
		s.lastBooked, s.unevenness = *booked, rand.Float64()
	}
	if left := max(booked.Sub(now), s.lastSend.Add(least).Sub(now)); left > 0 && least > 0 { // another message may have taken long meanwhile
		return left, nil
	}
	s.lastSend = now
	return 0, nil
}

// nextSlot returns when the next message may go that comes now.
func (s *Session) nextSlot(least time.Duration) time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := s.lastBooked.Add(least + time.Duration(s.unevenness*float64(least)/2))
	if late := s.lastSend.Add(least); late.After(next) { // the last message took long
		return late
	}
	return next
}

// checkPace refuses a message that pace would refuse, before work that would be in vain.
func (s *Session) checkPace(m *account.Message) error {
	least := s.leastPause()
	if left := time.Until(s.nextSlot(least)); least > 0 && left > m.Patience {
		return &account.PacedError{Left: left}
	}
	return nil
}

// leastPause returns the minimum pause between two new messages: the longer one of the account's and the node's
// setting. The actual pause is up to half as long again, at random.
func (s *Session) leastPause() time.Duration {
	return max(s.engine.cfg.SendPace, time.Duration(s.stores.Settings.Settings().SendPace)*time.Millisecond)
}
