package emulator

import (
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/phone"
)

const pinAll, unpinAll = waE2E.PinInChatMessage_PIN_FOR_ALL, waE2E.PinInChatMessage_UNPIN_FOR_ALL

// pin pins or unpins a message from the linked device. An empty author means the device's own account.
func (c chat) pin(kind waE2E.PinInChatMessage_Type, author types.JID, id string, seconds uint32) string {
	c.t.Helper()
	return c.send(&waE2E.Message{
		PinInChatMessage:   &waE2E.PinInChatMessage{Key: c.client.BuildMessageKey(c.to, author, id), Type: &kind},
		MessageContextInfo: &waE2E.MessageContextInfo{MessageAddOnDurationInSecs: &seconds},
	})
}

func TestPhonesShowPinsAndUnpins(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	id, want := c.send(textMessage("Rules")), phone.Pin{By: ana, Seconds: 86_400}
	c.pin(pinAll, types.EmptyJID, id, 86_400)
	if got := c.shown(id); got.Pin == nil || *got.Pin != want || got.Problem != "" {
		t.Errorf("after the pin: %s", toJSON(t, got))
	}
	c.pin(unpinAll, types.EmptyJID, id, 0)
	if got := c.shown(id); got.Pin != nil {
		t.Errorf("after the unpin: %s", toJSON(t, got))
	}

	theirs, err := c.e.SendMessage(beto, ana, "Address")
	if err != nil {
		t.Fatal(err)
	}
	got := c.shown(c.pin(pinAll, c.to, theirs, 86_400))
	if got.Type != "pin" || got.ReplyTo.ID != theirs || *got.Pin != want || got.Problem != "" {
		t.Errorf("pin of the phone's own message: %s", toJSON(t, got))
	}
	checkProblem(t, "wrong author", c.shown(c.pin(pinAll, types.EmptyJID, theirs, 86_400)).Problem, "names no message")
	checkProblem(t, "unknown ID", c.shown(c.pin(unpinAll, c.to, "UNKNOWN", 0)).Problem, "names no message")
}

func TestOnlyTheSenderSeesAPinWithoutAValidDuration(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	for seconds, problem := range map[uint32]string{0: "a pin for 0 seconds", 60: "a pin for 60 seconds"} {
		id := c.send(textMessage("Rules"))
		c.checkHidden(c.pin(pinAll, types.EmptyJID, id, seconds), problem)
		if got := c.shown(id); got.Pin != nil {
			t.Errorf("the recipient sees %+v", got.Pin)
		}
		own := awaitSentCopy(t, c.e, ana, id, func(m phone.SentCopy) bool { return m.Pin != nil })
		checkProblem(t, "the sender's copy", own.Problem, problem)
	}
}

func TestPhonesPinAndUnpin(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	target := c.send(textMessage("Rules"))
	id, err := c.ctl.Pin(t.Context(), beto, phone.SendRequest{ID: target})
	if err != nil {
		t.Fatal(err)
	}
	got := awaitID(c.client, id)
	if pin := got.Message.GetPinInChatMessage(); pin.GetType() != pinAll || pin.GetKey().GetID() != target || pin.GetKey().GetFromMe() ||
		got.Message.GetMessageContextInfo().GetMessageAddOnDurationInSecs() != 604_800 || got.Info.Edit != types.EditAttributePinInChat {
		t.Errorf("got %v with the edit attribute %q", got.Message, got.Info.Edit)
	}
	if id, err = c.ctl.Unpin(t.Context(), beto, phone.SendRequest{ID: target}); err != nil {
		t.Fatal(err)
	}
	if pin := awaitID(c.client, id).Message.GetPinInChatMessage(); pin.GetType() != unpinAll || pin.GetKey().GetID() != target {
		t.Errorf("got %v", pin)
	}
	if _, err = c.ctl.Pin(t.Context(), beto, phone.SendRequest{ID: target, Seconds: 60}); err == nil {
		t.Error("a pin for a minute was sent")
	}
}
