package session

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
)

// lookups returns how many look-ups WhatsApp has received.
func (w *world) lookups() (n int) {
	for _, e := range w.emu.Events(0) {
		if e.Kind == referee.KindLookup {
			n++
		}
	}
	return n
}

// A throttled look-up doesn't mean that a number has no account. The send fails until WhatsApp's backoff is over,
// without further queries, and then succeeds under the same key.
func TestLookupThrottled(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	w.fault(fault.Fault{Kind: fault.Lookup, Backoff: 1, Count: 1})
	before := w.lookups()
	send := func(key string) error {
		_, err := s.Send(context.Background(), message(key, key))
		return err
	}
	var throttled *account.ThrottledError
	if err := send("a"); !errors.As(err, &throttled) || throttled.Left <= 0 || throttled.Left > time.Second {
		t.Fatalf("%v, want a wait of a second", err)
	}
	if err := send("b"); err != nil && !errors.As(err, &throttled) { // on a stalled machine the backoff may be over
		t.Fatal(err)
	} else if err != nil && w.lookups() != before+1 {
		t.Errorf("%d look-ups while WhatsApp answers none", w.lookups()-before)
	}
	w.eventually("the send", func() bool {
		err := send("a")
		if err != nil && !errors.As(err, &throttled) {
			t.Fatal(err)
		}
		return err == nil
	})
	w.eventually("the message", func() bool { return len(w.inbox(friend)) > 0 })
}

// Throttling and locks concern an account, and don't carry over to the one that is linked in its place.
func TestLookupAfterAnotherPairing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	w.fault(fault.Fault{Kind: fault.Lookup, Backoff: 3600, Count: 1})
	if _, err := s.Send(t.Context(), message("a", "a")); !errors.As(err, new(*account.ThrottledError)) {
		t.Fatal(err)
	}
	locked := func() bool {
		limits, _ := s.stores.ChatLimits.ChatLimits(t.Context())
		return !limits[account.ChatLock].IsZero()
	}
	w.announceLock(true, time.Now().Add(time.Hour))
	w.eventually("the lock is known", locked)
	if _, err := s.operator.Logout(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := s.operator.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	const other = "5491100000003"
	if _, err := w.emu.AddPhone(other, "other"); err != nil {
		t.Fatal(err)
	}
	if _, err := w.emu.Scan(t.Context(), other, w.waitFor(s, account.QRRequired).QR); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.Ready)
	if _, err := s.Send(t.Context(), message("a", "a")); err != nil {
		t.Error(err)
	}
	if locked() {
		t.Error("the lock outlives its account")
	}
}

// A message reaches a person by either national form of the number, even if WhatsApp doesn't connect the two. The next
// message needs no look-up, even after a change of owner.
func TestLookupFindsOtherForms(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	for _, c := range []struct{ written, known string }{
		{"541155550001", "5491155550001"}, {"5491155550002", "541155550002"},
		{"525512345678", "5215512345678"}, {"5511987654321", "551187654321"},
	} {
		if _, err := w.emu.AddPhone(c.known, "Eva"); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Send(context.Background(), to(c.written, "hola")); err != nil {
			t.Fatalf("to %s, known as %s: %v", c.written, c.known, err)
		}
		asked := w.lookups()
		s.recipients.Forget(c.written) // like the next owner, which has only the store
		if _, err := s.Send(context.Background(), to(c.written, "otra vez")); err != nil || w.lookups() != asked {
			t.Errorf("%v, %d more look-ups", err, w.lookups()-asked)
		}
		w.eventually("the messages", func() bool { return len(w.inbox(c.known)) == 2 })
	}
	if _, err := w.emu.AddPhone("5491155550003", "Ana", "541155550003"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Send(context.Background(), to("541155550003", "hola")); err != nil {
		t.Error(err)
	}
	if _, err := s.Send(context.Background(), to("541155550009", "hola")); !errors.Is(err, account.ErrNotOnWhatsApp) {
		t.Errorf("nobody has the number: %v", err)
	}
}

// If both forms have accounts, each one gets its own messages.
func TestLookupKeepsFormsApart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	for _, number := range []string{"541155550001", "5491155550001"} {
		if _, err := w.emu.AddPhone(number, number); err != nil {
			t.Fatal(err)
		}
	}
	for _, text := range []string{"uno", "dos"} {
		for _, number := range []string{"541155550001", "5491155550001"} {
			if _, err := s.Send(context.Background(), to(number, text+number)); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, number := range []string{"541155550001", "5491155550001"} {
		w.eventually("the messages", func() bool { return len(w.inbox(number)) == 2 })
		for i, text := range []string{"uno", "dos"} {
			if got := w.inbox(number)[i].Text; got != text+number {
				t.Errorf("%s reads %q", number, got)
			}
		}
	}
}

// A repeated send returns the stored message ID even if WhatsApp throttles the look-up of its recipient.
func TestLookupThrottledAfterTheSend(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	if _, err := w.emu.AddPhone("5491155550001", "Eva"); err != nil {
		t.Fatal(err)
	}
	text := to("541155550001", "hola")
	sent, err := s.Send(context.Background(), text)
	if err != nil {
		t.Fatal(err)
	}
	s.recipients.Forget("541155550001")
	_ = m.PutForm(context.Background(), "541155550001", "")
	w.fault(fault.Fault{Kind: fault.Lookup, Backoff: 60})
	if again, err := s.Send(context.Background(), text); err != nil || again.MessageID != sent.MessageID {
		t.Errorf("%+v %v, want %s", again, err, sent.MessageID)
	}
	other := text
	other.BodyHash[0]++
	if _, err := s.Send(context.Background(), other); !errors.Is(err, account.ErrKeyReused) {
		t.Error(err)
	}
	other.Key = "another"
	if _, err := s.Send(context.Background(), other); !errors.As(err, new(*account.ThrottledError)) {
		t.Error(err)
	}
}

// A look-up doesn't delay other messages, because it ends before the message takes its turn.
func TestLookupTakesNoTurn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	before := w.lookups()
	if err := s.sender.AcquireTurn(t.Context()); err != nil { // another send is in progress
		t.Fatal(err)
	}
	sent := make(chan error, 1)
	go func() { _, err := s.Send(context.Background(), message("a", "a")); sent <- err }()
	w.eventually("the look-up", func() bool { return w.lookups() > before })
	s.sender.ReleaseTurn()
	if err := <-sent; err != nil {
		t.Fatal(err)
	}
	asked := w.lookups()
	if _, err := s.Send(context.Background(), message("b", "b")); err != nil || w.lookups() != asked {
		t.Errorf("%v; %d look-ups of a number whose LID is stored", err, w.lookups()-asked)
	}
}

// People who hide their phone number can be reached by the LID from their events.
func TestSendToAHiddenNumber(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	lid := server.LIDOf(friend) + "@lid"
	if _, err := s.Send(context.Background(), to(lid, "hola")); err != nil {
		t.Fatal(err)
	}
	w.eventually("the message", func() bool { return len(w.inbox(friend)) == 1 })
	m.mu.Lock()
	last := m.log[len(m.log)-1]
	for i := len(m.log) - 1; last.Name != account.EventSent; i-- {
		last = m.log[i]
	}
	m.mu.Unlock()
	var event struct {
		Chat  string  `json:"chat"`
		Phone *string `json:"phone"`
		LID   *string `json:"lid"`
	}
	err := json.Unmarshal(last.Payload, &event)
	if err != nil || event.Chat != lid || event.Phone != nil || event.LID == nil || *event.LID != lid {
		t.Errorf("%s %v", last.Payload, err)
	}
	if _, err := s.Send(context.Background(), to("123456789012345@lid", "hola")); !errors.Is(err, account.ErrLIDUnknown) {
		t.Errorf("nobody has the LID: %v", err)
	}
}

// A typed code links an account even if the caller gives the other national form of its number.
func TestPairingCodeForOtherForms(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	if _, err := w.emu.AddPhone("5491155550001", "Eva"); err != nil {
		t.Fatal(err)
	}
	s := w.start(newMemory(t))
	w.waitFor(s, account.QRRequired)
	if _, err := s.pairer.PairByCode(context.Background(), "541155550009"); !errors.Is(err, account.ErrInvalidPhone) {
		t.Fatalf("nobody has the number: %v", err)
	}
	pairing, err := s.pairer.PairByCode(context.Background(), "+54 11 5555-0001")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.emu.EnterCode(context.Background(), "5491155550001", pairing.Code); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.Ready)
}

// Check returns the account of each number in the order of the request, and marks what is not a number.
func TestCheck(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	if _, err := w.emu.AddPhone("5491155550001", "Eva"); err != nil {
		t.Fatal(err)
	}
	if err := w.emu.Describe("5491155550001", "Panaderia Eva", "eva"); err != nil {
		t.Fatal(err)
	}
	lid := func(number string) string { return server.LIDOf(number) + "@lid" }
	asked := []string{"Eva", "011 5555-0001", "+" + friend, "5491155550009", lid(friend), "1@lid", "1-2@g.us", friend}
	found, err := s.recipients.Check(context.Background(), asked, "AR")
	if err != nil || len(found) != len(asked) {
		t.Fatal(found, err)
	}
	other := account.Contact{Exists: true, Phone: friend, LID: lid(friend), JID: friend + "@s.whatsapp.net"}
	for i, want := range []account.Contact{
		{Err: account.ErrInvalidRecipient},
		{Exists: true, Phone: "5491155550001", LID: lid("5491155550001"), JID: "5491155550001@s.whatsapp.net",
			Business: "Panaderia Eva", Username: "eva"},
		other, {}, {Exists: true, LID: lid(friend), JID: lid(friend)}, {}, {Err: account.ErrInvalidRecipient}, other,
	} {
		got := found[i]
		if want.Input = asked[i]; !errors.Is(got.Err, want.Err) {
			t.Errorf("%s: %v", asked[i], got.Err)
		}
		if got.Err, want.Err = nil, nil; got != want {
			t.Errorf("%s: %+v, want %+v", asked[i], got, want)
		}
	}
	if group := found[6]; !strings.Contains(group.Err.Error(), "GET /groups/{id}") {
		t.Errorf("of a group: %v", group.Err)
	}
	if _, err := s.recipients.Check(context.Background(), asked, "XX"); !errors.Is(err, account.ErrInvalidCountry) {
		t.Error(err)
	}
	many := make([]string, 1001) // the daily limit is 1,000
	for i := range many {
		many[i] = fmt.Sprint(5491166660000 + i)
	}
	if _, err := s.recipients.Check(context.Background(), many, ""); !errors.As(err, new(*account.SpentError)) {
		t.Error(err)
	}
	w.fault(fault.Fault{Kind: fault.Lookup, Backoff: 60})
	if _, err := s.recipients.Check(context.Background(), []string{"5491155550008"}, ""); !errors.As(err, new(*account.ThrottledError)) {
		t.Error(err)
	}
}

// Check asks WhatsApp for all LIDs in one query.
func TestCheckOfLIDs(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	asked := []string{server.LIDOf(friend) + "@lid", "1@lid", "2@lid"}
	for _, number := range []string{"5491155550001", "5491155550002"} {
		asked = append(asked, server.LIDOf(addPhone(t, w, number))+"@lid")
	}
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "usync", Code: 503, Every: 2}) // refuses the second query
	found, err := s.recipients.Check(t.Context(), asked, "")
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range found {
		if want := i == 0 || i > 2; c.Exists != want || c.Err != nil {
			t.Errorf("%+v", c)
		}
	}
}
