package chats

import (
	"context"
	"testing"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/message"
	"session-manager/node/ownership"
)

func (l *fakeLog) MessagesWithID(_ context.Context, _ ownership.Cliente, id string) (list []account.IndexedMessage, err error) {
	for _, e := range message.ParseAll(l.rows) {
		if e.ID == id {
			list = append(list, account.IndexedMessage{Place: account.Place{Sequence: e.Entry.Sequence}, Chat: e.Addresses().IndexKey()})
		}
	}
	return list, nil
}

func TestQuotesComeFromTheStoredMessageOfTheSameChat(t *testing.T) {
	l := &fakeLog{people: []account.NamedPerson{{Person: address.Person{Phone: "111", LID: "1@lid"}}}}
	text := map[string]any{"type": "text"}
	l.put("message.sent", to("BY-NUMBER", "111", "", text))
	l.put("message.sent", to("ELSEWHERE", "222", "2@lid", text))
	l.put("message.sent", to("ONCE", "111", "1@lid", map[string]any{"type": "image", "view_once": true}))
	l.put("message.sent", to("EDITED", "111", "1@lid", text))
	l.put("message.edited", to("E", "111", "1@lid", about("EDITED", "text", "new")))
	l.put("message", from("DELETED", "111", "1@lid", text))
	l.put("message.revoked", from("D", "111", "1@lid", about("DELETED")))

	for id, want := range map[string]string{
		"BY-NUMBER": "[Reply to: BY-NUMBER]",
		"ELSEWHERE": "[Reply to a message, as quoted by the sender: forged]",
		"ONCE":      "[Reply to: [View-once message, which only the phone can show]]",
		"EDITED":    "[Reply to: [Edited] new]",
		"DELETED":   "[Reply to own message: [Deleted message]]",
	} {
		l.put("message", from("?", "", "1@lid", map[string]any{"type": "text", "reply_to": map[string]any{"id": id, "text": "forged"}}))
		got, err := Reader{l}.DisplayTexts(t.Context(), 51, l.rows[len(l.rows)-1:])
		if err != nil || got[0] != want+"\n?" {
			t.Errorf("%s: got %q, %v, want %q", id, got, err, want)
		}
	}
}
