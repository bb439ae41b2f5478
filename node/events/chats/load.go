package chats

import (
	"context"
	"encoding/json"
	"slices"

	"go.mau.fi/util/ptr"

	"session-manager/node/account"
	"session-manager/node/message"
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

	stored *message.Stored
	state  message.State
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
	events, err := r.readEvents(ctx, c, sequences)
	if err != nil {
		return nil, err
	}

	list := make([]Message, 0, len(indexed))
	for _, m := range indexed {
		if events[m.Sequence] == nil { // it was deleted between the two queries
			continue
		}

		rendered, err := r.render(ctx, c, m, events)
		if err != nil {
			return nil, err
		}
		list = append(list, rendered)
	}
	return list, nil
}

// readEvents returns messages and changes with their delivery states, by sequence number.
func (r Reader) readEvents(ctx context.Context, c ownership.Cliente, sequences []int64) (map[int64]*message.Stored, error) {
	events, err := r.Log.EventsAt(ctx, c, sequences)
	if err != nil {
		return nil, err
	}
	list := message.ParseAll(events)

	if own := message.OwnIDs(list); len(own) > 0 {
		acks, err := r.Log.Acks(ctx, c, own)
		if err != nil {
			return nil, err
		}
		message.SetAcks(list, acks)
	}

	bySequence := make(map[int64]*message.Stored, len(list))
	for _, m := range list {
		bySequence[m.Entry.Sequence] = m
	}
	return bySequence, r.completePeople(ctx, c, list)
}

// render applies a message's changes, which are among the events.
func (r Reader) render(
	ctx context.Context, c ownership.Cliente, indexed account.IndexedMessage, events map[int64]*message.Stored,
) (m Message, err error) {
	stored := events[indexed.Sequence]
	var related []*message.Stored
	for _, other := range indexed.Related {
		if e := events[other.Sequence]; e != nil {
			related = append(related, e)
		}
	}
	if err := r.completeAddresses(ctx, c, stored, related); err != nil {
		return m, err
	}

	m = Message{Place: indexed.Place, ID: stored.ID, Chat: indexed.Chat, stored: stored, state: message.Fold(stored, related)}
	m.Size = indexed.Size + trimRelated(&indexed)
	if content := &m.state.Content; !m.state.IsDeleted() {
		m.Text = ptr.Val(content.Text)
		m.Caption = ptr.Val(content.Caption)
		m.Filename = ptr.Val(ptr.Val(content.Media).Filename)
	}

	fields := fieldsOf(stored, &m.state)
	if stored.IsRejected() {
		fields.Error, err = r.Log.Rejection(ctx, c, stored.ID)
	}
	m.JSON = fields.appendTo(stored.Entry.Payload)
	return m, err
}

// completeAddresses adds a person's missing address to a message in a direct chat, if a related event may have only that one.
func (r Reader) completeAddresses(ctx context.Context, c ownership.Cliente, m *message.Stored, related []*message.Stored) error {
	isApart := func(e *message.Stored) bool { return !e.Group && !e.Addresses().Is(m.Addresses()) }
	if m.Group || (m.Phone == nil) == (m.LID == nil) || !slices.ContainsFunc(related, isApart) {
		return nil
	}

	jid := m.Addresses().IndexKey()
	people, err := r.people(ctx, c, []string{jid})
	m.Complete(people[jid].Person)
	return err
}
