package chats

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"session-manager/node/ownership"
)

// maxMessageScan is how many sequence numbers a request for messages scans. The database returns only events that
// mention the chat's addresses.
const maxMessageScan = 20_000

// Messages returns up to limit messages of one chat, newest first. Each is its event's payload, extended by later
// changes. names holds the JIDs that may identify the chat: the one that the caller gave, and that of the number's
// other national form. next is the cursor of the next page, or "" at the end. A page may be short or empty even though
// more follow.
func (r Reader) Messages(
	ctx context.Context, c ownership.Cliente, names []string, from string, limit int,
) (list []json.RawMessage, next string, err error) {
	at, err := parseCursor(from)
	if err != nil {
		return nil, "", err
	}
	addresses, err := r.addresses(ctx, c, names)
	if err != nil {
		return nil, "", err
	}
	words := make([]string, len(addresses))
	for i, a := range addresses {
		words[i] = strings.TrimSuffix(a, phoneSuffix)
	}
	inChat := func(e *entry) bool {
		return slices.ContainsFunc(e.addresses(), func(a string) bool { return slices.Contains(addresses, a) })
	}
	kept, err := r.pick(ctx, c, at.kept)
	if err != nil {
		return nil, "", err
	}
	pending := make(changes)
	for i := range kept {
		if e := &kept[i]; inChat(e) && !e.isMessage() {
			pending.add(e)
		}
	}
	s, err := r.scan(ctx, c, at.before, words, maxMessageScan)
	if err != nil {
		return nil, "", err
	}
	var found []*message
	var end cursor // end of the page, set once the page is full
	more := false  // another message follows the page
	for !s.ended() && !s.exhausted(0) && len(found) < limit {
		entries, err := s.next(ctx)
		if err != nil {
			return nil, "", err
		}
		for i := range entries {
			switch e := &entries[i]; {
			case !inChat(e):
			case !e.isMessage():
				pending.add(e)
			case len(found) == limit:
				more = true
			default:
				found = append(found, pending.take(e))
				if len(found) == limit {
					end = newCursor(e.sequence, pending.sequences())
				}
			}
		}
	}
	if len(found) < limit {
		end = newCursor(s.before, pending.sequences())
	}
	if more || !s.ended() {
		next = end.String()
	}
	list, err = r.render(ctx, c, found)
	return list, next, err
}

// render converts messages to their API form.
func (r Reader) render(ctx context.Context, c ownership.Cliente, messages []*message) ([]json.RawMessage, error) {
	var outgoing []string
	for _, m := range messages {
		if m.FromMe {
			outgoing = append(outgoing, m.ID)
		}
	}
	acks, err := r.Log.Acks(ctx, c, outgoing)
	list := make([]json.RawMessage, len(messages))
	for i, m := range messages {
		list[i] = m.render(acks)
	}
	return list, err
}

// addresses returns up to three JIDs under which the log may have a chat.
func (r Reader) addresses(ctx context.Context, c ownership.Cliente, names []string) ([]string, error) {
	if isGroup(names[0]) {
		return names[:1], nil
	}
	var numbers, lids []string
	for _, name := range names {
		if number, ok := strings.CutSuffix(name, phoneSuffix); ok {
			numbers = append(numbers, number)
		} else {
			lids = append(lids, name)
		}
	}
	people, err := r.Log.People(ctx, c, numbers, lids)
	var list []string
	for _, p := range people {
		if p.Phone != "" {
			list = append(list, p.Phone+phoneSuffix)
		}
		if p.LID != "" {
			list = append(list, p.LID)
		}
		if p.Phone != "" && p.LID != "" && len(list) == 2 {
			break // WhatsApp knows the number as given; the other form may belong to another person
		}
	}
	return list[:min(len(list), 3)], err
}
