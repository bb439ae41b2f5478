package chatindex

import (
	"context"
	_ "embed"

	"go.mau.fi/util/ptr"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

//go:embed statements/fenced/add_message.sql
var addMessageSQL string

// Kind says what a row of the table messages stands for. The values are stored, and statements select messages with "kind < 2".
type Kind int64

// The kinds of messages, and then those of changes to a message. The rare changes come last, so that a backward scan of messages_by_id
// finds them before any number of reactions.
const (
	Incoming Kind = iota
	Outgoing
	Reaction // or a vote in a poll
	Edit
	Revocation
	Call // the start or the end of a call, under the call's ID
)

// kinds has the events that are indexed. unindexed_events.sql lists them too, and the trigger events_unindexed all but the last two.
var kinds = map[string]Kind{
	account.EventMessage: Incoming, account.EventSent: Outgoing, account.EventEdited: Edit, account.EventRevoked: Revocation,
	account.EventReaction: Reaction, account.EventCall: Call, account.EventCallEnded: Call,
	account.EventUndecryptable: Incoming, account.EventVote: Reaction,
}

// Entry is what the index stores about an event. Its texts have passed through database.SafeKey.
type Entry struct {
	Chat      string // a JID: for a person, the LID if the event has it
	MessageID string // for a change, the ID of its target
	Kind      Kind
	Seen      bool // the chat counts as read up to this event
	Imported  bool // the event is from the phone's history, so its own time is its position
}

// EntryOf returns the entry of an event, given its name and payload. It returns nil unless the event is a message, a change to one,
// or the start or end of a call.
func EntryOf(event string, payload []byte) *Entry {
	kind, ok := kinds[event]
	if !ok {
		return nil
	}

	p := message.Parse(account.Event{Payload: payload})
	if p.Chat == "" {
		return nil
	}
	if kind > Outgoing && kind != Call {
		if p.ID = ptr.Val(p.RefersTo).ID; p.ID == "" {
			return nil
		}
	}

	isAnswer := (kind == Outgoing || p.FromMe) && !p.IsUnattended()
	return &Entry{
		Chat: database.SafeKey(p.Addresses().IndexKey()), MessageID: database.SafeKey(p.ID), Kind: kind, Imported: p.History,
		Seen: isAnswer || p.History && kind == Incoming,
	}
}

// Args returns the arguments with which a statement stores the entry: its chat, message ID, kind, Seen and Imported. They are all NULL if e
// is nil.
func (e *Entry) Args() []any {
	if e == nil {
		return make([]any, 5)
	}
	return []any{e.Chat, e.MessageID, int64(e.Kind), e.Seen, e.Imported}
}

// Put stores the entry of the event with a sequence number on SQLite, in the transaction that has just stored that event. On Postgres, the
// event's own statement does that. Put does nothing if e is nil, and returns errors untranslated.
func (e *Entry) Put(ctx context.Context, guard *fence.Guard, sequence int64) error {
	if e == nil {
		return nil
	}
	_, err := guard.ExecRaw(ctx, addMessageSQL, append([]any{sequence}, e.Args()...)...)
	return err
}
