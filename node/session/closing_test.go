package session

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"

	waBinary "go.mau.fi/whatsmeow/binary"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/node/account"
	"session-manager/node/session/internal/lifecycle"
)

// stalled is an account whose first incoming message blocks its handler until release is called.
type stalled struct {
	*memory
	blocked atomic.Bool
	resume  chan struct{}
	resumed chan struct{} // closed when the blocked call has returned
	release func()
}

func (a *stalled) PutIncoming(ctx context.Context, in account.Incoming) error {
	if a.blocked.CompareAndSwap(false, true) {
		defer close(a.resumed)
		<-a.resume
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	return a.memory.PutIncoming(ctx, in)
}

// backlog is the number of messages that startStalled has sent to the account.
const backlog = 5

// startStalled returns a READY session whose handler is blocked in the first of several messages. The emulator closes sockets right
// behind their last stanza.
func startStalled(t *testing.T) (*world, *Session, *stalled) {
	t.Helper()
	w := newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{FewPrekeys: true, NoLinger: true})
	a := &stalled{memory: newMemory(t), resume: make(chan struct{}), resumed: make(chan struct{})}
	a.release = sync.OnceFunc(func() { close(a.resume) })
	t.Cleanup(a.release)
	stopNow(t, w.pair(a.memory))
	s := w.start(a)
	w.waitFor(s, account.Ready)
	for i := range backlog {
		if _, err := w.emu.Write(friend, phone.Writing{To: mine, ID: fmt.Sprint("QUEUED", i), Text: "hola"}); err != nil {
			t.Fatal(err)
		}
	}
	w.eventually("a blocked handler", a.blocked.Load)
	return w, s, a
}

// firstError waits until the session reports an error, and returns that snapshot.
func (w *world) firstError(s *Session) (now account.Snapshot) {
	w.t.Helper()
	w.eventually("an error", func() bool { now = s.Snapshot(); return now.LastError.Code != "" })
	return now
}

func TestReasonBehindQueuedMessagesIsNotMissed(t *testing.T) {
	t.Parallel()
	failure := func(reason string) func(*world) {
		return func(w *world) {
			node := stanza.Raw{Tag: "failure", Attrs: map[string]any{"reason": reason}}
			if _, err := w.emu.SendStanza(server.RawStanza{Number: mine, Node: node}); err != nil {
				w.t.Fatal(err)
			}
			w.fault(fault.Fault{Kind: fault.StreamError, Code: 503}) // closes the socket, and causes no event
		}
	}
	streamError := func(code fault.Code, tag string) func(*world) {
		return func(w *world) { w.fault(fault.Fault{Kind: fault.StreamError, Code: code, Tag: tag}) }
	}
	for name, c := range map[string]struct {
		end   func(*world)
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
			w, s, _ := startStalled(t)
			logins := w.asked()
			c.end(w)
			if now := w.firstError(s); now.State != c.state || now.LastError.Code != c.code || w.asked() != logins {
				t.Errorf("got %s with %s after %d more logins, want %s with %s", now.State, now.LastError.Code, w.asked()-logins, c.state, c.code)
			}
		})
	}
}

// On a busy machine, whatsmeow may decode the last stanza long after it has reported the end of the socket.
func TestLateReasonPreventsTheNextLogin(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	closing, logins := s.closing, w.asked()
	away := func(is bool) { m.mu.Lock(); defer m.mu.Unlock(); m.away = is }
	away(true) // the session doesn't connect until the store is back
	if _, err := w.emu.Write(friend, phone.Writing{To: mine, Text: "hola"}); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.DisconnectedRecoverable)
	closing.Note(&waBinary.Node{Tag: "stream:error", Content: []waBinary.Node{{Tag: "conflict", Attrs: waBinary.Attrs{"type": "replaced"}}}})
	away(false)
	m.back.Raise()
	w.eventually("the reason, or a login", func() bool { return s.Snapshot().LastError.Code == "STREAM_REPLACED" || w.asked() > logins })
	if n := w.asked() - logins; n != 0 {
		t.Errorf("the session logged in %d times after it was replaced", n)
	}
}

// A handler that outlives its connection holds up neither the next connection nor the next owner. Each message is stored once, and
// the ratchets stay in step.
func TestHandlerBlockedDuringADisconnect(t *testing.T) {
	t.Parallel()
	for name, disconnect := range map[string]func(*world, *Session, *stalled) *Session{
		"reconnect": func(w *world, s *Session, _ *stalled) *Session { w.loseSockets(); return s },
		"handover":  func(w *world, s *Session, a *stalled) *Session { stopNow(w.t, s); return w.start(a) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, s, a := startStalled(t)
			s = disconnect(w, s, a)
			w.eventually("all messages acknowledged", func() bool { return w.emu.Devices()[0].Queued == 0 })
			w.waitFor(s, account.Ready)
			for i, text := range []string{"while blocked", "afterwards"} {
				if _, err := s.Send(t.Context(), message(text, text)); err != nil {
					t.Fatal(err)
				}
				w.eventually(text, func() bool { inbox := w.inbox(friend); return len(inbox) > i && inbox[len(inbox)-1].Text == text })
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
			if forks := w.count(referee.KindFork); a.puts != backlog || forks != 0 {
				t.Errorf("%d messages were stored %d times, with %d forks", backlog, a.puts, forks)
			}
		})
	}
}
