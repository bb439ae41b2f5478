package emulator

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
)

const yesButton, noButton = `{"id":"y","display_text":"Yes"}`, `{"id":"n","display_text":"No"}`

func replyButtons(params ...string) *waE2E.Message {
	flow := &waE2E.InteractiveMessage_NativeFlowMessage{}
	for _, p := range params {
		button := &waE2E.InteractiveMessage_NativeFlowMessage_NativeFlowButton{Name: new("quick_reply"), ButtonParamsJSON: &p}
		flow.Buttons = append(flow.Buttons, button)
	}
	return &waE2E.Message{InteractiveMessage: &waE2E.InteractiveMessage{
		Body:               &waE2E.InteractiveMessage_Body{Text: new("Confirm?")},
		InteractiveMessage: &waE2E.InteractiveMessage_NativeFlowMessage_{NativeFlowMessage: flow},
	}}
}

func bizNode(flow string) node {
	return el("biz", nil, el("interactive", attrs{"type": "native_flow", "v": "1"}, el("native_flow", attrs{"v": "9", "name": flow})))
}

func (c chat) checkRejected(code int, m *waE2E.Message, nodes ...node) {
	c.t.Helper()
	_, err := c.trySend(m, nodes...)
	if !errors.Is(err, whatsmeow.ErrServerReturnedError) || !strings.HasSuffix(err.Error(), fmt.Sprint(code)) {
		c.t.Errorf("got %v, want error %d", err, code)
	}
}

func TestOnlyButtonsOfTheMixedFlowAreShown(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	buttons := replyButtons(yesButton, noButton)
	c.checkRejected(405, &waE2E.Message{ButtonsMessage: &waE2E.ButtonsMessage{}})
	c.checkRejected(405, &waE2E.Message{ListMessage: &waE2E.ListMessage{}})
	c.checkRejected(473, buttons, bizNode("cta_url"))
	c.checkRejected(479, buttons, el("biz", nil, el("interactive", attrs{"type": "native_flow", "v": "1"})))
	c.checkHidden(c.send(buttons), "without a native flow")

	got := c.shown(c.send(buttons, bizNode("mixed")))
	want := []phone.Button{{ID: "y", Text: "Yes"}, {ID: "n", Text: "No"}}
	if got.Type != "buttons" || got.Text != "Confirm?" || !slices.Equal(got.Buttons, want) || got.Problem != "" {
		t.Errorf("got %s", toJSON(t, got))
	}
	checkProblem(t, "no text", c.shown(c.send(replyButtons(`{"id":"y"}`), bizNode("mixed"))).Problem, "lacks id or display_text")
	checkProblem(t, "twice", c.shown(c.send(replyButtons(yesButton, yesButton), bizNode("mixed"))).Problem, "equal IDs")
}

func TestButtonsFaultRejectsOnlyButtons(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	for _, code := range []int{405, 473, 479} {
		setFault(t, c.e, fault.Fault{Kind: fault.Buttons, Number: ana, Code: fault.Code(code), Count: 1})
		c.shown(c.send(textMessage("1. Yes")))
		c.checkRejected(code, replyButtons(yesButton), bizNode("mixed"))
	}
	c.shown(c.send(replyButtons(yesButton), bizNode("mixed")))
}

func TestPhonesTapButtons(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	target := c.send(replyButtons(yesButton, noButton), bizNode("mixed"))
	tap := func(template bool) *waE2E.Message {
		id, err := c.ctl.Tap(t.Context(), beto, phone.SendRequest{ID: target, Button: "n", Template: template})
		if err != nil {
			t.Fatal(err)
		}
		return awaitID(c.client, id).Message
	}
	if got := tap(false).GetInteractiveResponseMessage(); got.GetBody().GetText() != "No" ||
		got.GetNativeFlowResponseMessage().GetParamsJSON() != noButton || got.GetContextInfo().GetStanzaID() != target {
		t.Errorf("got %v", got)
	}
	if got := tap(true).GetTemplateButtonReplyMessage(); got.GetSelectedID() != "n" || got.GetSelectedDisplayText() != "No" ||
		got.GetSelectedIndex() != 1 || got.GetContextInfo().GetStanzaID() != target {
		t.Errorf("got %v", got)
	}
	if _, err := c.ctl.Tap(t.Context(), beto, phone.SendRequest{ID: target, Button: "maybe"}); err == nil {
		t.Error("a button that doesn't exist was tapped")
	}
}
