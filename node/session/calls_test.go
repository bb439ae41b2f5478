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

func (acct *fakeAccount) RingingCall(_ context.Context, id string) ([]byte, error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	for _, e := range slices.Backward(acct.log) {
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

// ring makes a phone call the account, and waits until the session has handled the offer.
func (fx *fixture) ring(acct *fakeAccount, from string, c phone.CallRequest) (id string) {
	fx.t.Helper()
	before := acct.eventCount()
	if c.To == "" {
		c.To = mine
	}
	call, err := fx.emu.Call(from, c)
	if err != nil {
		fx.t.Fatal(err)
	}
	if received := fx.waitEvent(acct, before, account.EventCall); received["id"] != call.ID {
		fx.t.Fatalf("got event %v, want call %s", received, call.ID)
	}
	fx.waitDrained() // the session stores the event before it starts to track the call
	return call.ID
}

// callEndReasons returns the reasons of all call.ended events, in order.
func (acct *fakeAccount) callEndReasons() (reasons []string) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	for _, e := range acct.log {
		var end struct{ Reason string }
		if e.Name == account.EventCallEnded && json.Unmarshal(e.Payload, &end) == nil {
			reasons = append(reasons, end.Reason)
		}
	}
	return reasons
}

// Each call has exactly one call.ended event, whether it is missed, answered or declined on the phone, or rejected
// through the API. A call from WhatsApp Web keeps ringing after it is rejected.
func TestCallEndReasons(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	reject := func(id string) error { return s.Do(t.Context(), &account.RejectCall{ID: id}) }
	hangUp := func(who string) func(string) error {
		return func(id string) error { _, err := fx.emu.HangUp(who, phone.CallRequest{ID: id}); return err }
	}
	uncallable := func(id string) error {
		fx.sendStanza(`{"tag":"call","attrs":{"id":"R","t":"1800000000","from":"` + mine + `:7@s.whatsapp.net"},"content":[{"tag":"reject",
			"attrs":{"reason":"uncallable","call-id":"` + id + `","call-creator":"` + friend + `@s.whatsapp.net"}}]}`)
		return hangUp(friend)(id)
	}
	var want []string
	var last string
	for _, c := range []struct {
		name   string
		call   phone.CallRequest
		do     func(id string) error
		reason string
	}{
		{"the caller hangs up", phone.CallRequest{Video: true}, hangUp(friend), "missed"},
		{"the caller gives up", phone.CallRequest{Seconds: 1}, func(string) error { return nil }, "missed"},
		{"the phone answers", phone.CallRequest{},
			func(id string) error { _, err := fx.emu.PickUp(mine, phone.CallRequest{ID: id}); return err }, "answered"},
		{"another device can't take it", phone.CallRequest{}, uncallable, "missed"},
		{"the phone declines", phone.CallRequest{}, hangUp(mine), "rejected"},
		{"rejected through the API", phone.CallRequest{}, reject, "rejected"},
		{"rejected through the API, and keeps ringing", phone.CallRequest{Web: true}, reject, "rejected"},
	} {
		before, id := acct.eventCount(), fx.ring(acct, friend, c.call)
		if err := c.do(id); err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		end := fx.waitEvent(acct, before, account.EventCallEnded)
		if end["id"] != id || end["reason"] != c.reason || end["missed"] != (c.reason == "missed") || end["phone"] != friend ||
			end["chat"] != friend+"@s.whatsapp.net" || end["video"] != c.call.Video {
			t.Errorf("%s: %v", c.name, end)
		}
		fx.waitDrained() // the session stores the event before it marks the call as ended
		if err := reject(id); !errors.Is(err, account.ErrNoCall) {
			t.Errorf("%s: rejecting the ended call: got %v, want ErrNoCall", c.name, err)
		}
		want, last = append(want, c.reason), id
	}
	if err := hangUp(friend)(last); err != nil {
		t.Fatal(err)
	}
	fx.waitDrained()
	if got := acct.callEndReasons(); !slices.Equal(got, want) {
		t.Errorf("end reasons: got %q, want %q", got, want)
	}
	if err := reject("NOBODY"); !errors.Is(err, account.ErrNoCall) {
		t.Errorf("rejecting an unknown call: got %v, want ErrNoCall", err)
	}
}

// waitDrained waits until the session has acknowledged everything that WhatsApp has sent.
func (fx *fixture) waitDrained() {
	fx.t.Helper()
	fx.eventually("the queue to be empty", func() bool { return fx.emu.Devices()[0].Queued == 0 })
}

// The next owner can reject a call that was offered to its predecessor. A call that ended while the account was offline
// is missed, and one that is still ringing is rejected according to the settings.
func TestCallsSurviveFailover(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	restart := func() {
		t.Helper()
		s = fx.start(acct)
		fx.waitState(s, account.Ready)
	}
	id := fx.ring(acct, friend, phone.CallRequest{Video: true})
	stopNow(t, s)
	restart()
	if err := s.Do(t.Context(), &account.RejectCall{ID: id}); err != nil {
		t.Fatal(err)
	}
	if end := fx.waitEvent(acct, 0, account.EventCallEnded); end["reason"] != "rejected" || end["video"] != true {
		t.Errorf("got %v, want a rejected video call", end)
	}

	stopNow(t, s)
	acct.mu.Lock()
	acct.settings.RejectCalls, acct.settings.RejectCallsText = true, "Escribinos, por favor"
	acct.mu.Unlock()
	ended, err := fx.emu.Call(friend, phone.CallRequest{To: mine})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := fx.emu.HangUp(friend, phone.CallRequest{ID: ended.ID}); err != nil {
		t.Fatal(err)
	}
	ringing, err := fx.emu.Call(friend, phone.CallRequest{To: mine})
	if err != nil {
		t.Fatal(err)
	}
	restart()
	fx.eventually("both calls to end", func() bool { return len(acct.callEndReasons()) == 3 })
	if got := acct.callEndReasons(); !slices.Equal(got, []string{"rejected", "missed", "rejected"}) {
		t.Errorf("end reasons: got %q, want rejected, missed, rejected", got)
	}
	fx.eventually("WhatsApp to receive the rejection", func() bool {
		calls, err := fx.emu.Calls(friend)
		return err == nil && calls[len(calls)-1].ID == ringing.ID && calls[len(calls)-1].State == "rejected"
	})
	fx.eventually("the text", func() bool { return len(fx.inbox(friend)) == 1 })
	if got := fx.waitEvent(acct, 0, account.EventSent)["origin"]; got != "automatic" {
		t.Errorf("the text has the origin %v, want automatic", got)
	}
}

// If WhatsApp never reports the end of a call, the call counts as missed after the longest possible ring time.
func TestCallWithoutEndExpiresAsMissed(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	id := fx.ring(acct, friend, phone.CallRequest{})
	s.calls.Expire(id)
	s.calls.Expire(id)
	if got := acct.callEndReasons(); !slices.Equal(got, []string{"missed"}) {
		t.Errorf("end reasons: got %q, want missed", got)
	}
}

// An automatically rejected caller gets the configured text at most once an hour. Callers of a group get none.
func TestRejectedCallersGetAText(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	third := addPhone(t, fx, "5491100000003")
	group := fx.addFriendsGroup()
	set := func(text string) {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		acct.settings.RejectCalls, acct.settings.RejectCallsText = true, text
	}
	rejected := func(from string, c phone.CallRequest) {
		t.Helper()
		n := len(acct.callEndReasons())
		fx.ring(acct, from, c)
		fx.eventually("the call to be rejected", func() bool { return len(acct.callEndReasons()) == n+1 })
	}
	set("")
	rejected(third, phone.CallRequest{})
	set("Escribinos, por favor")
	rejected(friend, phone.CallRequest{To: group})
	rejected(friend, phone.CallRequest{})
	fx.eventually("the text", func() bool { return len(fx.inbox(friend)) == 1 })
	rejected(friend, phone.CallRequest{})
	rejected(third, phone.CallRequest{})
	fx.eventually("the other caller's text", func() bool { return len(fx.inbox(third)) == 1 })
	if inbox := fx.inbox(friend); len(inbox) != 1 || inbox[0].Text != "Escribinos, por favor" {
		t.Errorf("after two calls, the caller has %+v, want one text", inbox)
	}
	c := acct.call(t, fx.ring(acct, friend, phone.CallRequest{}))
	c.At = time.Now().Add(61 * time.Minute).UTC().Format(time.RFC3339)
	s.calls.Reply(&c, "Escribinos, por favor")
	fx.eventually("another text after an hour", func() bool { return len(fx.inbox(friend)) == 2 })
}

// call returns the call with an ID, as its call.received event describes it.
func (acct *fakeAccount) call(t *testing.T, id string) payload.Call {
	t.Helper()
	acct.mu.Lock()
	defer acct.mu.Unlock()
	for _, in := range acct.incoming {
		if c, err := payload.ParseCall(in.JSON); err == nil && in.Event == account.EventCall && in.MessageID == id {
			return c
		}
	}
	t.Fatalf("call %s is not stored", id)
	return payload.Call{}
}
