package cloud

import (
	"cmp"
	"context"
	"encoding/json"
	"time"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/router/call"
)

const (
	// patience is how many seconds a message may wait for its account's pace: this software doesn't repeat what was refused.
	patience = "20"
	// maxCallbackData is how many characters a caller may have repeated in a message's statuses.
	maxCallbackData = 512
)

// Messages answers POST /{id}/messages, by which messages are sent, and marked as read.
func (d *Desk) Messages(ctx context.Context, q *call.Call) call.Answer {
	in := read(q)
	if in.text("status") == "read" {
		return in.reportUnread(d.markRead(ctx, q, in))
	}
	input := cmp.Or(in.text("to"), in.text("recipient"))
	if input == "" {
		in.fail(missing, "to is missing: a phone number with its country code, or a group's ID")
	}
	route, m, args := compose(in, input)
	if file, _ := m["file"].(map[string]string); file["media_id"] != "" {
		if id, ok := cloudapi.ParseMediaID(file["media_id"]); !ok || id.Cliente != q.Cliente {
			in.fail(badFile, "This account has no file with the ID %q", file["media_id"])
		}
	}
	if in.isWrong() {
		return refuse(q, in.then.fault, in.then.details)
	}
	if quoted := cloudapi.ParseMessageID(in.object("context").text("message_id")); quoted != "" && m["to"] != nil {
		_, ok, err := d.find(ctx, q.Cliente, quoted, recipient(input))
		if err != nil {
			return q.Refuse(codes.StoreUnavailable)
		}
		if ok { // else it goes out without a quotation
			m["reply_to"] = quoted
		}
	}
	ignored := in.used.unread()
	if m["reply_to"] == nil && in.object("context").text("message_id") != "" {
		ignored = append(ignored, "context.message_id")
	}
	if why := rejection(in, ignored); why != "" {
		args = append(args, call.Arg{Name: call.Rejection, Value: why})
	}
	a := answerSent(input, d.send(q, route, m, args))
	a.Ignore(ignored)
	return a
}

// compose returns the native request that a message becomes.
func compose(in object, input string) (route string, m message, args []call.Arg) {
	kind := cmp.Or(in.text("type"), "text")
	if kind == "reaction" {
		r := in.object("reaction")
		id := cloudapi.ParseMessageID(r.need("message_id"))
		return "POST /messages/{id}/reaction", message{"chat": recipient(input), "emoji": r.text("emoji")}, []call.Arg{{Name: "id", Value: id}}
	}
	m = message{"to": recipient(input)}
	if say, ok := kinds[kind]; ok {
		say(in, m)
	} else {
		in.fail(unsupported, "There is no type %q: want text, image, video, audio, document, sticker, location, contacts, reaction, "+
			"interactive or template", kind)
	}
	if data := in.text("biz_opaque_callback_data"); utf8.RuneCountInString(data) > maxCallbackData {
		in.fail(wrong, "biz_opaque_callback_data has %d characters at most", maxCallbackData)
	} else if data != "" {
		m["callback_data"] = data
	}
	return "POST /send", m, nil
}

// recipient returns what the product's own API calls a recipient.
func recipient(input string) string {
	if to, ok := cloudapi.ParseUserID(input); ok {
		return to
	}
	return input
}

// send sends a message. A sound whose type is open goes out as a voice note, if it can be one.
func (d *Desk) send(q *call.Call, route string, m message, args []call.Arg) call.Answer {
	if m["file"] != nil {
		q.Deadline = time.Now().Add(d.cfg.FileTime)
	}
	args = append(args, call.Arg{Name: call.Wait, Value: patience})
	if c, ok := m["choices"].(account.Choices); ok && c.Kind == account.ButtonChoices {
		args = append(args, call.Arg{Name: call.SharedNumbering, Value: "1"})
	}
	isOpen := m["type"] == ""
	if isOpen {
		m["type"] = "voice"
	}
	a := d.native(q, route, m, args...)
	if isOpen && (is(&a, codes.MediaUnsupported) || is(&a, codes.KeyReused)) { // nothing was sent, or an attempt before has sent what follows
		m["type"] = "audio"
		a = d.native(q, route, m, args...)
	}
	if is(&a, codes.MediaUnknown) || is(&a, codes.MediaGone) { // software uploads the file again
		return refuse(q, badFile, said(&a).Message)
	}
	return a
}

// sentBody answers a message that WhatsApp has acknowledged.
type sentBody struct {
	Product  string     `json:"messaging_product"`
	Contacts [1]contact `json:"contacts"`
	Messages [1]named   `json:"messages"`
}

type contact struct {
	Input  string `json:"input"` // as the request has it
	Number string `json:"wa_id,omitempty"`
	User   string `json:"user_id,omitempty"`
}

type named struct {
	ID string `json:"id"`
}

// answerSent returns the answer to a message from that of the product's own API.
func answerSent(input string, a call.Answer) call.Answer {
	var sent struct {
		ID    string `json:"message_id"`
		Chat  string `json:"chat"`
		Phone string `json:"phone"`
		LID   string `json:"lid"`
	}
	if a.Status != 200 || json.Unmarshal(a.Body, &sent) != nil {
		return a
	}
	to := contact{Input: input, Number: sent.Phone}
	if sent.Phone+sent.LID != "" {
		to.User = cloudapi.UserID(sent.LID, sent.Phone)
	} else {
		to.Number = sent.Chat // a group
	}
	a.Body = call.JSON(a.Status, sentBody{product, [1]contact{to}, [1]named{{cloudapi.MessageID(sent.ID)}}}).Body
	return a
}
