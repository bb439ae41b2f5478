package session

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

func (m *memory) ForgetPerson(context.Context, []string, func([]byte)) error { return nil }

// slow is an account of which a person takes long to forget.
type slow struct {
	*memory
	names   chan []string
	proceed chan struct{}
}

func (s *slow) ForgetPerson(_ context.Context, names []string, _ func([]byte)) error {
	s.names <- names
	<-s.proceed
	return nil
}

// A deletion goes on if its caller doesn't wait for it. Who asks again learns that it is done.
func TestForgettingAPersonGoesOn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := &slow{memory: newMemory(t), names: make(chan []string, 1), proceed: make(chan struct{})}
	s := w.start(m)
	w.waitFor(s, account.QRRequired) // nobody need be linked
	forget := func(timeout time.Duration) error {
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		return s.Do(ctx, &account.ForgetPerson{Who: "+54 11 5555 0001"})
	}
	if err := forget(time.Millisecond); !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Errorf("the first caller: %v", err)
	}
	if names := <-m.names; !slices.Equal(names, []string{"541155550001@s.whatsapp.net", "5491155550001@s.whatsapp.net"}) {
		t.Errorf("forgotten is %q", names)
	}
	second := make(chan error, 1)
	go func() { second <- forget(time.Minute) }()
	close(m.proceed)
	if err := <-second; err != nil {
		t.Errorf("the second caller: %v", err)
	}
}

// broken is an account with an event that cannot be read without a panic.
type broken struct{ *memory }

func (broken) ForgetPerson(context.Context, []string, func([]byte)) error { panic("such an event") }

// A panic stays within the account.
func TestForgettingAPersonEndsNoNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.start(broken{newMemory(t)})
	w.waitFor(s, account.QRRequired)
	if err := s.Do(t.Context(), &account.ForgetPerson{Who: friend}); err == nil {
		t.Error("no error")
	}
}

// Neither a group nor the account itself is a person that can be forgotten.
func TestWhoCannotBeForgotten(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	lid := s.Snapshot().LID
	for _, who := range []string{"", "abc", "123456@g.us", "+" + mine, lid + "@lid"} {
		if err := s.Do(t.Context(), &account.ForgetPerson{Who: who}); !errors.Is(err, account.ErrInvalidRecipient) {
			t.Errorf("%q: %v", who, err)
		}
	}
}
