package n8n

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

// action is one use of the action node, on the trigger's item.
type action struct {
	name       string
	action     string // resource and operation
	parameters object
	output     string                   // text that the JSON of the node's items must contain
	shown      func(phone.Message) bool // matches the message that the action sends, if it sends one
}

// actions returns a use of each operation and message type that echoFlow doesn't have. The group is one that the account is in.
func (c *chat) actions(group string) []action {
	const to, id, sent = "={{ $json.chat }}", "={{ $json.id }}", `"message_id"`
	return []action{
		{"Text", "message.send", object{"to": c.number, "messageType": "text", "text": "Hello"}, sent,
			func(m phone.Message) bool { return m.Text == "Hello" }},
		{"File from a URL", "message.send",
			object{"to": to, "messageType": "file", "fileSource": "url", "fileUrl": c.relay.URL + pdfPath, "caption": "By URL"}, sent,
			func(m phone.Message) bool { return isSamplePDF(m) && m.Caption == "By URL" }},
		{"Location", "message.send", object{"to": to, "messageType": "location", "latitude": -34.6, "longitude": -58.4}, sent,
			func(m phone.Message) bool {
				return m.Location != nil && m.Location.Latitude == -34.6 && m.Location.Longitude == -58.4
			}},
		{"Contact", "message.send", object{"to": to, "messageType": "contact", "contactName": "Eva", "contactPhone": "5491100000002"}, sent,
			func(m phone.Message) bool { return len(m.Contacts) == 1 && m.Contacts[0].Phone == "5491100000002" }},
		{"Poll", "message.send",
			object{"to": to, "messageType": "poll", "pollName": "When?", "pollOptions": []string{"Now", "Later"}}, sent,
			func(m phone.Message) bool {
				return m.Poll != nil && slices.Equal(m.Poll.Options, []string{"Now", "Later"})
			}},
		{"Schedule", "message.schedule",
			object{"to": to, "messageType": "text", "text": "Scheduled", "sendAt": time.Now().Add(5 * time.Second).Format(time.RFC3339)},
			`"send_at"`, func(m phone.Message) bool { return m.Text == "Scheduled" }},
		{"React", "message.react", object{"chat": to, "messageId": id, "emoji": "👍"}, sent,
			func(m phone.Message) bool { return m.Type == "reaction" && m.Text == "👍" }},
		{"Download", "message.download", object{"binaryProperty": "copy"}, "", nil},
		{"List messages", "message.getAll", object{"chat": to, "returnAll": true}, pdfName, nil},
		{"List chats", "chat.getAll", object{"returnAll": true}, c.number, nil},
		{"Mark as read", "chat.markRead", object{"chat": to}, "", nil},
		{"Typing", "chat.typing", object{"chat": to}, "", nil},
		{"Check a number", "contact.check", object{"number": c.number}, c.number + "@s.whatsapp.net", nil},
		{"List groups", "group.getAll", object{}, group, nil},
		{"Status", "account.getStatus", object{}, "READY", nil},
	}
}

func (f *fixture) checkActions(ctx context.Context) error {
	c, err := f.newChat(ctx)
	if err != nil {
		return err
	}
	group, err := f.cluster.Emulator.AddGroup(ctx, "Team", []string{c.number, cluster.NumberOf(accountID)})
	if err != nil {
		return err
	}
	w, actions := f.newFlow(), c.actions(group)
	for _, a := range actions {
		w.addAction(a.name, a.action, a.parameters)
		w.connect(triggerName, 0, a.name)
	}
	// Sending the downloaded file shows that its bytes are intact.
	resend := action{name: "Send the download", shown: func(m phone.Message) bool { return isSamplePDF(m) && m.Caption == "Copy" }}
	w.addAction(resend.name, "message.send", object{"to": c.number, "messageType": "file", "binaryProperty": "copy", "caption": "Copy"})
	w.connect("Download", 0, resend.name)
	actions = append(actions, resend)
	if err := c.activate(ctx, w); err != nil {
		return err
	}
	if err := c.write(ctx, pdfMessage()); err != nil {
		return err
	}
	executions, err := c.awaitExecutions(ctx, "success")
	if err != nil {
		return err
	}
	sends := slices.DeleteFunc(slices.Clone(actions), func(a action) bool { return a.shown == nil })
	inbox, err := c.awaitInbox(ctx, len(sends))
	if err != nil {
		return err
	}
	for _, a := range actions {
		var output strings.Builder
		for _, item := range executions[0].output(a.name) {
			output.Write(item)
		}
		if output.Len() == 0 || !strings.Contains(output.String(), a.output) {
			err = errors.Join(err, fmt.Errorf("%s: the output is %.500q, want an item that contains %q", a.name, output.String(), a.output))
		}
		if a.shown != nil && !slices.ContainsFunc(inbox, a.shown) {
			err = errors.Join(err, fmt.Errorf("%s: the phone doesn't show the message", a.name))
		}
	}
	return err
}
