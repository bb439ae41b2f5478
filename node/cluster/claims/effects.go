package claims

import (
	"context"
	"errors"
	"fmt"
	"time"

	"session-manager/node/ownership"
)

// runEffects starts the machine's effects. Their outcomes come back through complete.
func (k *Keeper) runEffects(en *entry, effects []ownership.Effect) {
	for _, e := range effects {
		switch e := e.(type) {
		case ownership.StartSession:
			k.start(en, e.Token)
		case ownership.StopSession:
			k.stop(en, e.Cause)
		case ownership.Forget:
			k.ended(en, e.Cause)
		default:
			k.work.Go(func() { k.complete(en, k.call(en, e)) })
		}
	}
}

// call makes one call to etcd or the store and returns its outcome.
func (k *Keeper) call(en *entry, e ownership.Effect) ownership.Event {
	switch e := e.(type) {
	case ownership.CreateKey:
		return k.create(en)
	case ownership.ReadKey:
		k.pause(e.Again)
		return k.read(en)
	case ownership.RaiseFence:
		// The lease's deadline bounds the raise better than a timeout. If the raise comes late, the next owner just raises the
		// fence again.
		ctx, cancel := context.WithTimeout(k.ctx, k.timing.TTL+k.timing.RevokedTakeoverDelay())
		defer cancel()
		onWait := func() { // the wait takes seconds and costs little, so the other accounts of that owner must not queue behind it
			k.mu.Lock()
			defer k.mu.Unlock()
			k.makeRoom(en)
		}
		if err := k.fences.Raise(ctx, en.cliente, e.Token, onWait); err != nil {
			cause := k.recordFailure(en, fmt.Errorf("acquire %s: %w", en.cliente, err))
			k.warn(cause, "raising fence failed; releasing account", "cliente", en.cliente, "token", e.Token.String(), "err", err)
			return ownership.RaiseFailed{Cause: cause}
		}
		k.recordAcquired(en.cliente)
		return ownership.Raised{}
	case ownership.DeleteKey:
		k.pause(e.Again)
		ctx, cancel := context.WithTimeout(k.ctx, k.timing.RenewTimeout)
		defer cancel()
		if err := k.authority.DeleteOwner(ctx, en.cliente, e.Revision); err != nil {
			if !e.Again {
				k.log.Warn("deleting ownership key failed; retrying", "cliente", en.cliente, "err", err)
			}
			return ownership.DeleteUnknown{}
		}
		return ownership.Deleted{}
	}
	panic(fmt.Sprintf("claims: effect %T has no call", e))
}

func (k *Keeper) create(en *entry) ownership.Event {
	ctx, cancel := context.WithTimeout(k.ctx, k.timing.RenewTimeout)
	defer cancel()
	revision, err := k.authority.CreateOwner(ctx, en.cliente, en.lease.ID(), k.process)
	switch {
	case err == nil:
		return ownership.Created{Revision: revision}
	case errors.Is(err, ownership.ErrTaken):
		return ownership.Taken{}
	case errors.Is(err, ownership.ErrUnknownOutcome):
		k.mu.Lock()
		en.createErr = err
		k.mu.Unlock()
		return ownership.CreateUnknown{}
	}
	cause := k.recordFailure(en, fmt.Errorf("acquire %s: %w", en.cliente, err))
	k.warn(cause, "creating ownership key failed", "cliente", en.cliente, "err", err)
	return ownership.CreateFailed{Cause: cause}
}

func (k *Keeper) read(en *entry) ownership.Event {
	ctx, cancel := context.WithTimeout(k.ctx, k.timing.RenewTimeout)
	defer cancel()
	revision, mine, err := k.authority.OwnerRevision(ctx, en.cliente, en.lease.ID())
	switch {
	case err != nil:
		return ownership.CreateUnknown{}
	case revision == 0:
		return k.absent(en)
	case mine:
		return ownership.Created{Revision: revision}
	}
	return ownership.Taken{}
}

// absent returns the event for a key that was read back and doesn't exist. If etcd rejected its creation, an immediate
// retry is pointless, and waiting requests get the error.
func (k *Keeper) absent(en *entry) ownership.Event {
	k.mu.Lock()
	createErr := en.createErr
	k.mu.Unlock()
	if FailureSource(createErr) == "" {
		return ownership.Absent{}
	}
	return ownership.CreateFailed{Cause: k.recordFailure(en, fmt.Errorf("acquire %s: %w", en.cliente, createErr))}
}

// warn logs a warning unless the cause is a BackoffError. recordFailure logs those, at a limited rate.
func (k *Keeper) warn(cause error, message string, attributes ...any) {
	var backoff *BackoffError
	if !errors.As(cause, &backoff) {
		k.log.Warn(message, attributes...)
	}
}

// pause delays a retry. It doesn't watch the keeper's context: after shutdown every request fails immediately, and
// retries would spin until the lease is known to be lost.
func (k *Keeper) pause(again bool) {
	if again {
		time.Sleep(k.timing.Retry)
	}
}

// start starts the session of an acquired account. If a StopSession came before the session existed, start stops it.
func (k *Keeper) start(en *entry, token ownership.Token) {
	hold := ownership.NewHold(k.ctx, en.cliente, token, en.lease)
	s := k.startSession(hold)
	k.mu.Lock()
	en.hold = hold
	en.session = s
	en.startedAt = time.Now()
	leaving := en.machine.Phase() != ownership.Running
	close(en.started)
	k.mu.Unlock()
	k.log.Info("account acquired", "cliente", en.cliente, "node", k.process.Node, "token", token.String())
	k.metrics.acquired.Inc()
	k.changed.Broadcast()
	if leaving {
		hold.End(ownership.ErrReleased)
		s.Stop(ownership.ErrReleased)
	}
	k.work.Add(1)
	s.AfterDone(func() {
		defer k.work.Done()
		k.reportStopped(hold)
		hold.End(ownership.ErrReleased)
		k.erase(hold, s.Err())
		k.complete(en, ownership.SessionEnded{Cause: s.Err()})
		k.deleteUnpaired(en, hold, s.Err()) // no request waits for this
	})
}

// reportStopped records in the store that a session has ended because another node is taking over the account. Without
// that record, the new owner waits for the full TakeoverDelay.
func (k *Keeper) reportStopped(hold *ownership.Hold) {
	cause := context.Cause(hold.Context())
	if !errors.Is(cause, ownership.ErrFenced) && !errors.Is(cause, ownership.ErrNotOwner) {
		return
	}
	ctx, cancel := context.WithTimeout(k.ctx, k.timing.RenewTimeout)
	defer cancel()
	if err := k.fences.MarkStopped(ctx, hold.Cliente(), hold.Token()); err != nil {
		k.log.Warn("recording session stop in the database failed", "cliente", hold.Cliente(), "err", err)
	}
}

func (k *Keeper) stop(en *entry, cause error) {
	k.mu.Lock()
	s := en.session
	k.mu.Unlock()
	k.changed.Broadcast()
	if s != nil {
		s.Stop(cause)
	}
}

func (k *Keeper) ended(en *entry, cause error) {
	k.mu.Lock()
	held := en.session != nil
	k.forget(en, cause)
	k.mu.Unlock()
	if held {
		k.log.Info("account released", "cliente", en.cliente, "node", k.process.Node, "cause", cause)
		k.metrics.released.WithLabelValues(causeLabel(cause)).Inc()
	}
}
