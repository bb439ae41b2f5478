package session

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/lifecycle"
)

// What an operator orders is stored before it is carried out, so that the account's next owner heeds it too.

// operator runs the commands that start, stop, unlink and delete an account, one at a time.
type operator struct {
	conn   *conn.Conn
	state  *stateTracker
	store  StateStore
	fence  FenceStore
	device DeviceStore
	stop   func(cause error) // Session.Stop
	busy   chan struct{}     // capacity 1: held by the command that is running

	connectWait time.Duration // how long logOut waits for a connection: unlinkTime, unless a test changes it
}

// order waits until no other order is being carried out. The caller calls done. It fails with account.ErrBusy where one still is, and
// with account.ErrDeleted or ownership.ErrReleased where the session is ending.
func (o *operator) order(ctx context.Context) (done func(), err error) {
	select {
	case o.busy <- struct{}{}:
	case <-ctx.Done():
		return nil, account.ErrBusy
	}
	done = func() { <-o.busy }
	stopping := o.conn.Current().Stopping
	switch {
	case stopping == nil:
		return done, nil
	case errors.Is(stopping, account.ErrDeleted):
		err = account.ErrDeleted
	default:
		err = fmt.Errorf("%w: %w", ownership.ErrReleased, stopping) // its next owner is to be asked
	}
	done()
	return nil, err
}

// orderKnown is order for what depends on whether the account is linked, which is not known while the order before is being carried out.
func (o *operator) orderKnown(ctx context.Context) (done func(), err error) {
	if done, err = o.order(ctx); err != nil {
		return nil, err
	}
	for {
		changed := o.state.Changed()
		if now := o.state.peek(); !now.Pending || now.Ending {
			return done, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			done()
			return nil, account.ErrBusy
		}
	}
}

// Restart orders another attempt at once: it ends a pause, a rest in ERROR or after a crash, and a ban's, after
// which the cliente is paired again. A session that is READY logs in again, unless it has just done so; one that
// connects, or shows a QR code, is left to it. account.ErrStoreUnavailable means that nothing was ordered.
func (o *operator) Restart(ctx context.Context) error {
	done, err := o.order(ctx)
	if err != nil {
		return err
	}
	defer done()
	now := o.state.peek()
	if err := o.store.Desire(ctx, account.Running); err != nil {
		return err
	}
	if now.Restriction.Code != 0 || now.Stopped { // a stopped session does not show its restriction
		if err := o.store.Lift(o.conn.Context()); err != nil {
			return err
		}
	}
	if now.LastError.Code == lifecycle.CodeCrashed || now.Stopped {
		if err := o.store.EndRest(o.conn.Context()); err != nil {
			return err
		}
	}
	o.state.step(lifecycle.Restart{Anew: o.conn.ProxyChanged()})
	return nil
}

// Start takes a Halt back. A session that is not stopped is left as it is, and so is a ban, or a rest after a crash.
func (o *operator) Start(ctx context.Context) error {
	done, err := o.order(ctx)
	if err != nil {
		return err
	}
	defer done()
	wasStopped := o.state.peek().Stopped
	if err := o.store.Desire(ctx, account.Running); err != nil { // a Halt may have been stored without an answer
		return err
	}
	if wasStopped {
		o.state.step(lifecycle.Restart{})
	}
	return nil
}

// Halt stops the account: its connection ends, and nothing but an order begins another one.
func (o *operator) Halt(ctx context.Context) error {
	done, err := o.order(ctx)
	if err != nil {
		return err
	}
	defer done()
	if err := o.store.Desire(ctx, account.Stopped); err != nil { // though it is stopped: a Start may have been stored without an answer
		return err
	}
	o.state.step(lifecycle.Halt{})
	return nil
}

// unlinkTime is how long a connection may take that is only to unlink the account, and then WhatsApp to confirm that.
const unlinkTime = 5 * time.Second

// Logout unlinks the account and deletes its credentials, which a session that cannot connect does too. confirmed is false
// where WhatsApp may still have it linked. An account that is not paired is logged out already. One that is stopped connects once more,
// and is stopped again.
func (o *operator) Logout(ctx context.Context) (confirmed bool, err error) {
	done, err := o.orderKnown(ctx)
	if err != nil {
		return false, err
	}
	defer done()
	if !o.isLinked() {
		if o.state.peek().Pairing.Method != "" { // the phone could still take the code
			o.state.step(lifecycle.Restart{})
		}
		return !o.state.peek().Unconfirmed, nil
	}
	if o.state.peek().LastError.Code == lifecycle.CodeCrashed { // who pairs it again need not wait
		if err := o.store.EndRest(ctx); err != nil {
			return false, err
		}
	}
	wasStopped := o.state.peek().Stopped
	confirmed = o.logOut(ctx) == nil
	if o.state.current() == account.DisconnectedLogout { // WhatsApp has said so at the login
		confirmed = true
	}
	if wasStopped {
		o.state.step(lifecycle.Halt{})
	}
	if o.state.peek().Restriction.Code != 0 { // one that was stopped has not said so before
		return true, nil
	}
	o.state.step(lifecycle.Unlink{Confirmed: confirmed})
	ctx, cancel := context.WithTimeout(ctx, 2*unlinkTime) // other orders wait; a socket that hangs takes 5 s to close
	defer cancel()
	for {
		changed := o.state.Changed()
		now := o.state.peek()
		switch {
		case now.Ending:
			return confirmed, o.conn.Cause()
		case !now.Pending && !o.isLinked():
			return confirmed, nil
		case !now.Pending && (lifecycle.WaitsForStore(now.LastError.Code) || now.Stopped): // a stopped one says no error
			return confirmed, account.ErrStoreUnavailable
		}
		select {
		case <-changed:
		case <-ctx.Done(): // it goes on
			return confirmed, context.DeadlineExceeded
		}
	}
}

// isLinked says whether there are credentials, so that WhatsApp may have the account linked to this device. It has not once it has banned
// the account for good.
func (o *operator) isLinked() bool {
	now, paired := o.state.peekPaired()
	return paired && !now.Pending && now.Restriction.Code == 0
}

// logOut has WhatsApp unlink the account, and waits a moment for a connection first. One that is stopped connects for that alone, and
// the caller halts it again: what is stored stays, so that it is stopped for its next owner too, whatever happens here.
func (o *operator) logOut(ctx context.Context) error {
	if o.state.peek().Stopped {
		o.device.Leave(true)
		defer o.device.Leave(false)
		o.state.step(lifecycle.Restart{})
	}
	timer := time.NewTimer(o.connectWait)
	defer timer.Stop()
	for {
		changed := o.state.Changed()
		if now := o.state.peek(); now.Ending || !now.Pending && !now.State.Passing() {
			return o.unlink(ctx)
		}
		select {
		case <-changed:
		case <-timer.C:
			return o.unlink(ctx)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// unlink has WhatsApp remove this device from those of the account, as its owner can do on the phone. whatsmeow's own Logout closes
// the connection too, which only run may do.
func (o *operator) unlink(ctx context.Context) error {
	now := o.conn.Current()
	client, ready := now.Client, now.State == account.Ready
	if client == nil || !ready || client.Store.ID == nil {
		return account.ErrNotReady
	}
	ctx, cancel := context.WithTimeout(ctx, unlinkTime)
	defer cancel()
	return o.conn.SafeCall(func() error {
		_, err := conn.SendIQ(ctx, client, conn.IQ{
			Namespace: "md", Type: "set", To: types.ServerJID,
			Content: []waBinary.Node{{Tag: "remove-companion-device", Attrs: waBinary.Attrs{
				"jid": client.Store.GetJID(), "reason": "user_initiated",
			}}},
		})
		cut, ok := errors.AsType[*whatsmeow.DisconnectedError](err)
		if ok && cut.Node != nil && cut.Node.AttrGetter().String("code") == loggedOut {
			return nil // WhatsApp has ended the connection for just that
		}
		return err
	})
}

// loggedOut is the code with which WhatsApp ends the stream of a device that was unlinked.
const loggedOut = "401"

// Delete logs the account out, where that can be, and ends the session. What is stored is deleted once it has ended, by whoever
// owns the cliente then. confirmed is false where WhatsApp may still have the account linked. ErrStoreUnavailable means that nothing was
// done; context.DeadlineExceeded, that it is to be ordered once more.
func (o *operator) Delete(ctx context.Context) (confirmed bool, err error) {
	done, err := o.orderKnown(ctx)
	if err != nil {
		return false, err
	}
	defer done()
	if err := o.fence.Answers(ctx); err != nil {
		return false, err
	}
	confirmed = !o.state.peek().Unconfirmed
	wasStopped := o.state.peek().Stopped
	if o.isLinked() { // first: whoever finds the account deleted has no credentials to unlink it
		err := o.logOut(ctx)
		if confirmed = err == nil || o.state.current() == account.DisconnectedLogout; !confirmed {
			o.conn.Log.Warn("an account is deleted, and WhatsApp may still have it linked: unlink it on its phone", "err", err)
		}
	}
	for {
		err := o.store.Desire(ctx, account.Deleted)
		if err == nil {
			// A write that is cut off by the session's end may come after the deletion.
			told := make(chan struct{})
			go func() { defer close(told); o.state.stopPublishing() }() // it ends with the session at the latest
			select {
			case <-told:
			case <-ctx.Done():
			}
			o.stop(account.ErrDeleted)
			return confirmed, nil
		}
		if errors.Is(err, account.ErrStoreUnavailable) { // it may have been stored, and the account cannot go on as it was
			select {
			case <-time.After(deleteAgain):
				continue
			case <-ctx.Done():
				err = errors.Join(ctx.Err(), err)
			}
		}
		if wasStopped {
			o.state.step(lifecycle.Halt{})
		}
		return false, err
	}
}

// deleteAgain is between two attempts at storing that an account is deleted.
const deleteAgain = 250 * time.Millisecond

// retryWithNewProxy reconnects immediately if the account's proxy has failed and the setting has changed since.
func (o *operator) retryWithNewProxy() {
	select {
	case o.busy <- struct{}{}:
		defer func() { <-o.busy }()
	default:
		return // the command that is running takes care of it
	}
	if now := o.state.peek(); now.LastError.Code == account.CodeProxy && !now.Stopped && o.conn.ProxyChanged() {
		o.state.step(lifecycle.Restart{Anew: true})
	}
}
