package session

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/lifecycle"
)

// stalledAccount is an account whose first incoming message blocks its handler until release is called.
type stalledAccount struct {
	*fakeAccount
	blocked atomic.Bool
	resume  chan struct{}
	resumed chan struct{} // closed when the blocked call has returned
	release func()
}

func (a *stalledAccount) PutIncoming(ctx context.Context, in account.Incoming) error {
	if a.blocked.CompareAndSwap(false, true) {
		defer close(a.resumed)
		<-a.resume
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	return a.fakeAccount.PutIncoming(ctx, in)
}

// backlog is the number of messages that startStalled has sent to the account.
const backlog = 5

// startStalled returns a READY session whose handler is blocked in the first of several messages. The emulator closes
// sockets immediately after their last stanza.
func startStalled(t *testing.T) (*fixture, *Session, *stalledAccount) {
	t.Helper()
	fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{FewPrekeys: true, NoLinger: true})
	a := &stalledAccount{fakeAccount: newFakeAccount(t), resume: make(chan struct{}), resumed: make(chan struct{})}
	a.release = sync.OnceFunc(func() { close(a.resume) })
	t.Cleanup(a.release)
	stopNow(t, fx.pair(a.fakeAccount))
	s := fx.start(a)
	fx.waitState(s, account.Ready)
	for i := range backlog {
		if _, err := fx.emu.Write(friend, phone.SendRequest{To: mine, ID: fmt.Sprint("QUEUED", i), Text: "hola"}); err != nil {
			t.Fatal(err)
		}
	}
	fx.eventually("a blocked handler", a.blocked.Load)
	return fx, s, a
}

// firstError waits until the session reports an error, and returns that snapshot.
func (fx *fixture) firstError(s *Session) (now account.Snapshot) {
	fx.t.Helper()
	fx.eventually("an error", func() bool { now = s.Snapshot(); return now.LastError.Code != "" })
	return now
}

func TestCloseReasonIsReadDespiteQueuedMessages(t *testing.T) {
	t.Parallel()
	failure := func(reason string) func(*fixture) {
		return func(fx *fixture) {
			node := stanza.Raw{Tag: "failure", Attrs: map[string]any{"reason": reason}}
			if _, err := fx.emu.SendStanza(server.RawStanza{Number: mine, Node: node}); err != nil {
				fx.t.Fatal(err)
			}
		}
	}
	streamError := func(code fault.Code, tag string) func(*fixture) {
		return func(fx *fixture) {
			fx.setFault(fault.Fault{Kind: fault.StreamError, Code: code, Tag: tag, Close: new(false)})
		}
	}
	for name, c := range map[string]struct {
		send  func(*fixture)
		state account.State
		code  string
	}{
		"replaced":       {streamError(0, "conflict"), account.DisconnectedRecoverable, "STREAM_REPLACED"},
		"device removed": {streamError(401, "conflict"), account.DisconnectedLogout, lifecycle.CodeLoggedOut},
		"temporary ban":  {failure("402"), account.DisconnectedBanned, lifecycle.CodeBanned},
		"permanent ban":  {failure("406"), account.DisconnectedBanned, lifecycle.CodeBanned},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fx, s, _ := startStalled(t)
			logins := fx.loginAttempts()
			c.send(fx)
			// Close the socket only once the stanza is decoded, which can take longer than the session waits for it.
			fx.eventually("the reason to be recorded", func() bool { return len(s.closeReason) > 0 })
			fx.setFault(fault.Fault{Kind: fault.StreamError, Code: 503}) // closes the socket without causing an event
			if now := fx.firstError(s); now.State != c.state || now.LastError.Code != c.code || fx.loginAttempts() != logins {
				t.Errorf("got %s with %s after %d more logins, want %s with %s",
					now.State, now.LastError.Code, fx.loginAttempts()-logins, c.state, c.code)
			}
		})
	}
}

// whatsmeow may report that the socket closed while it is still decoding the last stanza.
func TestCloseReasonIsAwaitedAfterSocketCloses(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := &Session{closeReason: make(conn.CloseReason, 1)}
		time.AfterFunc(time.Millisecond, func() { s.closeReason <- &events.StreamReplaced{} })
		if got := s.withCloseReason(lifecycle.Lost{Code: lifecycle.CodeDisconnected}); got != (lifecycle.Replaced{}) {
			t.Errorf("got %#v, want Replaced", got)
		}
	})
}

// On a busy machine, whatsmeow may decode the last stanza long after it has reported that the socket closed.
func TestLateCloseReasonPreventsNextLogin(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	closing, logins := s.closeReason, fx.loginAttempts()
	setUnavailable := func(is bool) { acct.mu.Lock(); defer acct.mu.Unlock(); acct.unavailable = is }
	setUnavailable(true) // the session doesn't connect until the store recovers
	if _, err := fx.emu.Write(friend, phone.SendRequest{To: mine, Text: "hola"}); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.DisconnectedRecoverable)
	closing.Record(&waBinary.Node{Tag: "stream:error", Content: []waBinary.Node{{Tag: "conflict", Attrs: waBinary.Attrs{"type": "replaced"}}}})
	setUnavailable(false)
	acct.recovered.Broadcast()
	fx.eventually("the reason, or a login", func() bool {
		return s.Snapshot().LastError.Code == "STREAM_REPLACED" || fx.loginAttempts() > logins
	})
	if n := fx.loginAttempts() - logins; n != 0 {
		t.Errorf("the session logged in %d times after it was replaced", n)
	}
}

// A handler that outlives its connection blocks neither the next connection nor the next owner. Each message is stored
// once, and the ratchets stay in sync.
func TestHandlerBlockedDuringADisconnect(t *testing.T) {
	t.Parallel()
	for name, disconnect := range map[string]func(*fixture, *Session, *stalledAccount) *Session{
		"reconnect": func(fx *fixture, s *Session, _ *stalledAccount) *Session { fx.dropSockets(); return s },
		"handover":  func(fx *fixture, s *Session, a *stalledAccount) *Session { stopNow(fx.t, s); return fx.start(a) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fx, s, a := startStalled(t)
			s = disconnect(fx, s, a)
			fx.eventually("all messages acknowledged", func() bool { return fx.emu.Devices()[0].Queued == 0 })
			fx.waitState(s, account.Ready)
			for i, text := range []string{"while blocked", "afterwards"} {
				if _, err := s.Send(t.Context(), keyedText(text, text)); err != nil {
					t.Fatal(err)
				}
				fx.eventually(text, func() bool { inbox := fx.inbox(friend); return len(inbox) > i && inbox[len(inbox)-1].Text == text })
				a.release()
				<-a.resumed
			}
			a.mu.Lock()
			defer a.mu.Unlock()
			for i := range backlog {
				if in := a.incoming[fmt.Sprint("QUEUED", i)]; in.Event != account.EventMessage {
					t.Errorf("message %d is stored as %q", i, in.Event)
				}
			}
			if forks := fx.countEvents(referee.KindFork); a.puts != backlog || forks != 0 {
				t.Errorf("%d messages were stored %d times, with %d forks", backlog, a.puts, forks)
			}
		})
	}
}
