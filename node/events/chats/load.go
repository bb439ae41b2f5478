package chats

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// Message is a message with its edits, deletion and reactions applied.
type Message struct {
	account.Place
	ID   string
	Chat string          // the JID under which the message is indexed
	JSON json.RawMessage // the API form: the event's payload, extended by the message's state
	// Text, Caption and Filename are as the latest edit has left them. They are empty if the message was deleted for everyone.
	Text, Caption, Filename string
	Size                    int // bytes that were read for the message and its changes

	entry *entry
	state messageState
	parts *parts // nil if the message was deleted for everyone
}

// Anyone can send an account many texts of 256 KB, or change a reaction without end, so a request limits what it reads.
const (
	// maxPageBytes limits the payloads of one page, not counting its last message.
	maxPageBytes = 8 << 20
	// maxKindBytes limits the edits, the deletions and the reactions of one message, each. The newest ones count. It is enough for a
	// reaction from each of a group's 1,024 members.
	maxKindBytes = 1 << 20
	// loadBatch is the number of messages per query.
	loadBatch = 64
)

// Load returns the messages with the given sequence numbers, in that order. It omits numbers that aren't those of a message. If the
// messages are very large, it stops early: covered is how many of the numbers it has dealt with, and is at least 1 if there are any.
func (r Reader) Load(ctx context.Context, c ownership.Cliente, sequences []int64) (list []Message, covered int, err error) {
	for budget := maxPageBytes; covered < len(sequences) && budget > 0; {
		batch := sequences[covered:min(covered+loadBatch, len(sequences))]
		found, err := r.Log.MessagesAt(ctx, c, batch)
		if err != nil {
			return nil, 0, err
		}
		var chosen []account.IndexedMessage
		for ; len(batch) > 0 && budget > 0; batch, covered = batch[1:], covered+1 {
			if i := slices.IndexFunc(found, func(m account.IndexedMessage) bool { return m.Sequence == batch[0] }); i >= 0 {
				m := found[i]
				budget -= m.Size + trimRelated(&m)
				chosen = append(chosen, m)
			}
		}
		loaded, err := r.load(ctx, c, chosen)
		if err != nil {
			return nil, 0, err
		}
		list = append(list, loaded...)
	}
	return list, covered, nil
}

// trimRelated applies maxKindBytes to the related events of a message, and returns the size of those that remain.
func trimRelated(m *account.IndexedMessage) (size int) {
	var kept []account.RelatedEvent
	used := make(map[int]int)
	for _, e := range m.Related {
		if used[e.Kind] < maxKindBytes {
			kept = append(kept, e)
			used[e.Kind] += e.Size
			size += e.Size
		}
	}
	m.Related = kept
	return size
}

// load reads the events of messages and renders them.
func (r Reader) load(ctx context.Context, c ownership.Cliente, indexed []account.IndexedMessage) ([]Message, error) {
	if len(indexed) == 0 {
		return nil, nil
	}
	var sequences []int64
	for _, m := range indexed {
		sequences = append(sequences, m.Sequence)
		for _, e := range m.Related {
			sequences = append(sequences, e.Sequence)
		}
	}
	events, err := r.Log.EventsAt(ctx, c, sequences)
	if err != nil {
		return nil, err
	}
	entries := parseEntries(events)
	if err := r.nameSenders(ctx, c, entries); err != nil {
		return nil, err
	}

	var outgoing []string
	for _, m := range indexed {
		if e := entries[m.Sequence]; e != nil && e.FromMe {
			outgoing = append(outgoing, e.ID)
		}
	}
	var acks map[string]account.Ack
	if len(outgoing) > 0 {
		if acks, err = r.Log.Acks(ctx, c, outgoing); err != nil {
			return nil, err
		}
	}
	list := make([]Message, 0, len(indexed))
	for _, m := range indexed {
		e := entries[m.Sequence]
		if e == nil { // it was deleted between the two queries
			continue
		}
		var related []*entry
		for _, other := range m.Related {
			if other := entries[other.Sequence]; other != nil {
				related = append(related, other)
			}
		}
		if err := r.completeAddresses(ctx, c, e, related); err != nil {
			return nil, err
		}

		state := stateOf(e, changesOf(e, related), acks)
		if e.FromMe && *state.Ack == account.AckError {
			if state.Error, err = r.Log.Rejection(ctx, c, e.ID); err != nil {
				return nil, err
			}
		}
		list = append(list, newMessage(m, e, state))
	}
	return list, nil
}

// completeAddresses adds a person's missing address to a message in a direct chat, if a related event may have only that one.
func (r Reader) completeAddresses(ctx context.Context, c ownership.Cliente, m *entry, related []*entry) error {
	isApart := func(e *entry) bool { return e.isDirect() && !e.sameChat(m) }
	if !m.isDirect() || (m.Phone == nil) == (m.LID == nil) || !slices.ContainsFunc(related, isApart) {
		return nil
	}
	jid := m.addresses().IndexKey()
	people, err := r.people(ctx, c, []string{jid})
	m.Phone, m.LID = cmp.Or(m.Phone, nilIfEmpty(people[jid].Phone)), cmp.Or(m.LID, nilIfEmpty(people[jid].LID))
	return err
}

func newMessage(indexed account.IndexedMessage, e *entry, state messageState) Message {
	m := Message{Place: indexed.Place, ID: e.ID, Chat: indexed.Chat, JSON: state.appendTo(e.payload), entry: e, state: state}
	m.Size = indexed.Size + trimRelated(&indexed)
	if state.Revoked != nil {
		return m
	}

	m.parts = &e.parts
	m.Text, m.Caption = emptyIfNil(e.Text), emptyIfNil(e.Caption)
	if edit := state.Edited; edit != nil {
		m.Text, m.Caption = emptyIfNil(edit.Text), emptyIfNil(edit.Caption)
	}
	if e.Media != nil {
		m.Filename = e.Media.Filename
	}
	return m
}

func nilIfEmpty(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}

func emptyIfNil(text *string) string {
	if text == nil {
		return ""
	}
	return *text
}
