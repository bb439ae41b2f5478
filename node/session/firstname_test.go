package session

import (
	"context"
	"log/slog"
	"testing"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"

	"session-manager/bench/emulator"
	"session-manager/node/lib/bubble"
	"session-manager/node/session/internal/lifecycle"
)

func TestFirstMessageAfterLinkingHasTheName(t *testing.T) {
	expectName := func(w *world, err error) {
		w.t.Helper()
		if err != nil {
			w.t.Fatal(err)
		}
		w.eventually("the message", func() bool { return len(w.inbox(friend)) > 0 })
		if name := w.inbox(friend)[0].Name; name != "phone" {
			w.t.Errorf("the message comes from %q", name)
		}
	}
	t.Run("sent at once", func(t *testing.T) {
		w := newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{})
		_, err := w.pair(newMemory(t)).Send(t.Context(), message("k", "hola"))
		expectName(w, err)
	})
	t.Run("slow phone", func(t *testing.T) {
		w := newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{SilentPhones: true})
		s := w.pair(newMemory(t))
		sent := make(chan error, 1)
		go func() { _, err := s.Send(t.Context(), message("k", "hola")); sent <- err }()
		select {
		case err := <-sent:
			t.Fatalf("the send didn't wait for the name: %v", err)
		case <-time.After(300 * time.Millisecond): // enough for a send that doesn't wait
		}
		w.rename(s, "phone")
		expectName(w, <-sent)
	})
}

func TestWaitForTheNameIsLimited(t *testing.T) {
	preKeys := func(count string) waBinary.Node {
		return waBinary.Node{Tag: "iq", Content: []waBinary.Node{{Tag: "count", Attrs: waBinary.Attrs{"value": count}}}}
	}
	fromPhone := waBinary.Node{Tag: "message", Attrs: waBinary.Attrs{"category": "peer"}}
	for name, c := range map[string]struct {
		seen          waBinary.Node
		timeout, want time.Duration
	}{
		"silent phone":            {preKeys("0"), time.Minute, nameWait},
		"prekeys uploaded before": {preKeys("812"), time.Minute, 0},
		"phone without name":      {fromPhone, time.Minute, nameWait},
		"short request":           {fromPhone, 6 * time.Second, 6*time.Second - 2*minAttempt - answerTime},
	} {
		bubble.Test(t, func(t *testing.T) {
			begun := time.Now()
			s := &Session{ctx: t.Context(), machine: lifecycle.New(begun, 1)}
			for _, event := range []lifecycle.Event{lifecycle.Begin{}, lifecycle.Found{Phone: "+" + mine}, lifecycle.LoggedIn{}} {
				s.machine.Step(begun, event)
			}
			s.expectName()
			s.noteNameOnItsWay(&c.seen)
			ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
			defer cancel()
			if s.awaitName(ctx); time.Since(begun) != c.want {
				t.Errorf("%s: waited for %v, want %v", name, time.Since(begun), c.want)
			}
		})
	}
}
