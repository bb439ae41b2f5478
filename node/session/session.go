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
	"session-manager/node/session/internal/appsync"
	"session-manager/node/session/internal/botpause"
	"session-manager/node/session/internal/chatlimit"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/contacts"
	"session-manager/node/session/internal/groups"
	"session-manager/node/session/internal/history"
	"session-manager/node/session/internal/keyed"
	"session-manager/node/session/internal/lifecycle"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/newchat"
	"session-manager/node/session/internal/optout"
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
	newChats   *newchat.Gate
	optOuts    *optout.List
	botPauses  *botpause.List
	recipients *resolve.Recipients
	rosters    *resolve.Rosters
	subjects   *resolve.Subjects
	media      *media.Service
	sender     *send.Sender
	keyed      *keyed.Requests
	contacts   *contacts.Service
	appSync    *appsync.Syncer
	presence   *contacts.Presence
	groups     *groups.Service
	receiver   *receive.Receiver
	calls      *receive.Calls
	history    *history.Importer
	requester  *history.Requester

	quit   chan struct{}   // closed once Stop has let sends in flight finish
	ended  context.Context // canceled once the session has completely ended
	finish context.CancelFunc
	err    error // why the session ended; written before finish

	// Only the run loop uses these fields.
	client      *whatsmeow.Client // other goroutines get it from conn
	closeReason conn.CloseReason  // why WhatsApp closed the client's connection
	recovered   <-chan struct{}   // from FenceStore.Recovered, as of the last load

	mu      sync.Mutex         // guards version
	version webversion.Version // sent in the last login
}

// Start runs a session under hold. The session ends when Stop is called, when the ownership ends, or with
// ErrPairingExpired.
func (e *Engine) Start(hold *ownership.Hold, stores Store) *Session {
	s := e.newSession(hold, stores)
	e.metrics.StateChanged("", s.state.current())
	go s.main()
	return s
}

// newSession creates a session and wires up its parts.
func (e *Engine) newSession(hold *ownership.Hold, stores Store) *Session {
	c := conn.New(e.node, hold, stores.Settings, e.log)
	s := &Session{engine: e, stores: stores, conn: c, quit: make(chan struct{})}
	s.ended, s.finish = context.WithCancel(context.Background())

	s.state = newStateTracker(c, stores.State, stores.Events, e.version, lifecycle.New(time.Now(), e.cfg.MaxReconnections))
	s.operator = &operator{
		conn: c, state: s.state, store: stores.State, fence: stores.Fence, device: stores.Device, stop: s.Stop,
		connectWait: unlinkTimeout, busy: make(chan struct{}, 1), isSuspended: stores.Restore.Suspended,
	}
	s.pairer = &pairer{conn: c, state: s.state}

	timers := resolve.NewTimers(c, stores.Timers)
	s.limits = chatlimit.NewTracker(c, stores.ChatLimits, stores.Events)
	s.recipients = resolve.NewRecipients(c, stores.Forms, e.numbers, s.limits.Pause)
	s.newChats = newchat.NewGate(c, stores.NewChats, s.limits, s.recipients)
	s.optOuts = optout.NewList(c, stores.OptOuts, stores.Events, stores.Restore.At)
	s.botPauses = botpause.NewList(c, stores.BotPauses, stores.Events)
	s.subjects = resolve.NewSubjects(c, stores.Chats)
	s.rosters = resolve.NewRosters(c, timers, s.subjects)
	s.media = media.New(c, stores.Files, e.media)
	s.keyed = keyed.New(c, stores.Requests)
	s.sender = send.New(c, send.Config{
		Store: stores.Sends, Keyed: s.keyed, Ratchets: stores.Ratchets, Messages: stores.Messages, Fence: stores.Fence,
		Recipients: s.recipients, Rosters: s.rosters, Timers: timers, Limits: s.limits, NewChats: s.newChats, OptOuts: s.optOuts,
		Media: s.media, MinPause: e.cfg.SendPace, Storage: stores.Storage, Reads: stores.Chats, Subjects: s.subjects, BotPauses: s.botPauses,
	})
	s.appSync = appsync.New(c, appsync.Config{
		Store: stores.Collections, AddressBook: stores.AddressBook, Events: stores.Events, Report: s.reportChange, Shared: e.appSync,
		SyncDelay: e.syncDelay, KeyWait: e.keyWait,
	})
	s.contacts = contacts.New(c, contacts.Config{
		Purge: stores.Purge, Recipients: s.recipients, Pictures: e.pictures, ReloadSettings: s.ReadSettings,
		DropFile: func(message []byte) { e.media.Drop(hold.Cliente(), message) },
	})
	s.presence = contacts.NewPresence(c, s.recipients)
	s.groups = groups.New(c, groups.Config{
		Keyed: s.keyed, Recipients: s.recipients, Rosters: s.rosters, Timers: timers, Subjects: s.subjects,
		Media: s.media, Contacts: s.contacts, Sender: s.sender, Outbox: stores.Outbox, Lists: e.groupLists,
	})
	s.receiver = receive.New(c, receive.Config{
		Store: stores.Incoming, Reads: stores.Chats, Timers: timers, Subjects: s.subjects, Media: s.media, OptOuts: s.optOuts, Sender: s.sender,
		BotPauses: s.botPauses, Greetings: &e.greetings,
	})
	s.calls = receive.NewCalls(c, stores.Calls, s.sender)
	s.requester = history.NewRequester(c, history.RequesterConfig{
		Log: stores.HistoryLog, Records: stores.Requests, Storage: stores.Storage, Keyed: s.keyed, Recipients: s.recipients, Sender: s.sender,
	})
	s.history = history.NewImporter(c, history.Config{
		Store: gapReporter{stores.History, s.state},
		Chats: stores.Chats, Shared: e.history, Timers: timers, Subjects: s.subjects, Receiver: s.receiver,
		Requester: s.requester, Events: stores.Events, UnlinkedAt: func() time.Time { return s.state.peek().UnlinkedAt },
	})
	return s
}

// Stop starts shutting the session down. Sends in flight may finish within the Timing.Stop budget, and then the socket
// closes. Done is closed when the shutdown is complete.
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
			s.conn.Cancel(cause) // the run loop is blocked while connecting or loading
		}
	}()
}

// Done returns a channel that is closed when the session has ended: its socket is closed, and none of its writes is in
// flight.
func (s *Session) Done() <-chan struct{} { return s.ended.Done() }

// AfterDone calls f on a new goroutine once Done is closed. No goroutine waits until then, because thousands of idle
// sessions would need memory for theirs.
func (s *Session) AfterDone(f func()) { context.AfterFunc(s.ended, f) }

// Err returns why the session ended, or nil until Done is closed.
func (s *Session) Err() error {
	select {
	case <-s.ended.Done():
		return s.err
	default:
		return nil
	}
}

// main runs the session and shuts it down. A panic affects only this account: the state machine decides what happens
// next.
func (s *Session) main() {
	pprof.SetGoroutineLabels(s.conn.Labels)
	defer s.finish()
	var event lifecycle.Event = lifecycle.Begin{}
	for {
		err, panicked := s.runRecovering(event)
		if !panicked {
			s.shutdown(err)
			return
		}
		s.disconnect()
		event = lifecycle.Ended{How: lifecycle.Broken{Code: lifecycle.CodePanic, Err: err}}
	}
}

// runRecovering calls run, and returns a panic as an error.
func (s *Session) runRecovering(event lifecycle.Event) (err error, panicked bool) {
	defer func() {
		if r := recover(); r != nil {
			s.engine.metrics.Panics.Inc()
			s.conn.LogLimiter.Log(s.conn.Log, slog.LevelError, "recovered from a panic in a session",
				fmt.Errorf("%v", r), "stack", string(debug.Stack()))
			err, panicked = fmt.Errorf("panic: %v", r), true
		}
	}()
	return s.run(event), false
}

// shutdown closes everything in the order of rule 6: first sends, then the socket, then writes.
func (s *Session) shutdown(err error) {
	start := time.Now()
	s.conn.Close(err)
	s.saveLastSnapshot()
	s.conn.Hold.End(err) // no write can start after this
	s.state.stopPublishing()
	s.history.Close()
	s.groups.Reset()
	s.stores.Fence.Quiesce()
	if elapsed := time.Since(start); elapsed > s.engine.cfg.Timing.Stop {
		s.engine.metrics.SlowStops.Inc()
		s.conn.Log.Warn("session was slow to stop", "took", elapsed.String())
	}
	last := s.state.peek()
	s.engine.metrics.StateChanged(last.State, "")
	s.state.countOutdated(last, account.Snapshot{})
	s.err = err
}

// saveLastSnapshot tells the next owner since when the account is offline. It gives up quickly, because that owner is waiting.
func (s *Session) saveLastSnapshot() {
	ctx, cancel := context.WithTimeout(s.conn.Hold.Context(), s.engine.cfg.Timing.Stop/4)
	defer cancel()
	s.WaitSaved(ctx)
}

// WaitSaved waits until the current snapshot is stored, so that any node can serve it, or until ctx ends.
func (s *Session) WaitSaved(ctx context.Context) { s.stores.State.FlushSnapshots(ctx) }

// Wake tells the session that a request has arrived for the account. That ends a wait for requests, provided that a
// caller has seen the current state.
func (s *Session) Wake() {
	if s.state.current() != account.Ready { // fast path: most requests find the session READY
		s.state.step(lifecycle.Request{})
	}
}

// SetSubscriptions tells the session which events the account's webhooks subscribe to, because it fetches app state only if something
// needs it. It doesn't block.
func (s *Session) SetSubscriptions(subscribes func(event string) bool) {
	s.appSync.SetSubscriptions(subscribes)
}

// Paired reports whether the account is known to have credentials. It doesn't mark the state as seen by a caller.
func (s *Session) Paired() bool {
	snapshot := s.state.peek()
	if snapshot.Pending {
		return false
	}
	switch snapshot.State {
	case account.Ready, account.Reconnecting, account.DisconnectedRecoverable, account.DisconnectedBanned:
		return true
	case account.NotInitialized, account.Error:
		return snapshot.Phone != "" || snapshot.LastError.Code == lifecycle.CodeCrashed || snapshot.LastError.Code == lifecycle.CodeCorrupt
	}
	return false
}

// IsCatchingUp reports whether the account is still receiving what WhatsApp queued while it was offline.
func (s *Session) IsCatchingUp() bool { return s.conn.Offline.IsCatchingUp() }

// Online reports whether the outbox may send, and if so returns the account's number, such as "+549…". The session must be READY and
// have received the messages that it missed, because one of them may be an opt-out. Online doesn't mark the state as seen by a caller.
func (s *Session) Online() (phone string, ok bool) {
	current := s.conn.Current()
	if current.State != account.Ready || current.Stopping != nil || s.IsCatchingUp() {
		return "", false
	}
	if s.history.DelaysOutbox() {
		return "", false
	}
	return current.Phone, true
}

// Unpaired reports whether the account is known to have no credentials and is waiting to be linked.
func (s *Session) Unpaired() bool {
	snapshot := s.state.peek()
	return snapshot.State == account.QRRequired && !snapshot.Pending
}

// Halted reports whether an operator has stopped the account and no other command is running.
func (s *Session) Halted() bool {
	snapshot := s.state.peek()
	return snapshot.Stopped && !snapshot.Pending && len(s.operator.busy) == 0
}

// Linking reports whether a pairing by typed code or passkey is in progress and has not expired.
func (s *Session) Linking() bool { return time.Now().Before(s.state.peek().Pairing.Expires) }

// Snapshot returns the session's current state, and marks it as seen by a caller.
func (s *Session) Snapshot() account.Snapshot { return s.state.Snapshot() }

// Changed returns a channel that is closed at the next change, or when the session ends. Call it before Snapshot.
func (s *Session) Changed() <-chan struct{} { return s.state.Changed() }
