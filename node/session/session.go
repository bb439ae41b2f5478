package session

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"runtime/debug"
	"runtime/pprof"
	"sync"
	"sync/atomic"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
	"golang.org/x/sync/singleflight"

	"session-manager/node/account"
	"session-manager/node/lib/lograte"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/groupchat"
	"session-manager/node/session/internal/lifecycle"
	"session-manager/node/session/internal/lookup"
	"session-manager/node/session/webversion"
)

// Session is one running account.
type Session struct {
	engine *Engine
	hold   *ownership.Hold
	stores Store
	http   *http.Client // the account's way to WhatsApp
	log    *slog.Logger

	labels   context.Context // of goroutines that run on the cliente's behalf
	ctx      context.Context // of the connection and all writes; a child of the hold's
	cancel   context.CancelCauseFunc
	events   chan any        // from whatsmeow's goroutines to run
	proceed  chan struct{}   // capacity 1: the machine ends what run waits for
	sending  chan struct{}   // capacity 1: held by the send that is under way
	ordering chan struct{}   // capacity 1: likewise, by an order
	changing chan struct{}   // capacity 1: likewise, by a change of groups that has a key
	quit     chan struct{}   // closed when Stop has let the sends finish
	ended    context.Context // ends when all of the session has
	finish   context.CancelFunc
	err      error // why the session ended; written before finish
	bodies   openBodies
	desk     *lookup.Desk       // resolves numbers
	asking   singleflight.Group // by group: WhatsApp is asked for it
	lister   *groupchat.Lister  // reads all groups

	client   *whatsmeow.Client // owned by run; sends read it as sender
	closing  closingReason     // owned by run: why WhatsApp ends the client's connection
	returned <-chan struct{}   // owned by run: FenceStore.Returned, as of the last look into the store
	news     lograte.Lines     // what has been logged of the session

	handedOff  atomic.Bool    // the session has confirmed the passkey of the last pairing by itself
	catchingUp atomic.Bool    // WhatsApp delivers what has waited since the last connection
	tellers    sync.WaitGroup // of told
	pieces     pieces         // of the account's history
	uploads    uploads        // that the account's phone was asked for

	pendingName atomic.Pointer[pendingName] // nil unless sends wait for the name of a newly linked device

	limits     limitQueries       // for the limits on new chats
	calls      calls              // that ring
	forgetting singleflight.Group // of people, by JID

	mu       sync.Mutex // guards what follows
	machine  lifecycle.Machine
	changed  chan struct{}
	stopping error           // why no send is admitted any more
	sends    int             // admitted and not ended
	halting  context.Context // ends when the session stops; nil: nobody has asked for it yet
	halt     context.CancelFunc
	idle     chan struct{} // closed when stopping and sends is 0
	sender   *whatsmeow.Client
	link     context.Context    // of the present connection: what whatsmeow does with its store on its own
	watched  map[string]bool    // people whose presence WhatsApp tells on it
	proxy    string             // that the settings named when it began
	version  webversion.Version // that the last login named
	own      []types.JID        // of the connected device: phone number and LID
	name     string             // of the account; the device's own is not for other goroutines than whatsmeow's
	groups   map[types.JID]bool // that the client has asked for, and the account may write to

	told        telling
	lastSend    time.Time // when the last message went; zero: none did
	lastBooked  time.Time // when the last one that came may go
	unevenness  float64   // 0 to 1: of the pause after it
	bannedUntil time.Time // zero: WhatsApp has not said
}

// Start runs a session under the ownership until Stop, the ownership's end, or ErrPairingExpired.
func (e *Engine) Start(hold *ownership.Hold, stored Store) *Session {
	s := &Session{
		engine: e, hold: hold, stores: stored, log: e.log.With("cliente", hold.Cliente()),
		events: make(chan any, 16), proceed: make(chan struct{}, 1), sending: make(chan struct{}, 1), quit: make(chan struct{}),
		ordering: make(chan struct{}, 1), changing: make(chan struct{}, 1),
		machine: lifecycle.New(time.Now(), e.cfg.MaxReconnections), changed: make(chan struct{}), idle: make(chan struct{}),
	}
	s.desk = lookup.NewDesk(e.numbers, line{s})
	s.lister = groupchat.NewLister(groupLine{s}, e.rosters)
	s.pieces.more = make(chan struct{}, 1)
	s.http = &http.Client{Transport: &way{engine: e, account: stored.Settings}}
	s.labels = labelled(hold.Cliente().String())
	s.ended, s.finish = context.WithCancel(context.Background())
	s.ctx, s.cancel = context.WithCancelCause(hold.Context())
	s.link = s.ctx
	e.metrics.moved("", s.machine.State())
	go s.main()
	return s
}

// Stop begins to end the session. Sends under way may finish within the Stop budget, then the socket closes. Done is
// closed when all has ended.
func (s *Session) Stop(cause error) {
	s.mu.Lock()
	first := s.stopping == nil
	if first {
		s.stopping = cause
		if s.sends == 0 {
			close(s.idle)
		}
		if s.halt != nil {
			s.halt()
		}
	}
	s.mu.Unlock()
	if !first {
		return
	}
	s.step(lifecycle.Stop{})
	go func() {
		timer := time.NewTimer(s.engine.cfg.Timing.Stop / 2)
		defer timer.Stop()
		select {
		case <-s.idle:
		case <-timer.C:
		case <-s.ctx.Done():
		}
		close(s.quit)
		timer.Reset(s.engine.cfg.Timing.Stop / 4)
		select {
		case <-s.ended.Done():
		case <-timer.C:
			s.cancel(cause) // it hangs in a call: connecting, or loading
		}
	}()
}

// cause returns why the session ends.
func (s *Session) cause() error {
	if s.ctx.Err() != nil {
		return context.Cause(s.ctx)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.stopping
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
	pprof.SetGoroutineLabels(s.labels)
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
			s.engine.metrics.panics.Inc()
			s.news.Log(s.log, slog.LevelError, "panic in a session, it is kept within this cliente",
				fmt.Errorf("%v", r), "stack", string(debug.Stack()))
			err, panicked = fmt.Errorf("panic: %v", r), true
		}
	}()
	return s.run(event), false
}

// end closes everything, in the order of rule 6: no sends, no socket, no writes.
func (s *Session) end(err error) {
	begun := time.Now()
	s.mu.Lock()
	if s.stopping == nil {
		s.stopping = err
	}
	s.mu.Unlock()
	s.cancel(err)
	s.hold.End(err) // no write begins any more
	s.endTelling()
	s.endPieces()
	s.lister.Reset()
	s.stores.Fence.Quiesce()
	if took := time.Since(begun); took > s.engine.cfg.Timing.Stop {
		s.engine.metrics.slowStops.Inc()
		s.log.Warn("session took long to end", "took", took.String())
	}
	last := s.peek()
	s.engine.metrics.moved(last.State, "")
	s.countOutdated(last, account.Snapshot{})
	s.err = err
}

// label is the pprof label that holds a goroutine's cliente, in profiles and in crash reports, where package crash
// reads it.
const label = "cliente"

// labelled returns a ctx with the labels of a cliente's goroutines. whatsmeow's goroutines inherit them from the one
// that connects or sends. A panic there ends the process, and the crash report names the cliente.
func labelled(cliente string) context.Context {
	return pprof.WithLabels(context.Background(), pprof.Labels(label, cliente))
}
