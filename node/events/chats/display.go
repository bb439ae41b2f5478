package chats

import (
	"context"
	"slices"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/message"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

// AddDisplayTexts adds display_text to the JSON of messages. Load leaves it out, because a search loads many more than it returns.
func (r Reader) AddDisplayTexts(ctx context.Context, c ownership.Cliente, messages []Message) error {
	displays := make([]*payload.Display, len(messages))
	for i := range messages {
		displays[i] = messages[i].display()
	}
	if err := r.CompleteDisplays(ctx, c, displays...); err != nil {
		return err
	}

	for i, d := range displays {
		messages[i].JSON = payload.WithDisplayText(messages[i].JSON, d.Text())
	}
	return nil
}

// DisplayTexts returns the current display_text of each message event.
func (r Reader) DisplayTexts(ctx context.Context, c ownership.Cliente, events []account.Event) ([]string, error) {
	sequences := make([]int64, len(events))
	for i, e := range events {
		sequences[i] = e.Sequence
	}
	current, err := r.displaysAt(ctx, c, sequences)
	if err != nil {
		return nil, err
	}

	displays := make([]*payload.Display, len(events))
	for i, e := range events {
		if displays[i] = current[e.Sequence]; displays[i] == nil { // it isn't indexed yet
			displays[i] = &payload.Display{Message: message.Parse(e).Message}
		}
	}
	if err := r.CompleteDisplays(ctx, c, displays...); err != nil {
		return nil, err
	}

	texts := make([]string, len(events))
	for i, d := range displays {
		texts[i] = d.Text()
	}
	return texts, nil
}

// CompleteDisplays looks up what messages quote, and whom they mention.
func (r Reader) CompleteDisplays(ctx context.Context, c ownership.Cliente, displays ...*payload.Display) error {
	if err := r.findQuotes(ctx, c, displays...); err != nil {
		return err
	}
	return r.findMentioned(ctx, c, displays)
}

// findQuotes sets Quoted of the messages that reply to a stored one. It looks only in each message's own chat, because a sender can name
// any ID.
func (r Reader) findQuotes(ctx context.Context, c ownership.Cliente, displays ...*payload.Display) error {
	var replies []*payload.Display
	var named []address.Chat
	for _, d := range displays {
		if d.ReplyTo != nil && !d.ReplyTo.Status && d.ReplyTo.ID != d.ID && !d.Deleted {
			replies = append(replies, d)
			named = append(named, address.Chat{d.Addresses().IndexKey()})
		}
	}
	if len(replies) == 0 {
		return nil
	}
	addresses, err := r.AddressesOfEach(ctx, c, named)
	if err != nil {
		return err
	}

	sequences := make([]int64, len(replies))
	for i, d := range replies {
		found, err := r.Log.MessagesWithID(ctx, c, d.ReplyTo.ID)
		if err != nil {
			return err
		}
		if at := slices.IndexFunc(found, func(m account.IndexedMessage) bool { return addresses[i].Has(m.Chat) }); at >= 0 {
			sequences[i] = found[at].Sequence
		}
	}

	quoted, err := r.displaysAt(ctx, c, sequences)
	for i, d := range replies {
		d.Quoted = quoted[sequences[i]]
	}
	return err
}

// displaysAt returns messages by their sequence numbers, as many as fit into a page.
func (r Reader) displaysAt(ctx context.Context, c ownership.Cliente, sequences []int64) (map[int64]*payload.Display, error) {
	messages, _, err := r.Load(ctx, c, slices.Compact(slices.Sorted(slices.Values(sequences))))
	displays := make(map[int64]*payload.Display, len(messages))
	for i := range messages {
		displays[messages[i].Sequence] = messages[i].display()
	}
	return displays, err
}

// loadForDisplay is like Load, followed by AddDisplayTexts.
func (r Reader) loadForDisplay(ctx context.Context, c ownership.Cliente, sequences []int64) (list []Message, covered int, err error) {
	if list, covered, err = r.Load(ctx, c, sequences); err != nil {
		return nil, 0, err
	}
	if err := r.AddDisplayTexts(ctx, c, list); err != nil {
		return nil, 0, err
	}
	return list, covered, nil
}

func (m *Message) display() *payload.Display {
	d := &payload.Display{Message: m.stored.Message, Edited: m.state.Edit != nil, Deleted: m.state.IsDeleted()}
	d.Content = m.state.Content
	d.UnreadableEdit = m.state.UnreadableEdit

	d.Tally = make(map[string]int)
	for _, v := range m.state.Votes {
		for _, option := range v.Options {
			d.Tally[option]++
		}
	}
	return d
}
