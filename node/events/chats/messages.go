package chats

import (
	"context"
	"encoding/json"
	"slices"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

// Messages returns up to limit messages of one chat, newest first. See Addresses for names. next is the cursor of the next page, or "" if
// this one is the last. Any other page is short only if its messages are very large.
func (r Reader) Messages(
	ctx context.Context, c ownership.Cliente, names address.Chat, from string, limit int,
) (list []json.RawMessage, next string, err error) {
	before, err := ParseCursor(from)
	if err != nil {
		return nil, "", err
	}
	addresses, err := r.Addresses(ctx, c, names)
	if err != nil {
		return nil, "", err
	}
	var places []account.Place
	for _, chat := range addresses {
		found, err := r.Log.PlacesBefore(ctx, c, chat, before, limit+1) // the extra one shows whether more follow
		if err != nil {
			return nil, "", err
		}
		places = append(places, found...)
	}
	slices.SortFunc(places, func(a, b account.Place) int { return b.Compare(a) })
	sequences := make([]int64, min(limit, len(places)))
	for i := range sequences {
		sequences[i] = places[i].Sequence
	}
	messages, covered, err := r.loadForDisplay(ctx, c, sequences)
	if err != nil {
		return nil, "", err
	}
	if covered < len(places) {
		next = FormatCursor(places[covered-1])
	}
	list = make([]json.RawMessage, len(messages))
	for i, m := range messages {
		list[i] = m.JSON
	}
	return list, next, nil
}

// Message returns the message with an ID, or nil if there is none. If names isn't empty, the message must be in that chat; see Addresses.
// If several messages have the ID, the account's own wins, otherwise the oldest, so nobody can replace a message by reusing its ID.
func (r Reader) Message(ctx context.Context, c ownership.Cliente, id string, names address.Chat) (json.RawMessage, error) {
	found, err := r.Log.MessagesWithID(ctx, c, id)
	if err != nil {
		return nil, err
	}
	addresses, err := r.Addresses(ctx, c, names)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(found, func(m account.IndexedMessage) bool {
		return len(names) == 0 && m.Chat != "" || slices.Contains(addresses, m.Chat)
	})
	if i < 0 {
		return nil, nil
	}
	list, _, err := r.loadForDisplay(ctx, c, []int64{found[i].Sequence})
	if len(list) == 0 {
		return nil, err
	}
	return list[0].JSON, nil
}
