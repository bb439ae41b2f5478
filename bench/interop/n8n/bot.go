package n8n

import (
	"context"
	"fmt"
	"strings"

	"session-manager/bench/emulator/phone"
)

// checkBot runs a flow that replies to a burst, pauses itself, and tries to reply again.
func (f *fixture) checkBot(ctx context.Context) error {
	const chat = "={{ $('" + triggerName + "').item.json.chat }}"
	options := object{"markdown": true, "unlessBotPaused": true}
	w := f.newFlow()
	w.Nodes[0]["parameters"] = object{"options": object{"quietSeconds": 3, "unlessBotPaused": true}}
	previous := triggerName
	for _, a := range []action{
		{name: "Reply", action: "message.reply", parameters: object{"text": "=**Got** {{ $json.display_text }}", "options": options}},
		{name: "Typing", action: "chat.typing", parameters: object{"chat": chat, "seconds": 5}},
		{name: "Pause", action: "chat.pauseBot", parameters: object{"chat": chat}},
		{name: "Too late", action: "message.send", parameters: object{"to": chat, "text": "Too late", "options": options}},
		{name: "Resume", action: "chat.resumeBot", parameters: object{"chat": chat}},
		{name: "Back", action: "message.send", parameters: object{"to": chat, "text": "Back", "options": options}},
	} {
		w.addAction(a.name, a.action, a.parameters)
		w.connect(previous, 0, a.name)
		previous = a.name
	}

	c, err := f.startChat(ctx, w)
	if err != nil {
		return err
	}
	if err := c.write(ctx, phone.SendRequest{Text: "one"}, phone.SendRequest{Text: "two"}); err != nil {
		return err
	}
	c.extraRuns = -1
	if _, err := c.awaitExecutions(ctx, "success"); err != nil {
		return err
	}

	inbox, err := c.awaitInbox(ctx, 2)
	if err == nil && (len(inbox) != 2 || inbox[0].Text != "*Got* one\ntwo" || inbox[1].Text != "Back") {
		err = fmt.Errorf("the phone shows %+v, want the reply to the burst and the message after the pause", inbox)
	}
	return err
}

// checkErrorOutput runs a flow that fails to write to an unknown number, and then replies with the failed item's fields.
func (f *fixture) checkErrorOutput(ctx context.Context) error {
	w := f.newFlow()
	w.addAction("Unknown number", "message.send", object{"to": "5491199999999", "text": "Hello"})
	w.Nodes[len(w.Nodes)-1]["onError"] = "continueErrorOutput"
	w.addAction("Report", "message.reply", object{"text": "={{ $json.text }}: {{ $json.error }}"})
	w.connect(triggerName, 0, "Unknown number")
	w.connect("Unknown number", 1, "Report")

	c, err := f.startChat(ctx, w)
	if err != nil {
		return err
	}
	if err := c.write(ctx, phone.SendRequest{Text: "Order 7"}); err != nil {
		return err
	}
	if _, err := c.awaitExecutions(ctx, "success"); err != nil {
		return err
	}

	const want = "Order 7: NOT_ON_WHATSAPP"
	inbox, err := c.awaitInbox(ctx, 1)
	if err == nil && !strings.HasPrefix(inbox[0].Text, want) {
		err = fmt.Errorf("the reply is %q, want it to start with %q", inbox[0].Text, want)
	}
	return err
}
