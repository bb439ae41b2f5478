package emulator

import (
	"errors"
	"slices"
	"testing"

	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/node/lib/testwait"
)

// A client's rejection ends a call on all of the account's devices. A phone's hang-up does too.
func TestCallsAreRejectedAndEnded(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	ctl := control.Dial("http://" + e.Addr())
	defer ctl.Close()
	c, other := pair(t, e, ana), pair(t, e, ana)
	placed, err := ctl.Call(t.Context(), beto, phone.CallRequest{To: ana, Video: true})
	if err != nil || placed.State != "ringing" {
		t.Fatal(placed, err)
	}
	offer := await(c, func(o *events.CallOffer) bool { return o.CallID == placed.ID })
	if offer.From != lidJID(beto) || offer.CallCreator != lidJID(beto) || offer.CallCreatorAlt != userJID(beto) || offer.Timestamp.IsZero() {
		t.Fatalf("%+v", offer)
	}
	if _, ok := offer.Data.GetOptionalChildByTag("video"); !ok {
		t.Fatal("the offer has no <video>")
	}
	if err := c.RejectCall(t.Context(), offer.From, offer.CallID); err != nil {
		t.Fatal(err)
	}
	await(other, func(e *events.CallTerminate) bool { return e.CallID == placed.ID && e.Reason == "rejected_elsewhere" })
	calls, err := ctl.Calls(t.Context(), beto)
	if err != nil || len(calls) != 1 || calls[0].State != "rejected" || calls[0].By != c.Store.ID.String() {
		t.Fatalf("%+v %v", calls, err)
	}
	if _, err := ctl.HangUp(t.Context(), beto, phone.CallRequest{ID: placed.ID}); !errors.Is(err, server.ErrConflict) {
		t.Fatal(err)
	}

	// A call that started and ended while a device was offline is queued for it.
	testwait.Eventually(t, "all stanzas to be acknowledged", func() bool { return e.Devices()[0].Queued+e.Devices()[1].Queued == 0 })
	c.disconnect()
	testwait.Eventually(t, "the device to disconnect", func() bool { return !e.Devices()[0].Connected })
	c.clearEvents()
	if placed, err = ctl.Call(t.Context(), beto, phone.CallRequest{To: ana}); err != nil {
		t.Fatal(err)
	}
	if placed, err = ctl.HangUp(t.Context(), beto, phone.CallRequest{ID: placed.ID, Reason: "timeout"}); err != nil ||
		placed.State != "ended" {
		t.Fatal(placed, err)
	}
	c.connect()
	for _, device := range []*client{c, other} {
		await(device, func(o *events.CallOffer) bool { return o.CallID == placed.ID })
		await(device, func(e *events.CallTerminate) bool { return e.CallID == placed.ID && e.Reason == "timeout" })
	}
	testwait.Eventually(t, "the queued call to be acknowledged", func() bool { return e.Devices()[0].Queued+e.Devices()[1].Queued == 0 })
}

// A caller on WhatsApp Web ignores a rejection, so the call rings until it is accepted on the phone or times out.
func TestWebCallerIgnoresRejection(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	ring := func(seconds int) string {
		t.Helper()
		placed, err := e.Call(beto, phone.CallRequest{To: ana, Web: true, Seconds: seconds})
		if err != nil {
			t.Fatal(err)
		}
		offer := await(c, func(o *events.CallOffer) bool { return o.CallID == placed.ID })
		if offer.RemotePlatform != "web" || offer.CallCreator.Device == 0 {
			t.Fatalf("%+v", offer)
		}
		if err := c.RejectCall(t.Context(), offer.From, offer.CallID); err != nil {
			t.Fatal(err)
		}
		return placed.ID
	}
	accepted := ring(0)
	testwait.Eventually(t, "the rejection to arrive", func() bool {
		return slices.ContainsFunc(e.Events(0), func(e referee.Event) bool { return e.Kind == referee.KindCall && e.Detail == "reject" })
	})
	if call, err := e.PickUp(ana, phone.CallRequest{ID: accepted}); err != nil || call.State != "accepted" {
		t.Fatal(call, err)
	}
	await(c, func(e *events.CallTerminate) bool { return e.CallID == accepted && e.Reason == "accepted_elsewhere" })
	unanswered := ring(1)
	await(c, func(e *events.CallTerminate) bool { return e.CallID == unanswered && e.Reason == "timeout" })
}

// Group members get an offer notice with the group's JID.
func TestGroupCallSendsOfferNotice(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	group, err := e.AddGroup("los dos", []string{beto, ana})
	if err != nil {
		t.Fatal(err)
	}
	placed, err := e.Call(beto, phone.CallRequest{To: group, Video: true})
	if err != nil {
		t.Fatal(err)
	}
	notice := await(c, func(o *events.CallOfferNotice) bool { return o.CallID == placed.ID })
	if notice.GroupJID.String() != group || notice.Media != "video" || notice.CallCreator != lidJID(beto) {
		t.Errorf("%+v", notice)
	}
	if _, err := e.HangUp(beto, phone.CallRequest{ID: placed.ID}); err != nil {
		t.Fatal(err)
	}
	await(c, func(e *events.CallTerminate) bool { return e.CallID == placed.ID && e.GroupJID.String() == group })
}
