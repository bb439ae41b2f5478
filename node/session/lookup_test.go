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

// lookups returns how many lookups WhatsApp has received.
func (fx *fixture) lookups() (n int) {
	for _, e := range fx.emu.Events(0) {
		if e.Kind == referee.KindLookup {
			n++
		}
	}
	return n
}

// A throttled lookup doesn't mean that the number has no account. The send fails without further queries until
// WhatsApp's backoff ends, and then succeeds with the same key.
func TestThrottledLookupFailsSendTemporarily(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.setFault(fault.Fault{Kind: fault.Lookup, Backoff: 1, Count: 1})
	before := fx.lookups()
	send := func(key string) error {
		_, err := s.Send(context.Background(), keyedText(key, key))
		return err
	}
	var throttled *account.ThrottledError
	if err := send("a"); !errors.As(err, &throttled) || throttled.Remaining <= 0 || throttled.Remaining > time.Second {
		t.Fatalf("got %v, want a backoff of up to one second", err)
	}
	if err := send("b"); err != nil && !errors.As(err, &throttled) { // on a stalled machine the backoff may be over
		t.Fatal(err)
	} else if err != nil && fx.lookups() != before+1 {
		t.Errorf("got %d lookups while throttled, want 1", fx.lookups()-before)
	}
	fx.eventually("the send", func() bool {
		err := send("a")
		if err != nil && !errors.As(err, &throttled) {
			t.Fatal(err)
		}
		return err == nil
	})
	fx.eventually("the message", func() bool { return len(fx.inbox(friend)) > 0 })
}

// Throttling and locks apply to a WhatsApp account, and don't carry over to the one that is linked in its place.
func TestNewPairingResetsThrottlingAndLocks(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.setFault(fault.Fault{Kind: fault.Lookup, Backoff: 3600, Count: 1})
	if _, err := s.Send(t.Context(), keyedText("a", "a")); !errors.As(err, new(*account.ThrottledError)) {
		t.Fatal(err)
	}
	locked := func() bool {
		limits, _ := s.stores.ChatLimits.ChatLimits(t.Context())
		return !limits[account.ChatLock].IsZero()
	}
	fx.announceLock(true, time.Now().Add(time.Hour))
	fx.eventually("the lock to be stored", locked)
	if _, err := s.operator.Logout(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := s.operator.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	const other = "5491100000003"
	if _, err := fx.emu.AddPhone(other, "other"); err != nil {
		t.Fatal(err)
	}
	if _, err := fx.emu.Scan(t.Context(), other, fx.waitState(s, account.QRRequired).QR); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.Ready)
	if _, err := s.Send(t.Context(), keyedText("a", "a")); err != nil {
		t.Error(err)
	}
	if locked() {
		t.Error("the lock carried over to the new account")
	}
}

// A message reaches a person by either national form of the number, even if WhatsApp doesn't map one to the other. The
// next message needs no lookup, even at another owner.
func TestLookupFindsOtherForms(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	for _, c := range []struct{ written, known string }{
		{"541155550001", "5491155550001"}, {"5491155550002", "541155550002"},
		{"525512345678", "5215512345678"}, {"5511987654321", "551187654321"},
	} {
		if _, err := fx.emu.AddPhone(c.known, "Eva"); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Send(context.Background(), textTo(c.written, "hola")); err != nil {
			t.Fatalf("to %s, known as %s: %v", c.written, c.known, err)
		}
		lookups := fx.lookups()
		s.recipients.Forget(c.written) // like the next owner, which has only the store
		if _, err := s.Send(context.Background(), textTo(c.written, "otra vez")); err != nil || fx.lookups() != lookups {
			t.Errorf("got %v and %d more lookups, want neither", err, fx.lookups()-lookups)
		}
		fx.eventually("the messages", func() bool { return len(fx.inbox(c.known)) == 2 })
	}
	if _, err := fx.emu.AddPhone("5491155550003", "Ana", "541155550003"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Send(context.Background(), textTo("541155550003", "hola")); err != nil {
		t.Error(err)
	}
	if _, err := s.Send(context.Background(), textTo("541155550009", "hola")); !errors.Is(err, account.ErrNotOnWhatsApp) {
		t.Errorf("unknown number: got %v, want ErrNotOnWhatsApp", err)
	}
}

// If both forms have accounts, each receives only its own messages.
func TestLookupDistinguishesNationalForms(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	for _, number := range []string{"541155550001", "5491155550001"} {
		if _, err := fx.emu.AddPhone(number, number); err != nil {
			t.Fatal(err)
		}
	}
	for _, text := range []string{"uno", "dos"} {
		for _, number := range []string{"541155550001", "5491155550001"} {
			if _, err := s.Send(context.Background(), textTo(number, text+number)); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, number := range []string{"541155550001", "5491155550001"} {
		fx.eventually("the messages", func() bool { return len(fx.inbox(number)) == 2 })
		for i, text := range []string{"uno", "dos"} {
			if got := fx.inbox(number)[i].Text; got != text+number {
				t.Errorf("%s received %q", number, got)
			}
		}
	}
}

// A repeated send returns the stored message ID even if WhatsApp throttles the lookup of its recipient.
func TestRetrySucceedsWhileLookupsAreThrottled(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	if _, err := fx.emu.AddPhone("5491155550001", "Eva"); err != nil {
		t.Fatal(err)
	}
	text := textTo("541155550001", "hola")
	sent, err := s.Send(context.Background(), text)
	if err != nil {
		t.Fatal(err)
	}
	s.recipients.Forget("541155550001")
	_ = acct.PutForm(context.Background(), "541155550001", "")
	fx.setFault(fault.Fault{Kind: fault.Lookup, Backoff: 60})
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

// A lookup doesn't delay other messages, because it finishes before the message takes the send lock.
func TestLookupDoesNotNeedSendLock(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	before := fx.lookups()
	if err := s.sender.Lock(t.Context()); err != nil { // another send is in progress
		t.Fatal(err)
	}
	sent := make(chan error, 1)
	go func() { _, err := s.Send(context.Background(), keyedText("a", "a")); sent <- err }()
	fx.eventually("the lookup", func() bool { return fx.lookups() > before })
	s.sender.Unlock()
	if err := <-sent; err != nil {
		t.Fatal(err)
	}
	lookups := fx.lookups()
	if _, err := s.Send(context.Background(), keyedText("b", "b")); err != nil || fx.lookups() != lookups {
		t.Errorf("got %v and %d lookups for a number whose LID is stored, want neither", err, fx.lookups()-lookups)
	}
}

// People who hide their phone number can be reached by the LID from their events.
func TestSendToAHiddenNumber(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	lid := server.LIDOf(friend) + "@lid"
	if _, err := s.Send(context.Background(), textTo(lid, "hola")); err != nil {
		t.Fatal(err)
	}
	fx.eventually("the message", func() bool { return len(fx.inbox(friend)) == 1 })
	acct.mu.Lock()
	last := acct.log[len(acct.log)-1]
	for i := len(acct.log) - 1; last.Name != account.EventSent; i-- {
		last = acct.log[i]
	}
	acct.mu.Unlock()
	var event struct {
		Chat  string  `json:"chat"`
		Phone *string `json:"phone"`
		LID   *string `json:"lid"`
	}
	err := json.Unmarshal(last.Payload, &event)
	if err != nil || event.Chat != lid || event.Phone != nil || event.LID == nil || *event.LID != lid {
		t.Errorf("%s %v", last.Payload, err)
	}
	if _, err := s.Send(context.Background(), textTo("123456789012345@lid", "hola")); !errors.Is(err, account.ErrLIDUnknown) {
		t.Errorf("unknown LID: got %v, want ErrLIDUnknown", err)
	}
}

// A typed code links the account even if the caller gives the other national form of its number.
func TestPairingCodeForOtherForms(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	if _, err := fx.emu.AddPhone("5491155550001", "Eva"); err != nil {
		t.Fatal(err)
	}
	s := fx.start(newFakeAccount(t))
	fx.waitState(s, account.QRRequired)
	if _, err := s.pairer.PairByCode(context.Background(), "541155550009"); !errors.Is(err, account.ErrInvalidPhone) {
		t.Fatalf("unknown number: got %v, want ErrInvalidPhone", err)
	}
	pairing, err := s.pairer.PairByCode(context.Background(), "+54 11 5555-0001")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := fx.emu.EnterCode(context.Background(), "5491155550001", pairing.Code); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.Ready)
}

// Check returns one result per input, in order, and marks inputs that aren't numbers.
func TestCheckReturnsResultPerInput(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	if _, err := fx.emu.AddPhone("5491155550001", "Eva"); err != nil {
		t.Fatal(err)
	}
	if err := fx.emu.SetNames("5491155550001", "Panaderia Eva", "eva"); err != nil {
		t.Fatal(err)
	}
	fx.must(fx.emu.SetNames(friend, "Optica Sol", "sol"))
	lid := func(number string) string { return server.LIDOf(number) + "@lid" }
	inputs := []string{"Eva", "011 5555-0001", "+" + friend, "5491155550009", lid(friend), "1@lid", "1-2@g.us", friend}
	found, err := s.recipients.Check(context.Background(), inputs, "AR")
	if err != nil || len(found) != len(inputs) {
		t.Fatal(found, err)
	}
	other := account.Contact{Exists: true, Phone: friend, LID: lid(friend), JID: friend + "@s.whatsapp.net",
		Business: "Optica Sol", Username: "sol"}
	for i, want := range []account.Contact{
		{Err: account.ErrInvalidRecipient},
		{Exists: true, Phone: "5491155550001", LID: lid("5491155550001"), JID: "5491155550001@s.whatsapp.net",
			Business: "Panaderia Eva", Username: "eva"},
		other, {}, {Exists: true, LID: lid(friend), JID: lid(friend), Business: "Optica Sol", Username: "sol"},
		{}, {Err: account.ErrInvalidRecipient}, other,
	} {
		got := found[i]
		if want.Input = inputs[i]; !errors.Is(got.Err, want.Err) {
			t.Errorf("%s: %v", inputs[i], got.Err)
		}
		if got.Err, want.Err = nil, nil; got != want {
			t.Errorf("%s: %+v, want %+v", inputs[i], got, want)
		}
	}
	if group := found[6]; !strings.Contains(group.Err.Error(), "GET /groups/{id}") {
		t.Errorf("group: got %v, want a pointer to the groups route", group.Err)
	}
	if _, err := s.recipients.Check(context.Background(), inputs, "XX"); !errors.Is(err, account.ErrInvalidCountry) {
		t.Error(err)
	}
	many := make([]string, 1001) // the daily limit is 1,000
	for i := range many {
		many[i] = fmt.Sprint(5491166660000 + i)
	}
	if _, err := s.recipients.Check(context.Background(), many, ""); !errors.As(err, new(*account.DailyLimitError)) {
		t.Error(err)
	}
	fx.setFault(fault.Fault{Kind: fault.Lookup, Backoff: 60})
	if _, err := s.recipients.Check(context.Background(), []string{"5491155550008"}, ""); !errors.As(err, new(*account.ThrottledError)) {
		t.Error(err)
	}
}

func TestCheckBatchesLIDs(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	inputs := []string{server.LIDOf(friend) + "@lid", "1@lid", "2@lid"}
	for _, number := range []string{"5491155550001", "5491155550002"} {
		inputs = append(inputs, server.LIDOf(addPhone(t, fx, number))+"@lid")
	}
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "usync", Code: 503, Every: 3}) // allows one query for devices and one for names
	found, err := s.recipients.Check(t.Context(), inputs, "")
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range found {
		if want := i == 0 || i > 2; c.Exists != want || c.Err != nil {
			t.Errorf("%+v", c)
		}
	}
}
