package session

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

var errUnknown = ownership.ErrUnknownOutcome

// shortContext returns a context that expires soon, for a query that WhatsApp doesn't respond to.
func shortContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	t.Cleanup(cancel)
	return ctx
}

// A text, an empty text and a hidden text are three distinct results.
func TestAboutTexts(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	about := func(who string) account.ReadAbout {
		t.Helper()
		c := account.ReadAbout{Of: who}
		if err := s.Do(t.Context(), &c); err != nil {
			t.Fatal(err)
		}
		return c
	}
	if got := about(friend); got.Text != "" || !got.Since.IsZero() || got.Hidden {
		t.Errorf("empty text: %+v", got)
	}
	fx.setProfile(friend, server.Profile{About: "en la playa"})
	lid := server.LIDOf(friend) + "@lid"
	for _, who := range []string{friend, lid} {
		if got := about(who); got.Text != "en la playa" || time.Since(got.Since) > time.Minute || got.Hidden {
			t.Errorf("%s: %+v", who, got)
		}
	}
	fx.setProfile(friend, server.Profile{About: "en la playa", For: "nobody"})
	if got := about(friend); got.Text != "" || !got.Hidden {
		t.Errorf("hidden: %+v", got)
	}
	for who, want := range map[string]error{
		"5491199999999": account.ErrNotOnWhatsApp, "1@lid": account.ErrLIDUnknown, "120363000000000001@g.us": account.ErrInvalidRecipient,
		"Eva": account.ErrInvalidRecipient,
	} {
		if err := s.Do(t.Context(), &account.ReadAbout{Of: who}); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", who, err, want)
		}
	}
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "usync", Code: 429, Backoff: 42})
	var refusal *account.RejectedError
	if err := s.Do(t.Context(), &account.ReadAbout{Of: friend}); !errors.As(err, &refusal) || refusal.Backoff != 42*time.Second {
		t.Errorf("%v", err)
	}
}

// A person can be blocked by any address, and stays on the list until unblocked. Both commands are idempotent.
func TestBlocking(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	third := addPhone(t, fx, "5491100000003")
	list := func() []address.Person {
		t.Helper()
		var c account.ListBlocked
		if err := s.Do(t.Context(), &c); err != nil {
			t.Fatal(err)
		}
		return c.People
	}
	someone := func(number string) address.Person {
		return address.Person{Phone: number, LID: server.LIDOf(number) + "@lid"}
	}
	for _, who := range []string{"+54 9 11 0000-0002", friend, third + "@c.us"} {
		if err := s.Do(t.Context(), &account.Block{Who: who}); err != nil {
			t.Fatalf("%s: %v", who, err)
		}
	}
	if got := list(); !slices.Equal(got, []address.Person{someone(friend), someone(third)}) {
		t.Errorf("blocked: %+v", got)
	}
	for range 2 {
		if err := s.Do(t.Context(), &account.Block{Who: server.LIDOf(friend) + "@lid", Unblock: true}); err != nil {
			t.Fatal(err)
		}
	}
	if got := list(); !slices.Equal(got, []address.Person{someone(third)}) {
		t.Errorf("after unblocking: %+v", got)
	}
	if err := s.Do(t.Context(), &account.Block{Who: mine}); !errors.Is(err, account.ErrInvalidRecipient) {
		t.Errorf("the account itself: %v", err)
	}
}

// hiddenNumbers is a LID store that knows no phone numbers.
type hiddenNumbers struct{ wastore.LIDStore }

func (hiddenNumbers) GetPNForLID(context.Context, types.JID) (types.JID, error) {
	return types.JID{}, nil
}

// hiddenNumbersAccount installs hiddenNumbers in its device before whatsmeow's goroutines use the device.
type hiddenNumbersAccount struct{ *fakeAccount }

func (h hiddenNumbersAccount) Device(ctx context.Context) (*wastore.Device, error) {
	device, err := h.fakeAccount.Device(ctx)
	if err == nil {
		device.LIDs = hiddenNumbers{device.LIDs}
	}
	return device, err
}

// Phones display a blocked person by the identifier in the block request, so that must not be a number that only
// another account knows.
func TestBlockDoesNotRevealUnknownNumber(t *testing.T) {
	t.Parallel()
	fx, acct := newFixture(t), newFakeAccount(t)
	s := fx.pair(acct)
	lid := server.LIDOf(friend) + "@lid"
	if _, err := s.Send(t.Context(), keyedText("a", "hola")); err != nil { // stores the mapping between number and LID
		t.Fatal(err)
	}
	awaitFetches(t, s)
	s.Stop(ownership.ErrReleased)
	<-s.Done()
	s = fx.start(hiddenNumbersAccount{acct})
	fx.waitState(s, account.Ready)
	if err := s.Do(t.Context(), &account.Block{Who: lid}); err != nil {
		t.Fatal(err)
	}
	var c account.ListBlocked
	if err := s.Do(t.Context(), &c); err != nil || !slices.Equal(c.People, []address.Person{{LID: lid}}) {
		t.Errorf("%+v %v", c.People, err)
	}
}
