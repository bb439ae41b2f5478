package cloud

import (
	"context"
	"encoding/json"
	"strings"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
)

// Log is what an account's log of events has of messages. Requests of this shape name a message by its ID alone.
type Log interface {
	// Message returns the message with an ID from a sender, a JID. Without a sender, the account's own message wins, otherwise the oldest
	// among the latest events.
	Message(ctx context.Context, c ownership.Cliente, id, sender string) (e account.Event, ok bool, err error)
	// Back returns the events that concern chats, from number first up to but not including before, the newest first, whose payload has
	// one of up to three words.
	Back(ctx context.Context, c ownership.Cliente, first, before int64, words []string) (list []account.Event, end int64, err error)
	// People returns what the account knows of the people with these phone numbers (digits) and LIDs (JIDs).
	People(ctx context.Context, c ownership.Cliente, phones, lids []string) ([]account.Person, error)
}

const phones = "@s.whatsapp.net" // ends the JID of a phone number

// find returns a message of a chat by its ID.
func (d *Desk) find(ctx context.Context, c ownership.Cliente, id, chat string) (e account.Event, ok bool, err error) {
	log := d.cfg.Log()
	if log == nil {
		return e, false, errStarting
	}
	if !account.IsMessageID(id) {
		return e, false, nil
	}
	if e, ok, err = log.Message(ctx, c, id, ""); ok || err != nil || chat == "" {
		return e, ok, err
	}
	jids, err := d.cfg.Chat(chat)
	if err != nil { // the recipient is refused anyway
		return e, false, nil
	}
	var numbers, lids []string
	for _, jid := range jids {
		if number, ok := strings.CutSuffix(jid, phones); ok {
			numbers = append(numbers, number)
		} else {
			lids = append(lids, jid)
		}
	}
	known, err := log.People(ctx, c, numbers, lids)
	for _, p := range known {
		for _, jid := range []string{p.LID, p.Phone + phones} {
			if ok || err != nil || jid == "" || jid == phones {
				continue
			}
			e, ok, err = log.Message(ctx, c, id, jid)
		}
	}
	return e, ok, err
}

// written has fields of a message's payload.
type written struct {
	ID     string `json:"id"`
	Chat   string `json:"chat"`
	From   string `json:"from"`
	FromMe bool   `json:"from_me"`
}

// What a read mark covers besides the message that it names: earlier ones of the same sender in the chat.
const (
	markedBack = 100 // events of the log
	mostMarked = 32  // messages
)

// markRead marks a message as read, and the earlier ones of its sender, and may show that the account is typing.
func (d *Desk) markRead(ctx context.Context, q *call.Call, in object) call.Answer {
	id := cloudapi.ParseMessageID(in.need("message_id"))
	typing := in.object("typing_indicator").text("type")
	if in.isWrong() {
		return refuse(q, in.then.fault, in.then.details)
	}
	e, ok, err := d.find(ctx, q.Cliente, id, "")
	var m written
	if err == nil && ok && json.Unmarshal(e.Payload, &m) == nil && !m.FromMe {
		ids := []string{m.ID}
		var before []account.Event
		sender, _, _ := strings.Cut(m.From, "@")
		before, _, err = d.cfg.Log().Back(ctx, q.Cliente, max(1, e.Sequence-markedBack), e.Sequence, []string{sender})
		for _, one := range before {
			var b written
			if one.Name == account.EventMessage && json.Unmarshal(one.Payload, &b) == nil && b.From == m.From && b.Chat == m.Chat &&
				len(ids) < mostMarked {
				ids = append(ids, b.ID)
			}
		}
		if err == nil {
			return d.mark(q, m, ids, typing != "")
		}
	}
	if err != nil {
		return q.Refuse(codes.StoreUnavailable)
	}
	return refuse(q, wrong, "The log has no received message with this message_id, or not any more")
}

func (d *Desk) mark(q *call.Call, m written, ids []string, types bool) call.Answer {
	chat := call.Arg{Name: "chat", Value: m.Chat}
	a := d.native(q, "POST /chats/{chat}/read", map[string]any{"message_ids": ids, "sender": m.From}, chat)
	if a.Status == 204 && types { // phones stop showing it by themselves
		a = d.native(q, "POST /chats/{chat}/typing", map[string]any{"state": account.IsTyping}, chat)
	}
	if a.Status != 204 {
		return a
	}
	return done()
}
