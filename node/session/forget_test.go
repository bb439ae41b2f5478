package session

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

func (acct *fakeAccount) ErasePerson(context.Context, address.Chat, func([]byte)) error { return nil }

func (acct *fakeAccount) CaughtUp(context.Context, time.Time) error { return nil }

// slowPurgeAccount is an account whose ErasePerson blocks until proceed is closed.
type slowPurgeAccount struct {
	*fakeAccount
	names   chan []string
	proceed chan struct{}
}

func (s *slowPurgeAccount) ErasePerson(_ context.Context, names address.Chat, _ func([]byte)) error {
	s.names <- names
	<-s.proceed
	return nil
}

// A deletion continues after its caller has given up, and a repeated request reports its completion.
func TestForgetPersonContinuesWithoutCaller(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := &slowPurgeAccount{fakeAccount: newFakeAccount(t), names: make(chan []string, 1), proceed: make(chan struct{})}
	s := fx.start(acct)
	fx.waitState(s, account.QRRequired) // the account doesn't have to be linked
	forget := func(timeout time.Duration) error {
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		return s.Do(ctx, &account.ForgetPerson{Who: "+54 11 5555 0001"})
	}
	if err := forget(time.Millisecond); !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Errorf("the first caller: %v", err)
	}
	if names := <-acct.names; !slices.Equal(names, []string{"541155550001@s.whatsapp.net", "5491155550001@s.whatsapp.net"}) {
		t.Errorf("got addresses %q, want both national forms", names)
	}
	second := make(chan error, 1)
	go func() { second <- forget(time.Minute) }()
	close(acct.proceed)
	if err := <-second; err != nil {
		t.Errorf("the second caller: %v", err)
	}
}

// panickingPurgeAccount is an account whose ErasePerson panics.
type panickingPurgeAccount struct{ *fakeAccount }

func (panickingPurgeAccount) ErasePerson(context.Context, address.Chat, func([]byte)) error {
	panic("unreadable event")
}

func TestPanicInForgetPersonIsContained(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.start(panickingPurgeAccount{newFakeAccount(t)})
	fx.waitState(s, account.QRRequired)
	if err := s.Do(t.Context(), &account.ForgetPerson{Who: friend}); err == nil {
		t.Error("no error")
	}
}

func TestForgetPersonRejectsGroupsAndOwnAccount(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	lid := s.Snapshot().LID
	for _, who := range []string{"", "abc", "123456@g.us", "+" + mine, lid + "@lid"} {
		if err := s.Do(t.Context(), &account.ForgetPerson{Who: who}); !errors.Is(err, account.ErrInvalidRecipient) {
			t.Errorf("%q: %v", who, err)
		}
	}
}
