package session

import (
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

// load reads the account, and creates a client if there is none. If probe is set, it first checks that the store
// accepts writes: WhatsApp would otherwise see a series of failing logins.
func (s *Session) load(probe bool) lifecycle.Event {
	if cause := s.mustEnd(); cause != nil {
		return stopped(cause)
	}
	s.returned = s.stores.Fence.Returned() // before any query, so as not to miss the store's return
	if probe {
		if err := s.stores.Fence.Answers(s.conn.Context()); err != nil {
			return s.loadFailed(err)
		}
	}
	var found lifecycle.Found
	if s.client == nil {
		device, err := s.stores.Device.Device(s.conn.Context())
		s.recall(device, err)
		if err != nil {
			return s.loadFailed(err)
		}
		s.sender.LoadUnconfirmed()
		s.client, found.Unproven = s.newClient(device), s.stores.Device.Unproven()
		if device.ID != nil && found.Unproven && device.PushName == "" { // linked by the previous owner
			s.sender.ExpectName()
		}
		s.history.Load()
		s.rosters.Reset()
		s.conn.SetClient(s.client, device.PushName)
	}
	last := s.stores.Device.Last()
	found.Interrupted, found.Unconfirmed = last.Pairing.Method != "", last.Unconfirmed
	if !s.hasOwnProxy() {
		found.Unreachable = unreachable(s.engine.Reachable())
	}
	if id := s.client.Store.ID; id != nil {
		found.Phone = "+" + id.User
	}
	return found
}

// loadFailed translates an error of the store. The account can't be read, or must not connect.
func (s *Session) loadFailed(err error) lifecycle.Event {
	var rest *account.RestError
	var stored *account.RestrictedError
	var halted *account.StoppedError
	var how lifecycle.Ending
	switch {
	case s.conn.Context().Err() != nil:
		how = lifecycle.Stopped{Cause: s.conn.Cause()}
	case errors.Is(err, account.ErrDeleted):
		how = lifecycle.Stopped{Cause: err} // the rest of the account is deleted after that
	case errors.As(err, &halted):
		how = lifecycle.Halted(*halted)
	case errors.As(err, &rest):
		s.engine.metrics.Rests.Inc()
		how = lifecycle.Crashed{RestError: rest}
	case errors.As(err, &stored):
		how = lifecycle.Known{Restriction: stored.Restriction, Phone: stored.Phone}
	case errors.Is(err, account.ErrCorrupt):
		how = lifecycle.Broken{Code: lifecycle.CodeCorrupt, Err: err}
	default:
		how = lifecycle.Lost{Code: storeCode(err), Err: err}
	}
	return lifecycle.Ended{How: how}
}

// drop discards the client. The next load creates one from what the store has then.
func (s *Session) drop() {
	s.client = nil
	s.conn.DropClient()
}

// disconnect waits until whatsmeow has closed its socket. The context of the connection has ended before. whatsmeow
// does not guard a close in progress against Disconnect or the next connection, so Disconnect is only a last resort for
// a reader that hangs.
func (s *Session) disconnect() {
	if s.client == nil {
		return
	}
	for limit := time.Now().Add(s.engine.cfg.Timing.Stop / 2); time.Now().Before(limit); time.Sleep(socketPoll) {
		if !s.client.IsConnected() && !conn.HasSocket(s.client) {
			return
		}
	}
	s.client.Disconnect()
}

// connection opens a connection, follows it to its end, and closes it.
func (s *Session) connection(deadline time.Duration) lifecycle.Event {
	isFresh := s.client.Store.ID == nil
	if cause := s.prepare(isFresh); cause != nil {
		return stopped(cause)
	}
	if how := s.endingOf(s.closing.Take()); how != nil { // the last stanza of the previous connection was decoded late
		return s.closed(how)
	}
	link, cut := s.newLink()
	defer cut(nil)
	how := s.open(link, cut)
	if how == nil {
		how = s.follow(link, deadline)
	}
	cut(nil)
	s.disconnect()
	how = s.withReason(how)
	if _, isLost := how.(lifecycle.Lost); isLost && isFresh {
		s.drop() // the phone may have linked the device, so trust the store and not whatsmeow's memory
	}
	return s.closed(how)
}

// prepare makes the session ready for a connection. It returns why the session must end instead, or nil.
func (s *Session) prepare(isFresh bool) error {
	if cause := s.mustEnd(); cause != nil {
		return cause
	}
	for drained := false; !drained; {
		select {
		case <-s.conn.Events: // left over from the previous connection
		default:
			drained = true
		}
	}
	if !isFresh {
		return nil
	}
	return s.await(s.engine.version.Fresh(), s.engine.versionWait) // phones refuse to link old versions, and the client gets no error
}

// closed returns the event for the end of a connection. If the connection was replaced and the ownership has ended, the
// next owner runs the account, and the session stops. If it was replaced by the gateway that the account came from, the
// account is stopped for the next owners, too.
func (s *Session) closed(how lifecycle.Ending) lifecycle.Event {
	if _, replaced := how.(lifecycle.Replaced); replaced {
		if err := s.conn.Hold.Check(time.Now()); err != nil {
			return stopped(err)
		}
		if time.Now().Before(s.stores.Device.SharedUntil()) {
			how = lifecycle.Contested{}
			if err := s.stores.State.Desire(s.conn.Context(), account.Stopped); err != nil {
				s.conn.Log.Warn("an account is stopped, and its next owner may start it", "err", err)
			}
		}
	}
	if s.state.steady() {
		s.conn.LogLimiter.Forget()
	}
	return lifecycle.Ended{How: how}
}

// newLink returns the context of a connection, and a function that ends it. A store failure ends it too, before
// whatsmeow answers WhatsApp: a message that can't be decrypted or stored now must stay unacknowledged, so that
// WhatsApp delivers it again after the next login.
func (s *Session) newLink() (link context.Context, cut context.CancelCauseFunc) {
	link, end := context.WithCancelCause(s.conn.Context())
	client, once := s.client, new(sync.Once)
	cut = func(cause error) {
		once.Do(func() {
			conn.ExpectDisconnect(client)
			end(cause)
		})
	}
	link = s.stores.Fence.OnFailure(link, cut)
	s.conn.BeginConnection(link)
	return link, cut
}

// open opens the socket and completes the handshake. It returns nil, or how that failed.
func (s *Session) open(link context.Context, cut context.CancelCauseFunc) lifecycle.Ending {
	err := s.connect(link, cut)
	if errors.Is(err, errOrdered) {
		return lifecycle.Ordered{}
	}
	if err != nil && s.conn.Context().Err() != nil {
		return lifecycle.Stopped{Cause: s.conn.Cause()}
	}
	if !s.hasOwnProxy() { // the account's own proxy says nothing about the node
		s.engine.reached(err)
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

// unreachable adds context to an error of connecting. It returns nil for nil.
func unreachable(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("connect to WhatsApp: %w", err)
}

// errOrdered is the cause when an order interrupts an attempt to connect.
var errOrdered = errors.New("another attempt was ordered")

// connect connects the client. whatsmeow's handshake may wait for 20 s without checking its context. If the session
// ends or an order comes meanwhile, connect returns early, and the context closes the socket.
func (s *Session) connect(link context.Context, cut context.CancelCauseFunc) error {
	result := make(chan error, 1)
	client := s.client
	s.conn.Node.Work.Go(func() { result <- client.ConnectContext(link) })
	end := func() {}
	select {
	case err := <-result:
		return err
	case <-s.state.proceed:
		end = func() { cut(errOrdered) }
	case <-s.conn.Context().Done():
	case <-s.quit:
		end = func() { s.conn.Cancel(s.conn.Cause()) }
	}
	hangs := func() bool {
		select {
		case <-result:
			return false
		case <-time.After(s.engine.cfg.Timing.Stop / 8):
			return true
		}
	}
	hung := hangs() // let a handshake that is almost done finish: whatsmeow doesn't guard it against a closing socket
	end()
	if hung && hangs() {
		s.client = nil // unusable: whatsmeow holds a lock until the handshake times out
	}
	return context.Cause(link)
}

// withReason returns how a closed connection has ended. It replaces an ending that merely says that the connection was lost by the
// reason that WhatsApp gave, if any.
func (s *Session) withReason(how lifecycle.Ending) lifecycle.Ending {
	event := s.closing.Take()
	lost, isLost := how.(lifecycle.Lost)
	if !isLost {
		return how
	}
	if event == nil && lost.Code == lifecycle.CodeDisconnected {
		event = s.closing.Await()
	}
	if reason := s.endingOf(event); reason != nil {
		return reason
	}
	return how
}

// endingOf returns the ending that the event for a last stanza causes, or nil if event is nil.
func (s *Session) endingOf(event any) lifecycle.Ending {
	if event == nil {
		return nil
	}
	deadline := time.NewTimer(conn.Never) // unused, because no connection is open
	defer deadline.Stop()
	return s.pass(s.translate(event), deadline)
}

// recall takes over the state in the last session.status of any owner, as read with the device.
func (s *Session) recall(device *wastore.Device, err error) {
	if errors.Is(err, account.ErrStoreUnavailable) {
		return
	}
	state := s.stores.Device.LastStatus()
	if state == "" && err == nil && device.ID != nil {
		state = account.Ready // the log no longer has the event
	}
	if s.state.startPublishing(state) {
		last := s.stores.Device.Last()
		s.state.step(lifecycle.Recalled{
			OfflineSince: last.LastOnline(), Unlinked: last.Unlinked, LastPhone: last.LastPhone, Fetches: last.Fetches,
		})
	}
}
