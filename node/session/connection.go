package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/lifecycle"
)

// socketPoll is the interval at which disconnect checks whether the socket has closed.
const socketPoll = 5 * time.Millisecond

var errLinkedOnEmulator = errors.New("this account was linked on an emulator, so it never connects to the real WhatsApp; " +
	"start the node with that emulator, or log the account out and link a real phone")

// load reads the account, and creates a client if there is none. If probe is set, it first checks that the store
// accepts writes: WhatsApp would otherwise see a series of failing logins.
func (s *Session) load(probe bool) lifecycle.Event {
	if cause := s.stopCause(); cause != nil {
		return stopped(cause)
	}
	s.recovered = s.stores.Fence.Recovered() // before any query, so that a recovery can't be missed
	if probe {
		if err := s.stores.Fence.CheckWritable(s.conn.Context()); err != nil {
			return s.loadFailed(err)
		}
	}
	var found lifecycle.Found
	if s.client == nil {
		device, err := s.stores.Device.Device(s.conn.Context())
		s.restoreState(device, err)
		if err != nil {
			return s.loadFailed(err)
		}
		if s.stores.Restore.Suspended {
			return suspended(device)
		}
		if device.Platform == conn.EmulatorPlatform && s.engine.cfg.Endpoint == "" {
			return lifecycle.Ended{How: lifecycle.Broken{Code: lifecycle.CodeCorrupt, Err: errLinkedOnEmulator}}
		}

		s.keyed.LoadUnconfirmed()
		s.client, found.Unproven = s.newClient(device), s.stores.Device.NeverLoggedIn()
		if device.ID != nil && found.Unproven && device.PushName == "" { // linked by the previous owner
			s.sender.ExpectName()
			s.limits.ExpectFirstLogin()
		}
		s.history.Load(s.state.peek())
		s.rosters.Reset()
		s.limits.Reset()
		s.conn.SetClient(s.client, device.PushName)
	}
	last := s.stores.Device.LastSnapshot()
	found.Interrupted, found.Unconfirmed = last.Pairing.Method != "", last.Unconfirmed
	if !s.hasOwnProxy() {
		found.Unreachable = unreachable(s.engine.Reachable())
	}
	if id := s.client.Store.ID; id != nil {
		found.Phone = "+" + id.User
	}
	return found
}

// suspended returns the event for a device that must not connect, because the store is suspended.
func suspended(device *wastore.Device) lifecycle.Event {
	var how lifecycle.Suspended
	if device.ID != nil {
		how = lifecycle.Suspended{Phone: "+" + device.ID.User, LID: device.GetLID().User, Name: device.PushName}
	}
	return lifecycle.Ended{How: how}
}

// loadFailed returns the event for a store error, which means that the account can't be read or must not connect.
func (s *Session) loadFailed(err error) lifecycle.Event {
	var quarantined *account.QuarantinedError
	var restricted *account.RestrictedError
	var halted *account.StoppedError
	var how lifecycle.Ending
	switch {
	case s.conn.Context().Err() != nil:
		how = lifecycle.Stopped{Cause: s.conn.Cause()}
	case errors.Is(err, account.ErrDeleted):
		how = lifecycle.Stopped{Cause: err} // the account's data is deleted after the session has ended
	case errors.As(err, &halted):
		how = lifecycle.Halted(*halted)
	case errors.As(err, &quarantined):
		s.engine.metrics.Rests.Inc()
		how = lifecycle.Crashed{QuarantinedError: quarantined}
	case errors.As(err, &restricted):
		how = lifecycle.Known{Restriction: restricted.Restriction, Phone: restricted.Phone}
	case errors.Is(err, account.ErrCorrupt):
		how = lifecycle.Broken{Code: lifecycle.CodeCorrupt, Err: err}
	default:
		how = lifecycle.Lost{Code: storeCode(err), Err: err}
	}
	return lifecycle.Ended{How: how}
}

// dropClient discards the client. The next load creates one from the stored device.
func (s *Session) dropClient() {
	s.client = nil
	s.conn.DropClient()
}

// disconnect waits until whatsmeow has closed its socket. The connection's context must have been canceled. whatsmeow
// doesn't synchronize a close in progress with Disconnect or with the next connection, so Disconnect is only a last
// resort for a blocked reader.
func (s *Session) disconnect() {
	if s.client == nil {
		return
	}
	for deadline := time.Now().Add(s.engine.cfg.Timing.Stop / 2); time.Now().Before(deadline); time.Sleep(socketPoll) {
		if !s.client.IsConnected() && !conn.HasSocket(s.client) {
			return
		}
	}
	s.client.Disconnect()
}

// runConnection opens a connection, handles its events until it ends, and closes it.
func (s *Session) runConnection(deadline time.Duration) lifecycle.Event {
	isUnpaired := s.client.Store.ID == nil
	if cause := s.prepare(isUnpaired); cause != nil {
		return stopped(cause)
	}
	if how := s.endingFor(s.closeReason.Take()); how != nil { // the last stanza of the previous connection was decoded late
		return s.connectionEnded(how)
	}
	connCtx, cancel := s.newConnContext()
	defer cancel(nil)
	how := s.open(connCtx, cancel)
	if how == nil {
		how = s.watchConnection(connCtx, deadline)
	}
	cancel(nil)
	s.disconnect()
	how = s.withCloseReason(how)
	how = s.pairer.withRefusal(how)
	if _, isLost := how.(lifecycle.Lost); isLost && isUnpaired {
		s.dropClient() // the phone may have linked the device, so trust the store and not whatsmeow's memory
	}
	return s.connectionEnded(how)
}

// prepare readies the session for a connection. It returns a non-nil cause if the session must end instead.
func (s *Session) prepare(isUnpaired bool) error {
	if cause := s.stopCause(); cause != nil {
		return cause
	}
	for drained := false; !drained; {
		select {
		case <-s.conn.Events: // left over from the previous connection
		default:
			drained = true
		}
	}
	if !isUnpaired {
		return nil
	}
	// Phones refuse to link outdated versions, and the client gets no error.
	return s.await(s.engine.version.Fresh(), s.engine.versionWait)
}

// connectionEnded returns the event for the end of a connection. If the connection was replaced and the ownership has
// ended, the next owner is running the account, so the session stops. If the gateway that the account was imported from
// or the original of a restored store replaced it, the account is stored as stopped, which also binds later owners.
func (s *Session) connectionEnded(how lifecycle.Ending) lifecycle.Event {
	if _, replaced := how.(lifecycle.Replaced); replaced {
		if err := s.conn.Hold.Check(time.Now()); err != nil {
			return stopped(err)
		}
		isImported := time.Now().Before(s.stores.Device.SharedUntil())
		isNewcomer := s.stores.Restore.IsFresh(time.Now()) && !s.state.isStable() // a running original would have come back sooner
		if isImported || isNewcomer {
			how = lifecycle.Contested{ByOriginal: !isImported}
			if err := s.stores.State.SetDesired(s.conn.Context(), account.Stopped); err != nil {
				s.conn.Log.Warn("saving the stopped state failed; the next owner may start the account", "err", err)
			}
		}
	}
	if s.state.isStable() {
		s.conn.LogLimiter.Reset()
	}
	return lifecycle.Ended{How: s.withLock(how)}
}

// newConnContext returns the context for a connection and a function that cancels it. A store failure also cancels it,
// before whatsmeow responds to WhatsApp. A message that can't be decrypted or stored must stay unacknowledged, so that
// WhatsApp redelivers it after the next login.
func (s *Session) newConnContext() (connCtx context.Context, cancel context.CancelCauseFunc) {
	connCtx, end := context.WithCancelCause(s.conn.Context())
	client, once := s.client, new(sync.Once)
	cancel = func(cause error) {
		once.Do(func() {
			conn.ExpectDisconnect(client)
			end(cause)
		})
	}
	connCtx = s.stores.Fence.OnFailure(connCtx, cancel)
	s.conn.BeginConnection(connCtx)
	return connCtx, cancel
}

// open opens the socket and completes the handshake. It returns nil on success.
func (s *Session) open(connCtx context.Context, cancel context.CancelCauseFunc) lifecycle.Ending {
	err := s.connect(connCtx, cancel)
	if errors.Is(err, errInterrupted) {
		return lifecycle.Ordered{}
	}
	if err != nil && s.conn.Context().Err() != nil {
		return lifecycle.Stopped{Cause: s.conn.Cause()}
	}
	if !s.hasOwnProxy() { // the account's own proxy says nothing about the node
		s.engine.recordReachability(err)
	}
	if err == nil {
		return nil
	}
	if s.hasOwnProxy() {
		return lifecycle.Lost{Code: account.CodeProxy, Err: unreachable(err)}
	}
	return lifecycle.Lost{Code: account.CodeUnreachable, Err: unreachable(err)}
}

// hasOwnProxy reports whether the account has a proxy of its own.
func (s *Session) hasOwnProxy() bool { return s.conn.Settings().Proxy != "" }

// unreachable wraps a connection error. It returns nil if err is nil.
func unreachable(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("connect to WhatsApp: %w", err)
}

// errInterrupted is the cancellation cause when an operator command interrupts a connection attempt.
var errInterrupted = errors.New("connection attempt interrupted by a command")

// connect connects the client. whatsmeow's handshake may wait for 20 s without checking its context. If the session
// ends or an operator command arrives in that time, connect returns early, and canceling the context closes the socket.
func (s *Session) connect(connCtx context.Context, cancel context.CancelCauseFunc) error {
	result := make(chan error, 1)
	client := s.client
	s.conn.Node.Work.Go(func() { result <- client.ConnectContext(connCtx) })
	abort := func() {}
	select {
	case err := <-result:
		return err
	case <-s.state.proceed:
		abort = func() { cancel(errInterrupted) }
	case <-s.conn.Context().Done():
	case <-s.quit:
		abort = func() { s.conn.Cancel(s.conn.Cause()) }
	}
	isBlocked := func() bool {
		select {
		case <-result:
			return false
		case <-time.After(s.engine.cfg.Timing.Stop / 8):
			return true
		}
	}
	wasBlocked := isBlocked() // let a handshake that is almost done finish: whatsmeow doesn't guard it against a closing socket
	abort()
	if wasBlocked && isBlocked() {
		s.client = nil // unusable: whatsmeow holds a lock until the handshake times out
	}
	return context.Cause(connCtx)
}

// withCloseReason replaces a generic lost-connection ending with the reason that WhatsApp gave, if any.
func (s *Session) withCloseReason(how lifecycle.Ending) lifecycle.Ending {
	event := s.closeReason.Take()
	lost, isLost := how.(lifecycle.Lost)
	if !isLost {
		return how
	}
	if event == nil && lost.Code == lifecycle.CodeDisconnected {
		event = s.closeReason.Await()
	}
	if reason := s.endingFor(event); reason != nil {
		return reason
	}
	return how
}

// endingFor returns the ending that the event for a connection's last stanza causes, or nil if event is nil.
func (s *Session) endingFor(event any) lifecycle.Ending {
	if event == nil {
		return nil
	}
	deadline := time.NewTimer(conn.Never) // unused, because no connection is open
	defer deadline.Stop()
	return s.applyEvent(s.translate(event), deadline)
}

// restoreState restores what previous owners stored with the device: the state in the last session.status event and,
// for the state machine, parts of the last snapshot.
func (s *Session) restoreState(device *wastore.Device, err error) {
	if errors.Is(err, account.ErrStoreUnavailable) {
		return
	}
	state := s.stores.Device.LastStatus()
	last := s.stores.Device.LastSnapshot()
	isNewImport := !s.stores.Device.SharedUntil().IsZero() && last.Activity.Since.IsZero() // the device has never logged in here
	if state == "" && err == nil && device.ID != nil && !isNewImport {
		state = account.Ready // the event has been pruned from the log
	}

	if s.state.startPublishing(state) {
		if last.UnlinkedAt.IsZero() && last.Unlinked.Code != "" { // an earlier release stored the snapshot
			last.UnlinkedAt = cmp.Or(last.DisconnectedAt, last.Since)
		}
		s.state.step(lifecycle.Restored{
			OfflineSince: last.LastOnline(), Unlinked: last.Unlinked, LastPhone: last.LastPhone, Fetches: last.Fetches,
			UnlinkedAt: last.UnlinkedAt, RelinkedAt: last.RelinkedAt,
			Activity: last.Activity,
		})
	}
}
