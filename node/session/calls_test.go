package session

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
	"session-manager/node/payload"
)

func (m *memory) RingingCall(_ context.Context, id string) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, e := range slices.Backward(m.log) {
		var call struct{ ID string }
		if _ = json.Unmarshal(e.Payload, &call); call.ID != id {
			continue
		}
		if e.Name == account.EventCall {
			return e.Payload, nil
		}
		break
	}
	return nil, account.ErrNoCall
}

// ring has somebody call the account, and waits until that is an event.
func (w *world) ring(m *memory, from string, c phone.Calling) (id string) {
	w.t.Helper()
	before := m.events()
	if c.To == "" {
		c.To = mine
	}
	call, err := w.emu.Call(from, c)
	if err != nil {
		w.t.Fatal(err)
	}
	if received := w.happened(m, before, account.EventCall); received["id"] != call.ID {
		w.t.Fatalf("%v instead of call %s", received, call.ID)
	}
	return call.ID
}

// ends returns why calls have ended, in order.
func (m *memory) ends() (reasons []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, e := range m.log {
		var end struct{ Reason string }
		if e.Name == account.EventCallEnded && json.Unmarshal(e.Payload, &end) == nil {
			reasons = append(reasons, end.Reason)
		}
	}
	return reasons
}

// A call ends once for the account: nobody has taken it, or the phone has taken or refused it, or a caller of the API has rejected it. One
// from WhatsApp Web rings on after that.
func TestHowCallsEnd(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	reject := func(id string) error { return s.Do(t.Context(), &account.RejectCall{ID: id}) }
	hangUp := func(who string) func(string) error {
		return func(id string) error { _, err := w.emu.HangUp(who, phone.Calling{ID: id}); return err }
	}
	var want []string
	var last string
	for _, c := range []struct {
		name   string
		call   phone.Calling
		do     func(id string) error
		reason string
	}{
		{"the caller hangs up", phone.Calling{Video: true}, hangUp(friend), "missed"},
		{"the caller gives up", phone.Calling{Seconds: 1}, func(string) error { return nil }, "missed"},
		{"the phone takes it", phone.Calling{},
			func(id string) error { _, err := w.emu.PickUp(mine, phone.Calling{ID: id}); return err }, "answered"},
		{"the phone refuses it", phone.Calling{}, hangUp(mine), "rejected"},
		{"it is rejected", phone.Calling{}, reject, "rejected"},
		{"it is rejected, and rings on", phone.Calling{Web: true}, reject, "rejected"},
	} {
		before, id := m.events(), w.ring(m, friend, c.call)
		if err := c.do(id); err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		end := w.happened(m, before, account.EventCallEnded)
		if end["id"] != id || end["reason"] != c.reason || end["missed"] != (c.reason == "missed") || end["phone"] != friend ||
			end["chat"] != friend+"@s.whatsapp.net" || end["video"] != c.call.Video {
			t.Errorf("%s: %v", c.name, end)
		}
		if err := reject(id); !errors.Is(err, account.ErrNoCall) {
			t.Errorf("%s, and is rejected again: %v", c.name, err)
		}
		want, last = append(want, c.reason), id
	}
	if err := hangUp(friend)(last); err != nil {
		t.Fatal(err)
	}
	w.settle(s)
	if got := m.ends(); !slices.Equal(got, want) {
		t.Errorf("calls have ended by %q, want %q", got, want)
	}
	if err := reject("NOBODY"); !errors.Is(err, account.ErrNoCall) {
		t.Errorf("a call that there never was: %v", err)
	}
}

// settle waits until the session has handled all that WhatsApp has sent so far.
func (w *world) settle(s *Session) {
	w.t.Helper()
	w.eventually("the queue to be empty", func() bool { return w.emu.Devices()[0].Queued == 0 })
}

// The next owner rejects a call that its predecessor was offered. A call that was over before it came is missed, and one that still rings
// then is rejected as the settings say.
func TestCallsOverAFailover(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	restart := func() {
		t.Helper()
		s = w.start(m)
		w.waitFor(s, account.Ready)
	}
	id := w.ring(m, friend, phone.Calling{Video: true})
	stopNow(t, s)
	restart()
	if err := s.Do(t.Context(), &account.RejectCall{ID: id}); err != nil {
		t.Fatal(err)
	}
	if end := w.happened(m, 0, account.EventCallEnded); end["reason"] != "rejected" || end["video"] != true {
		t.Errorf("it has ended as %v", end)
	}

	stopNow(t, s)
	m.mu.Lock()
	m.set.RejectCalls, m.set.RejectCallsText = true, "Escribinos, por favor"
	m.mu.Unlock()
	over, err := w.emu.Call(friend, phone.Calling{To: mine})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.emu.HangUp(friend, phone.Calling{ID: over.ID}); err != nil {
		t.Fatal(err)
	}
	rings, err := w.emu.Call(friend, phone.Calling{To: mine})
	if err != nil {
		t.Fatal(err)
	}
	restart()
	w.eventually("both calls to end", func() bool { return len(m.ends()) == 3 })
	if got := m.ends(); !slices.Equal(got, []string{"rejected", "missed", "rejected"}) {
		t.Errorf("calls have ended by %q", got)
	}
	w.eventually("WhatsApp to hear that", func() bool {
		calls, err := w.emu.Calls(friend)
		return err == nil && calls[len(calls)-1].ID == rings.ID && calls[len(calls)-1].State == "rejected"
	})
	w.eventually("the text", func() bool { return len(w.inbox(friend)) == 1 })
}

// If WhatsApp never says how a call has ended, it is missed once no call can ring for so long.
func TestACallOfWhichNothingIsHeard(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	id := w.ring(m, friend, phone.Calling{})
	s.calls.Expire(id)
	s.calls.Expire(id)
	if got := m.ends(); !slices.Equal(got, []string{"missed"}) {
		t.Errorf("it has ended by %q", got)
	}
}

// Who was rejected by the settings gets one text an hour, if one is set. Who has called a group gets none.
func TestRejectedCallersGetAText(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	third := addPhone(t, w, "5491100000003")
	group := w.ofTwo()
	set := func(text string) {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.set.RejectCalls, m.set.RejectCallsText = true, text
	}
	rejected := func(from string, c phone.Calling) {
		t.Helper()
		n := len(m.ends())
		w.ring(m, from, c)
		w.eventually("the call to be rejected", func() bool { return len(m.ends()) == n+1 })
	}
	set("")
	rejected(third, phone.Calling{})
	set("Escribinos, por favor")
	rejected(friend, phone.Calling{To: group})
	rejected(friend, phone.Calling{})
	w.eventually("the text", func() bool { return len(w.inbox(friend)) == 1 })
	rejected(friend, phone.Calling{})
	rejected(third, phone.Calling{})
	w.eventually("the other's text", func() bool { return len(w.inbox(third)) == 1 })
	if inbox := w.inbox(friend); len(inbox) != 1 || inbox[0].Text != "Escribinos, por favor" {
		t.Errorf("who has called twice got %+v", inbox)
	}
	c := m.call(t, w.ring(m, friend, phone.Calling{}))
	c.At = time.Now().Add(61 * time.Minute).UTC().Format(time.RFC3339)
	s.calls.Reply(&c, "Escribinos, por favor")
	w.eventually("another text after an hour", func() bool { return len(w.inbox(friend)) == 2 })
}

// call returns the call with an ID, as its call.received event describes it.
func (m *memory) call(t *testing.T, id string) payload.Call {
	t.Helper()
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, in := range m.incoming {
		if c, err := payload.ParseCall(in.JSON); err == nil && in.Event == account.EventCall && in.MessageID == id {
			return c
		}
	}
	t.Fatalf("call %s is not stored", id)
	return payload.Call{}
}
