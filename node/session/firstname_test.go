package session

import (
	"log/slog"
	"testing"
	"time"

	"session-manager/bench/emulator"
)

func TestFirstMessageAfterLinkingHasTheName(t *testing.T) {
	t.Parallel()
	expectName := func(fx *fixture, err error) {
		fx.t.Helper()
		if err != nil {
			fx.t.Fatal(err)
		}
		fx.eventually("the message", func() bool { return len(fx.inbox(friend)) > 0 })
		if name := fx.inbox(friend)[0].Name; name != "phone" {
			fx.t.Errorf("got sender name %q, want the account's name", name)
		}
	}
	t.Run("immediate send", func(t *testing.T) {
		t.Parallel()
		fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{})
		_, err := fx.pair(newFakeAccount(t)).Send(t.Context(), keyedText("k", "hola"))
		expectName(fx, err)
	})
	t.Run("slow phone", func(t *testing.T) {
		t.Parallel()
		fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{SilentPhones: true})
		s := fx.pair(newFakeAccount(t))
		sent := make(chan error, 1)
		go func() { _, err := s.Send(t.Context(), keyedText("k", "hola")); sent <- err }()
		select {
		case err := <-sent:
			t.Fatalf("the send didn't wait for the name: %v", err)
		case <-time.After(300 * time.Millisecond): // enough for a send that doesn't wait
		}
		fx.rename(s, "phone")
		expectName(fx, <-sent)
	})
}
