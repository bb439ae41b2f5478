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
	"session-manager/node/ownership"
)

var errUnknown = ownership.ErrUnknownOutcome

// short returns a context that ends soon, for a query that WhatsApp doesn't answer.
func short(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	t.Cleanup(cancel)
	return ctx
}

// What somebody says about themselves, that nothing is said, and that it is hidden, are three answers.
func TestAboutTexts(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	about := func(who string) account.ReadAbout {
		t.Helper()
		c := account.ReadAbout{Of: who}
		if err := s.Do(t.Context(), &c); err != nil {
			t.Fatal(err)
		}
		return c
	}
	if got := about(friend); got.Text != "" || !got.Since.IsZero() || got.Hidden {
		t.Errorf("nothing said: %+v", got)
	}
	w.show(friend, server.Profile{About: "en la playa"})
	lid := server.LIDOf(friend) + "@lid"
	for _, who := range []string{friend, lid} {
		if got := about(who); got.Text != "en la playa" || time.Since(got.Since) > time.Minute || got.Hidden {
			t.Errorf("%s: %+v", who, got)
		}
	}
	w.show(friend, server.Profile{About: "en la playa", For: "nobody"})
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
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "usync", Code: 429, Backoff: 42})
	var refusal *account.Refusal
	if err := s.Do(t.Context(), &account.ReadAbout{Of: friend}); !errors.As(err, &refusal) || refusal.Backoff != 42*time.Second {
		t.Errorf("%v", err)
	}
}

// Whom a caller blocks by any address is on the list until the block ends, also if both are repeated.
func TestBlocking(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	third := addPhone(t, w, "5491100000003")
	list := func() []account.Someone {
		t.Helper()
		var c account.ListBlocked
		if err := s.Do(t.Context(), &c); err != nil {
			t.Fatal(err)
		}
		return c.People
	}
	someone := func(number string) account.Someone {
		return account.Someone{Phone: number, LID: server.LIDOf(number) + "@lid"}
	}
	for _, who := range []string{"+54 9 11 0000-0002", friend, third + "@c.us"} {
		if err := s.Do(t.Context(), &account.Block{Who: who}); err != nil {
			t.Fatalf("%s: %v", who, err)
		}
	}
	if got := list(); !slices.Equal(got, []account.Someone{someone(friend), someone(third)}) {
		t.Errorf("blocked: %+v", got)
	}
	for range 2 {
		if err := s.Do(t.Context(), &account.Block{Who: server.LIDOf(friend) + "@lid", End: true}); err != nil {
			t.Fatal(err)
		}
	}
	if got := list(); !slices.Equal(got, []account.Someone{someone(third)}) {
		t.Errorf("left: %+v", got)
	}
	if err := s.Do(t.Context(), &account.Block{Who: mine}); !errors.Is(err, account.ErrInvalidRecipient) {
		t.Errorf("the account itself: %v", err)
	}
}

// hiddenNumbers are LIDs of which the account knows no number.
type hiddenNumbers struct{ wastore.LIDStore }

func (hiddenNumbers) GetPNForLID(context.Context, types.JID) (types.JID, error) {
	return types.JID{}, nil
}

// hiding is a store that gives its device hiddenNumbers. They are in place before whatsmeow's goroutines use the device.
type hiding struct{ *memory }

func (h hiding) Device(ctx context.Context) (*wastore.Device, error) {
	device, err := h.memory.Device(ctx)
	if err == nil {
		device.LIDs = hiddenNumbers{device.LIDs}
	}
	return device, err
}

// Phones list whom an account has blocked by what the block has named: that must not be a number that only another account was told.
func TestABlockNamesNoNumberThatTheAccountDoesNotKnow(t *testing.T) {
	t.Parallel()
	w, m := newWorld(t), newMemory(t)
	s := w.pair(m)
	lid := server.LIDOf(friend) + "@lid"
	if _, err := s.Send(t.Context(), message("a", "hola")); err != nil { // which stores the pair
		t.Fatal(err)
	}
	awaitFetches(t, s)
	s.Stop(ownership.ErrReleased)
	<-s.Done()
	s = w.start(hiding{m})
	w.waitFor(s, account.Ready)
	if err := s.Do(t.Context(), &account.Block{Who: lid}); err != nil {
		t.Fatal(err)
	}
	var c account.ListBlocked
	if err := s.Do(t.Context(), &c); err != nil || !slices.Equal(c.People, []account.Someone{{LID: lid}}) {
		t.Errorf("%+v %v", c.People, err)
	}
}
