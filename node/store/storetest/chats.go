package storetest

import (
	"encoding/json"
	"maps"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/events/chats"
	"session-manager/node/store"
	"session-manager/node/store/chatindex"
	"session-manager/node/store/contacts"
	"session-manager/node/store/eventlog"
)

// ChatReader returns a reader of the chats in s.
func ChatReader(s *store.Store) chats.Reader {
	return chats.Reader{Log: struct {
		*eventlog.Store
		*contacts.Directory
		*chatindex.Index
	}{s.Events, s.Contacts, s.Index}}
}

// ChatEvent is a message or a change to one.
type ChatEvent struct {
	Name, ID, chat string
	more           map[string]any // other fields of the payload
	At             time.Time
}

// MessageIn returns a message that arrives in a chat now.
func MessageIn(chat, id string) ChatEvent {
	return ChatEvent{Name: account.EventMessage, ID: id, chat: chat, At: time.Now()}
}

// With returns the event with one more field in its payload.
func (e ChatEvent) With(field string, value any) ChatEvent {
	more := map[string]any{field: value}
	maps.Copy(more, e.more)
	e.more = more
	return e
}

// Own returns the event as one that the account has sent.
func (e ChatEvent) Own() ChatEvent {
	if e.Name == account.EventMessage {
		e.Name = account.EventSent
	}
	return e.With("from_me", true)
}

// Changing returns the event as a change, such as an edit, to the message with the ID target. name is the event type.
func (e ChatEvent) Changing(name, target string) ChatEvent {
	e.Name = name
	return e.With("refers_to", map[string]string{"id": target})
}

// Imported returns the event as one of the given age from the phone's history.
func (e ChatEvent) Imported(age time.Duration) ChatEvent {
	e.At = e.At.Add(-age)
	return e.With("history", true)
}

// Payload returns the event's JSON.
func (e ChatEvent) Payload() []byte {
	text, err := json.Marshal(e.With("id", e.ID).With("chat", e.chat).more)
	if err != nil {
		panic(err)
	}
	return text
}

// Incoming returns the event as one that was received from Ana.
func (e ChatEvent) Incoming() account.Incoming {
	return account.Incoming{MessageID: e.ID, Sender: AnaLID, SenderAlt: Ana, Timestamp: e.At, Event: e.Name, JSON: e.Payload()}
}

// CompleteIndex indexes all queued events of account 5.
func CompleteIndex(t *testing.T, s *store.Store) {
	t.Helper()
	for ctx, complete := Context(t), false; !complete; {
		var err error
		if complete, err = s.Index.CatchUp(ctx, 5); err != nil {
			t.Fatal(err)
		}
	}
}

// In returns the event in another chat.
func (e ChatEvent) In(chat string) ChatEvent {
	e.chat = chat
	return e
}
