package session

import (
	"context"
	"fmt"
	"log/slog"
	"runtime/debug"
	"runtime/pprof"
	"sync"
	"time"

	"go.mau.fi/whatsmeow"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/chatlimit"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/contacts"
	"session-manager/node/session/internal/groups"
	"session-manager/node/session/internal/history"
	"session-manager/node/session/internal/lifecycle"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/receive"
	"session-manager/node/session/internal/resolve"
	"session-manager/node/session/internal/send"
	"session-manager/node/session/webversion"
)

// Session is one running account. It owns the run loop, which connects and reconnects, and passes commands (commands.go) and
// whatsmeow's events (events.go) to its parts.
type Session struct {
	engine *Engine
	stores Store
	conn   *conn.Conn

	state      *stateTracker
	operator   *operator
	pairer     *pairer
	limits     *chatlimit.Tracker
	recipients *resolve.Recipients
	rosters    *resolve.Rosters
	media      *media.Service
	sender     *send.Sender
	contacts   *contacts.Service
	presence   *contacts.Presence
	groups     *groups.Service
	receiver   *receive.Receiver
	calls      *receive.Calls
	history    *history.Importer

	quit   chan struct{}   // closed when Stop has let the sends finish
	ended  context.Context // ends when all of the session has
	finish context.CancelFunc
	err    error // why the session ended; written before finish

	// Only the run loop uses these fields.
	client   *whatsmeow.Client // other goroutines get it from conn
	closing  conn.CloseReason  // why WhatsApp ends the client's connection
	returned <-chan struct{}   // FenceStore.Returned, as of the last read from the store

	mu      sync.Mutex         // guards version
	version webversion.Version // that the last login named
}

// Start runs a session under the ownership until Stop, the ownership's end, or ErrPairingExpired.
func (e *Engine) Start(hold *ownership.Hold, stores Store) *Session {
	s := e.newSession(hold, stores)
	e.metrics.StateChanged("", s.state.current())
	go s.main()
	return s
}

// newSession creates a session and connects its parts.
func (e *Engine) newSession(hold *ownership.Hold, stores Store) *Session {
	c := conn.New(e.node, hold, stores.Settings, e.log)
	s := &Session{engine: e, stores: stores, conn: c, quit: make(chan struct{})}
	s.ended, s.finish = context.WithCancel(context.Background())

	s.state = newStateTracker(c, stores.State, stores.Events, e.version, lifecycle.New(time.Now(), e.cfg.MaxReconnections))
	s.operator = &operator{
		conn: c, state: s.state, store: stores.State, fence: stores.Fence, device: stores.Device, stop: s.Stop,
		connectWait: unlinkTime, busy: make(chan struct{}, 1),
	}
	s.pairer = &pairer{conn: c, state: s.state}

	timers := resolve.NewTimers(c, stores.Timers)
	s.limits = chatlimit.NewTracker(c, stores.ChatLimits, stores.Events)
	s.recipients = resolve.NewRecipients(c, stores.Forms, e.numbers)
	s.rosters = resolve.NewRosters(c, timers)
	s.media = media.New(c, stores.Files, e.media)
	s.sender = send.New(c, send.Config{
		Store: stores.Sends, Ratchets: stores.Ratchets, Messages: stores.Messages, Fence: stores.Fence,
		Recipients: s.recipients, Rosters: s.rosters, Timers: timers, Limits: s.limits, Media: s.media, MinPause: e.cfg.SendPace,
	})
	s.contacts = contacts.New(c, contacts.Config{
		AddressBook: stores.AddressBook, Purge: stores.Purge, Recipients: s.recipients, Pictures: e.pictures,
		SyncDelay: e.contactsPause, DropFile: e.media.Drop, ReloadSettings: s.ReadSettings,
	})
	s.presence = contacts.NewPresence(c, s.recipients)
	s.groups = groups.New(c, groups.Config{
		Store: stores.Groups, Recipients: s.recipients, Rosters: s.rosters, Timers: timers,
		Media: s.media, Contacts: s.contacts, Sender: s.sender, Lists: e.groupLists,
	})
	s.receiver = receive.New(c, stores.Incoming, timers, s.media)
	s.calls = receive.NewCalls(c, stores.Calls, s.sender)
	s.history = history.NewImporter(c, stores.History, e.history, timers, s.receiver)
	return s
}

// Stop begins to end the session. Sends under way may finish within the Stop budget, then the socket closes. Done is
// closed when all has ended.
func (s *Session) Stop(cause error) {
	if !s.conn.BeginStop(cause) {
		return
	}
	s.state.step(lifecycle.Stop{})
	go func() {
		timer := time.NewTimer(s.engine.cfg.Timing.Stop / 2)
		defer timer.Stop()
		select {
		case <-s.conn.Drained():
		case <-timer.C:
		case <-s.conn.Context().Done():
		}
		close(s.quit)
		timer.Reset(s.engine.cfg.Timing.Stop / 4)
		select {
		case <-s.ended.Done():
		case <-timer.C:
			s.conn.Cancel(cause) // it hangs in a call: connecting, or loading
		}
	}()
}

// Done returns a channel that is closed when the session has wholly ended: its socket is closed, and none of its
// writes is under way.
func (s *Session) Done() <-chan struct{} { return s.ended.Done() }

// AfterDone calls f on a new goroutine once Done is closed. No goroutine waits until then, because thousands of idle
// sessions would need memory for theirs.
func (s *Session) AfterDone(f func()) { context.AfterFunc(s.ended, f) }

// Err returns why the session ended, nil before Done is closed.
func (s *Session) Err() error {
	select {
	case <-s.ended.Done():
		return s.err
	default:
		return nil
	}
}

// main runs the session and sees to its end. A panic stays with this cliente: the machine decides what follows.
func (s *Session) main() {
	pprof.SetGoroutineLabels(s.conn.Labels)
	defer s.finish()
	var event lifecycle.Event = lifecycle.Begin{}
	for {
		err, panicked := s.guarded(event)
		if !panicked {
			s.end(err)
			return
		}
		s.disconnect()
		event = lifecycle.Ended{How: lifecycle.Broken{Code: lifecycle.CodePanic, Err: err}}
	}
}

func (s *Session) guarded(event lifecycle.Event) (err error, panicked bool) {
	defer func() {
		if r := recover(); r != nil {
			s.engine.metrics.Panics.Inc()
			s.conn.LogLimiter.Log(s.conn.Log, slog.LevelError, "panic in a session, it is kept within this cliente",
				fmt.Errorf("%v", r), "stack", string(debug.Stack()))
			err, panicked = fmt.Errorf("panic: %v", r), true
		}
	}()
	return s.run(event), false
}

// end closes everything, in the order of rule 6: no sends, no socket, no writes.
func (s *Session) end(err error) {
	begun := time.Now()
	s.conn.Close(err)
	s.conn.Hold.End(err) // no write begins any more
	s.state.stopPublishing()
	s.history.Close()
	s.groups.Reset()
	s.stores.Fence.Quiesce()
	if took := time.Since(begun); took > s.engine.cfg.Timing.Stop {
		s.engine.metrics.SlowStops.Inc()
		s.conn.Log.Warn("session took long to end", "took", took.String())
	}
	last := s.state.peek()
	s.engine.metrics.StateChanged(last.State, "")
	s.state.countOutdated(last, account.Snapshot{})
	s.err = err
}

// Written returns when the store has the present snapshot, so that any node can answer with it, or when ctx has ended.
func (s *Session) Written(ctx context.Context) { s.stores.State.Written(ctx) }

// Wake reports a request for the account. It ends a rest if a caller has seen the present state.
func (s *Session) Wake() {
	if s.state.current() != account.Ready { // the fast path: most requests find a session that is READY
		s.state.step(lifecycle.Request{})
	}
}

// Paired reports whether the account has credentials, as far as is known. The state doesn't count as seen by a caller.
func (s *Session) Paired() bool {
	now := s.state.peek()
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
	now := s.state.peek()
	return now.State == account.QRRequired && !now.Pending
}

// Halted reports whether the account was stopped by an order, and no other order is being carried out.
func (s *Session) Halted() bool {
	now := s.state.peek()
	return now.Stopped && !now.Pending && len(s.operator.busy) == 0
}

// Linking reports whether the user is linking the device by a typed code or a passkey, and has time left.
func (s *Session) Linking() bool { return time.Now().Before(s.state.peek().Pairing.Expires) }

// Snapshot returns the session's current state for a caller, who counts as having seen it.
func (s *Session) Snapshot() account.Snapshot { return s.state.Snapshot() }

// Changed returns a channel that is closed at the next change, or when the session ends. Call it before Snapshot.
func (s *Session) Changed() <-chan struct{} { return s.state.Changed() }
