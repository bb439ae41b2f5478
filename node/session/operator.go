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

// operator runs the commands that start, stop, unlink and delete an account, one at a time. It stores a command before
// applying it, so that the account's next owner honors it too.
type operator struct {
	conn   *conn.Conn
	state  *stateTracker
	store  StateStore
	fence  FenceStore
	device DeviceStore
	stop   func(cause error) // Session.Stop
	busy   chan struct{}     // capacity 1: held by the command that is running

	isSuspended bool          // see ownership.Restore
	connectWait time.Duration // how long connectAndUnlink waits for a connection: unlinkTimeout, unless a test changes it
}

// lock waits until no other command is running. The caller must call unlock. It returns account.ErrBusy if ctx ends
// first, and account.ErrDeleted or ownership.ErrReleased if the session is ending.
func (o *operator) lock(ctx context.Context) (unlock func(), err error) {
	select {
	case o.busy <- struct{}{}:
	case <-ctx.Done():
		return nil, account.ErrBusy
	}
	unlock = func() { <-o.busy }
	stopping := o.conn.Current().Stopping
	switch {
	case stopping == nil:
		return unlock, nil
	case errors.Is(stopping, account.ErrDeleted):
		err = account.ErrDeleted
	default:
		err = fmt.Errorf("%w: %w", ownership.ErrReleased, stopping) // the caller should retry with the next owner
	}
	unlock()
	return nil, err
}

// lockSettled is like lock, but also waits until the previous command has taken effect. Until then, it is unknown
// whether the account is linked.
func (o *operator) lockSettled(ctx context.Context) (unlock func(), err error) {
	if unlock, err = o.lock(ctx); err != nil {
		return nil, err
	}
	for {
		changed := o.state.Changed()
		if snapshot := o.state.peek(); !snapshot.Pending || snapshot.Ending {
			return unlock, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			unlock()
			return nil, account.ErrBusy
		}
	}
}

// Restart triggers a connection attempt immediately. It ends a backoff, a wait in ERROR or a quarantine. It also lifts
// a ban, after which the account must be paired again. A READY session logs in again, unless it has just done so. A
// session that is connecting or showing a QR code is unaffected. account.ErrStoreUnavailable means that the command was
// not applied.
func (o *operator) Restart(ctx context.Context) error {
	if o.isSuspended {
		return account.ErrSuspended
	}

	unlock, err := o.lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	snapshot := o.state.peek()
	if err := o.store.SetDesired(ctx, account.Running); err != nil {
		return err
	}
	if snapshot.Restriction.Code != 0 || snapshot.Stopped { // a stopped session doesn't report its restriction
		if err := o.store.LiftRestriction(o.conn.Context()); err != nil {
			return err
		}
	}
	if snapshot.LastError.Code == lifecycle.CodeCrashed || snapshot.Stopped {
		if err := o.store.EndQuarantine(o.conn.Context()); err != nil {
			return err
		}
	}
	o.state.step(lifecycle.Restart{SettingsChanged: o.conn.ProxyChanged()})
	return nil
}

// Start undoes Halt. It has no effect on a session that isn't stopped, and it ends neither a ban nor a quarantine.
func (o *operator) Start(ctx context.Context) error {
	unlock, err := o.lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	wasStopped := o.state.peek().Stopped
	if err := o.store.SetDesired(ctx, account.Running); err != nil { // a Halt may have been stored although it returned an error
		return err
	}
	if wasStopped {
		o.state.step(lifecycle.Restart{})
	}
	return nil
}

// Halt stops the account. Its connection closes, and only an operator command opens another one.
func (o *operator) Halt(ctx context.Context) error {
	unlock, err := o.lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	// Store it even if the account is already stopped: a Start may have been stored although it returned an error.
	if err := o.store.SetDesired(ctx, account.Stopped); err != nil {
		return err
	}
	o.state.step(lifecycle.Halt{})
	return nil
}

// unlinkTimeout limits both the wait for a connection that is needed only to unlink the account, and the wait for
// WhatsApp's confirmation.
const unlinkTimeout = 5 * time.Second

// Logout unlinks the account and deletes its credentials, even if the session can't connect. confirmed is false if
// WhatsApp may still consider the device linked. An unpaired account counts as logged out. A stopped account connects
// once more and is then stopped again.
func (o *operator) Logout(ctx context.Context) (confirmed bool, err error) {
	if o.isSuspended {
		return false, account.ErrSuspended
	}

	unlock, err := o.lockSettled(ctx)
	if err != nil {
		return false, err
	}
	defer unlock()
	if !o.isLinked() {
		if o.state.peek().Pairing.Method != "" { // the phone could still accept the code
			o.state.step(lifecycle.Restart{})
		}
		return !o.state.peek().Unconfirmed, nil
	}
	if o.state.peek().LastError.Code == lifecycle.CodeCrashed { // end the quarantine, so that a new pairing isn't delayed
		if err := o.store.EndQuarantine(ctx); err != nil {
			return false, err
		}
	}
	wasStopped := o.state.peek().Stopped
	confirmed = o.connectAndUnlink(ctx) == nil
	if o.state.current() == account.DisconnectedLogout { // WhatsApp reported the logout during the login
		confirmed = true
	}
	if wasStopped {
		o.state.step(lifecycle.Halt{})
	}
	if o.state.peek().Restriction.Code != 0 { // a stopped session didn't report its restriction earlier
		return true, nil
	}
	o.state.step(lifecycle.Unlink{Confirmed: confirmed})
	ctx, cancel := context.WithTimeout(ctx, 2*unlinkTimeout) // other commands are waiting; closing a blocked socket takes 5 s
	defer cancel()
	for {
		changed := o.state.Changed()
		snapshot := o.state.peek()
		switch {
		case snapshot.Ending:
			return confirmed, o.conn.Cause()
		case !snapshot.Pending && !o.isLinked():
			return confirmed, nil
		case !snapshot.Pending && (lifecycle.WaitsForStore(snapshot.LastError.Code) || snapshot.Stopped): // a stopped session reports no error
			return confirmed, account.ErrStoreUnavailable
		}
		select {
		case <-changed:
		case <-ctx.Done(): // the logout continues in the background
			return confirmed, context.DeadlineExceeded
		}
	}
}

// isLinked reports whether the account has credentials that WhatsApp may still consider linked. A permanent ban unlinks
// the device.
func (o *operator) isLinked() bool {
	snapshot, paired := o.state.peekPaired()
	return paired && !snapshot.Pending && snapshot.Restriction.Code == 0
}

// connectAndUnlink waits briefly for a connection, and asks WhatsApp to unlink the device. A stopped account connects
// only for this, and the caller must halt it again. Its stored state doesn't change, so it stays stopped for the next
// owner whatever happens here.
func (o *operator) connectAndUnlink(ctx context.Context) error {
	if o.state.peek().Stopped {
		o.device.SetLoggingOut(true)
		defer o.device.SetLoggingOut(false)
		o.state.step(lifecycle.Restart{})
	}
	timer := time.NewTimer(o.connectWait)
	defer timer.Stop()
	for {
		changed := o.state.Changed()
		if snapshot := o.state.peek(); snapshot.Ending || !snapshot.Pending && !snapshot.State.IsTransitional() {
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

// unlink asks WhatsApp to remove this device from the account, as the user can on the phone. whatsmeow's Logout would
// also close the connection, which only the run loop may do.
func (o *operator) unlink(ctx context.Context) error {
	current := o.conn.Current()
	client, ready := current.Client, current.State == account.Ready
	if client == nil || !ready || client.Store.ID == nil {
		return account.ErrNotReady
	}
	ctx, cancel := context.WithTimeout(ctx, unlinkTimeout)
	defer cancel()
	return o.conn.SafeCall(func() error {
		_, err := conn.SendIQ(ctx, client, conn.IQ{
			Namespace: "md", Type: "set", To: types.ServerJID,
			Content: []waBinary.Node{{Tag: "remove-companion-device", Attrs: waBinary.Attrs{
				"jid": client.Store.GetJID(), "reason": "user_initiated",
			}}},
		})
		closed, ok := errors.AsType[*whatsmeow.DisconnectedError](err)
		if ok && closed.Node != nil && closed.Node.AttrGetter().String("code") == codeLoggedOut {
			return nil // WhatsApp closed the connection because the device was unlinked
		}
		return err
	})
}

// codeLoggedOut is the stream error code that WhatsApp sends to an unlinked device.
const codeLoggedOut = "401"

// Delete logs the account out if possible, and ends the session. Whichever node owns the account afterwards deletes its
// data. confirmed is false if WhatsApp may still consider the device linked. ErrStoreUnavailable means that nothing was
// done, and context.DeadlineExceeded means that the caller must repeat the command.
func (o *operator) Delete(ctx context.Context, flush func(context.Context)) (confirmed bool, err error) {
	unlock, err := o.lockSettled(ctx)
	if err != nil {
		return false, err
	}
	defer unlock()
	if err := o.fence.CheckWritable(ctx); err != nil {
		return false, err
	}
	confirmed = !o.state.peek().Unconfirmed
	wasStopped := o.state.peek().Stopped
	if o.isLinked() { // unlink first: a node that finds the account deleted has no credentials to do it
		err := o.connectAndUnlink(ctx)
		if confirmed = err == nil || o.state.current() == account.DisconnectedLogout; !confirmed {
			o.conn.Log.Warn("deleted account may still be linked; unlink it on the phone", "err", err)
		}
	}
	for {
		err := o.store.SetDesired(ctx, account.Deleted)
		if err == nil {
			o.endDeleted(ctx, flush)
			return confirmed, nil
		}
		if errors.Is(err, account.ErrStoreUnavailable) { // the write may have succeeded, so the account can't simply keep running
			select {
			case <-time.After(deleteRetryInterval):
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

// endDeleted ends the session of an account that is marked as deleted, once its receivers have had time to learn of that.
func (o *operator) endDeleted(ctx context.Context, flush func(context.Context)) {
	defer o.stop(account.ErrDeleted)

	// Finish publishing first: a write that the session's end cancels could still commit after the deletion.
	published := make(chan struct{})
	go func() { // returns at the latest when the session ends
		defer close(published)
		o.state.stopPublishing()
		o.state.step(lifecycle.Halt{}) // an attempt to reconnect would find the account deleted, and end the deliveries early
		o.state.publishDeletion()
	}()

	select {
	case <-published:
		if flush != nil {
			flush(ctx)
		}
	case <-ctx.Done():
	}
}

// deleteRetryInterval is the delay between attempts to mark an account as deleted.
const deleteRetryInterval = 250 * time.Millisecond

// retryWithNewProxy reconnects immediately if the account's proxy has failed and the setting has changed since.
func (o *operator) retryWithNewProxy() {
	select {
	case o.busy <- struct{}{}:
		defer func() { <-o.busy }()
	default:
		return // the running command handles the change
	}
	if snapshot := o.state.peek(); snapshot.LastError.Code == account.CodeProxy && !snapshot.Stopped && o.conn.ProxyChanged() {
		o.state.step(lifecycle.Restart{SettingsChanged: true})
	}
}

// restartPairing replaces the connection of an account that waits to be linked, because WhatsApp gets the device's properties in the
// handshake. It doesn't interrupt a passkey step, which follows the scan.
func (o *operator) restartPairing(ctx context.Context) error {
	unlock, err := o.lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()

	snapshot, paired := o.state.peekPaired()
	isWaiting := snapshot.State == account.Initializing || snapshot.State == account.QRRequired
	if isWaiting && !paired && !snapshot.Stopped && snapshot.Pairing.Method != account.ByPasskey {
		o.state.step(lifecycle.Restart{SettingsChanged: true})
	}
	return nil
}
