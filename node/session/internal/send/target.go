package send

import (
	"context"
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// targetMessage is an earlier message that a reply, a change, a forward or a read mark refers to.
type targetMessage struct {
	id     string
	author types.JID
	mine   bool

	stored *message.Stored // nil if the event log doesn't have the message
	at     time.Time       // when the message was written; zero if that is unknown
	shown  payload.Content // the content after the latest edit; set only by checkStillShown

	// If stored is nil, these fields say whether the log has the ID with other details than the caller gave.
	otherChat   bool
	otherAuthor types.JID
	group       types.JID // the group in which the person of a direct chat wrote the message
}

// find looks up a message of a chat. If several have the ID, the account's own wins, otherwise the oldest. If neither the caller nor the
// event log names the author, it is fallback, or, if that is empty, the other person in a direct chat.
func (b *builder) find(
	ctx context.Context, people payload.People, chat types.JID, r account.Reference, fallback types.JID,
) (targetMessage, error) {
	m, err := b.findInLog(ctx, people, chat, r)
	if err == nil {
		err = m.assumeAuthor(people, chat, fallback)
	}
	return m, err
}

// findInLog is like find, but leaves the author empty if it is unknown.
func (b *builder) findInLog(ctx context.Context, people payload.People, chat types.JID, r account.Reference) (m targetMessage, err error) {
	m.id = r.ID
	if r.Sender != "" {
		if m.author, err = addr.ParseRecipient(r.Sender); err != nil || m.author.Server == types.GroupServer {
			return m, fmt.Errorf("%w: %q is not a phone number or a person's JID", account.ErrInvalidMessage, r.Sender)
		}
	}
	events, err := b.store.Messages(ctx, r.ID, possibleAuthors(people, chat, m.author)...)
	if err != nil {
		return m, err
	}
	for _, p := range message.ParseAll(events) {
		switch from, err := types.ParseJID(p.From); {
		case err != nil, p.ID != r.ID:
		case !p.Addresses().Is(addr.OfChat(people, chat, types.EmptyJID)):
			m.otherChat = true
			if p.Group && people.Same(from, chat) {
				m.group, _ = types.ParseJID(p.Chat) // valid, because a node wrote it
			}
		case r.Sender != "" && !people.Same(from, m.author):
			m.otherAuthor = from
		default:
			return targetMessage{id: r.ID, author: from, stored: p, at: p.Entry.At}, nil
		}
	}
	return m, nil
}

// applyChanges reads the edits, deletions and receipts of a stored message. A change sent through the API counts only once WhatsApp has
// acknowledged it, because a caller must be able to repeat a change that failed.
func (b *builder) applyChanges(ctx context.Context, people payload.People, chat types.JID, m *targetMessage) (message.State, error) {
	changes, err := ReadChanges(ctx, b.store, m.stored)
	if err != nil {
		return message.State{}, err
	}

	if !m.stored.Group { // a change may have only the person's other address
		m.stored.Complete(people.Identify(chat, types.EmptyJID))
	} else if !m.mine {
		m.stored.Complete(people.Identify(m.author, types.EmptyJID))
	}
	return message.Fold(m.stored, slices.DeleteFunc(changes, func(c *message.Stored) bool { return c.Ack == account.AckPending })), nil
}

// ReadChanges returns the edits and deletions that message.Fold needs for m. It sets their delivery states, and that of m.
func ReadChanges(ctx context.Context, store ChangeStore, m *message.Stored) ([]*message.Stored, error) {
	events, err := store.Changes(ctx, m.ID, m.Entry.Sequence)
	if err != nil {
		return nil, err
	}
	changes := message.ParseAll(events)

	isAccepted := func(e *message.Stored) bool { return e.Ack >= account.AckServer }
	if pending := slices.DeleteFunc(append([]*message.Stored{m}, changes...), isAccepted); len(pending) > 0 {
		acks, err := store.Acks(ctx, message.OwnIDs(pending)...)
		if err != nil {
			return nil, err
		}
		message.SetAcks(pending, acks)
	}
	return changes, nil
}

// assumeAuthor completes the result of findInLog. See find for the meaning of fallback.
func (m *targetMessage) assumeAuthor(people payload.People, chat, fallback types.JID) error {
	switch {
	case !m.author.IsEmpty():
	case !fallback.IsEmpty():
		m.author = fallback
	case chat.Server == types.GroupServer:
		return m.senderRequiredError()
	default:
		m.author = chat
	}
	m.mine = people.Same(people.Own, m.author)
	return nil
}

// mismatchError returns an error if the event log shows that the caller named the wrong chat or sender. The error
// doesn't name the right one, because the caller may not be allowed to read messages.
func (m *targetMessage) mismatchError() error {
	switch {
	case !m.otherAuthor.IsEmpty():
		return fmt.Errorf("%w: sender does not match the author of message %s", account.ErrInvalidMessage, m.id)
	case m.otherChat:
		return fmt.Errorf("%w: message %s belongs to another chat", account.ErrInvalidMessage, m.id)
	}
	return nil
}

// senderRequiredError returns the error for a message whose author can't be determined.
func (m *targetMessage) senderRequiredError() error {
	return fmt.Errorf("%w: message %s is not in the event log, so sender is required", account.ErrInvalidMessage, m.id)
}

// unknownError returns the error for an operation that needs the content of a message that the event log doesn't have.
func (m *targetMessage) unknownError() error {
	return fmt.Errorf("%w: message %s is not in the event log: its ID is wrong, or it has expired", account.ErrInvalidMessage, m.id)
}

// senders returns the JIDs under which the file of a stored message may be recorded.
func (m *targetMessage) senders() []string {
	if !m.mine && m.stored.LID != nil {
		return []string{m.stored.From, *m.stored.LID}
	}
	return []string{m.stored.From}
}

// possibleAuthors returns the JIDs under which the event log may have a message of a chat. author may be empty.
func possibleAuthors(people payload.People, chat, author types.JID) (jids []string) {
	authors := []types.JID{people.Own, people.OwnLID}
	for _, person := range []types.JID{chat, author} {
		if !person.IsEmpty() && person.Server != types.GroupServer {
			authors = append(authors, addr.Convert(people, person, true), addr.Convert(people, person, false))
		}
	}
	for _, jid := range authors {
		if !jid.IsEmpty() {
			jids = append(jids, jid.ToNonAD().String())
		}
	}
	return jids
}
