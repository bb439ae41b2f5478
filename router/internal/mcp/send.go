package mcp

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/lib/parse"
	"session-manager/node/media/inspect"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// repeatSend is the advice after a send with an unknown outcome. A model's instinct is to rephrase and send again, which would deliver two
// messages.
const repeatSend = "The message may have been sent. Repeat this call now with exactly the same arguments, which can't deliver it twice. " +
	"Don't reword the message, and don't add or change idempotency_key. If that fails too, tell the user that the outcome is unknown."

const repeatCall = "It may have worked. Repeating this call is safe."

// maxLateness is how far in the past send_at may be. The outbox would send an older message at once, but a model that passes such a time
// has probably guessed the date or the time zone.
const maxLateness = 5 * time.Minute

func (c *toolCall) sendMessage(ctx context.Context) (any, error) {
	body, err := c.messageBody(ctx)
	if err != nil {
		return nil, err
	}
	n := call.Nested{Route: "POST /send", Key: c.args["idempotency_key"], Body: encode(body)}
	if chosen, ok := body["type"].(inspect.Type); ok { // a type that the caller named is a string
		n.Args = argsOf(call.ChosenType, string(chosen))
	}

	rejection := cmp.Or(checkSendAt(c.args["send_at"]), c.checkMessage(c.args["reply_to"], c.args["to"]))
	if body["send_at"] != nil {
		// Unlike POST /send, the outbox doesn't detect a repeated body. The same message for the same time is certainly a retry.
		n.Route, n.Key = "POST /outbox", cmp.Or(n.Key, fmt.Sprintf("mcp-%x", sha256.Sum256(n.Body)))
		if rejection != nil { // the checks may have passed when the same call was first made
			n.Args = append(n.Args, argsOf(call.Rejection, rejection.Error())...)
		}
	} else if rejection != nil {
		return nil, rejection
	}
	resp, err := c.run(n)
	if rejection != nil && hasCode(err, codes.InvalidRequest) {
		return nil, rejection
	} else if err != nil {
		return nil, adviseIfUnknown(err, repeatSend)
	}
	var got struct {
		ID, State, Chat, Phone string
		MessageID              string `json:"message_id"`
		SendAt                 string `json:"send_at"`
	}
	if err := decode(resp, &got); err != nil {
		return nil, err
	}
	if got.Phone != "" && address.IsLID(got.Chat) {
		got.Chat = got.Phone + address.PhoneSuffix
	}
	return struct {
		Status      string `json:"status"`
		MessageID   string `json:"message_id,omitempty"`
		Chat        string `json:"chat,omitempty"`
		OutboxID    string `json:"outbox_id,omitempty"`
		SendAt      string `json:"send_at,omitempty"`
		AlreadySent bool   `json:"already_sent,omitempty"`
	}{cmp.Or(got.State, "sent"), got.MessageID, got.Chat, got.ID, got.SendAt, resp.Replayed && got.ID == ""}, nil
}

// checkSendAt rejects a time in the past. The outbox reports a time that is malformed.
func checkSendAt(text string) error {
	if at, ok := parse.Time(text); ok && time.Since(at) > maxLateness {
		return invalid("send_at is in the past; the current time is %s. Pass a later time, or omit send_at to send now", now())
	}
	return nil
}

// checkMessage rejects the ID of a message that the chat doesn't have, because models invent IDs and WhatsApp accepts any. If the lookup
// isn't possible, the send goes ahead: it may be a retry, and it reports its own errors.
func (c *toolCall) checkMessage(id, chat string) error {
	if id == "" || !c.req.HasScope(keys.Read) {
		return nil
	}
	if _, err := c.message(id, chat); hasCode(err, codes.MessageNotFound) {
		return err
	}
	return nil
}

// messageBody returns the body of the request that sends the message. The same arguments give the same body, so a retry is recognized.
func (c *toolCall) messageBody(ctx context.Context) (map[string]any, error) {
	body, file := map[string]any{"to": c.args["to"]}, make(map[string]string)
	for name, value := range c.args {
		if field, ok := strings.CutPrefix(name, "file."); ok {
			file[field] = value
		} else if name == "reply_to" || name == "send_at" {
			body[name] = value
		}
	}
	words := c.args["text"]
	switch {
	case len(file) == 0 && words == "":
		return nil, invalid("text or file is required")
	case len(file) == 0:
		body["type"], body["message"] = "text", words
		return body, nil
	case (file["url"] == "") == (file["data"] == ""):
		return nil, invalid("file needs exactly one source, such as data")
	}

	body["type"] = cmp.Or(file["type"], "auto")
	body["file"] = file
	delete(file, "type")
	if words != "" {
		body["caption"] = words
	}

	if body["type"] == "auto" { // resolved here, because stored idempotency keys were derived from bodies that name a type
		chosen, err := c.ChooseType(ctx, &call.Request{Body: encode(body)})
		if err != nil {
			return nil, temporary(codes.MediaBusy)
		}
		body["type"] = chosen
	}
	return body, nil
}

var succeeded = struct {
	OK bool `json:"ok"`
}{true}

func (c *toolCall) react(context.Context) (any, error) {
	if err := c.checkMessage(c.args["message_id"], c.args["chat"]); err != nil {
		return nil, err
	}
	_, err := c.run(call.Nested{Route: "POST /messages/{id}/reaction", Args: argsOf("id", c.args["message_id"]),
		Body: encode(map[string]string{"chat": c.args["chat"], "emoji": c.args["emoji"]})})
	return succeeded, adviseIfUnknown(err, repeatCall)
}

func (c *toolCall) markRead(context.Context) (any, error) {
	_, err := c.run(call.Nested{Route: "POST /chats/{chat}/read", Args: argsOf("chat", c.args["chat"]), Body: []byte("{}")})
	return succeeded, adviseIfUnknown(err, repeatCall)
}
