package session

import (
	"log/slog"
	"testing"
	"time"

	"session-manager/bench/emulator"
)

func TestFirstMessageAfterLinkingHasTheName(t *testing.T) {
	t.Parallel()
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
		t.Parallel()
		w := newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{})
		_, err := w.pair(newMemory(t)).Send(t.Context(), message("k", "hola"))
		expectName(w, err)
	})
	t.Run("slow phone", func(t *testing.T) {
		t.Parallel()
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
