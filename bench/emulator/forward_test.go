package emulator

import (
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/bench/emulator/phone"
)

func TestPhonesShowTheForwardingLabel(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	send := func(flag bool) phone.Message {
		info := &waE2E.ContextInfo{IsForwarded: &flag, ForwardingScore: new(uint32(2))}
		return c.shown(c.send(&waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{Text: new("News"), ContextInfo: info}}))
	}
	if got := send(true); !got.Forwarded || got.ForwardingScore != 2 || got.Problem != "" {
		t.Errorf("got %+v", got)
	}
	checkProblem(t, "score alone", send(false).Problem, "without isForwarded")
}

func TestPhonesSendForwardedMessages(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	id, err := c.ctl.Write(t.Context(), beto, phone.SendRequest{To: ana, Text: "News", ForwardingScore: 4})
	if err != nil {
		t.Fatal(err)
	}
	info := awaitID(c.client, id).Message.GetExtendedTextMessage().GetContextInfo()
	if !info.GetIsForwarded() || info.GetForwardingScore() != 4 {
		t.Errorf("got %v", info)
	}
}
