package chats

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"go.mau.fi/util/ptr"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

// Chat is a chat of an account.
type Chat struct {
	Chat   string          `json:"chat"` // a JID that is valid as a recipient
	Phone  *string         `json:"phone"`
	LID    *string         `json:"lid"`
	Name   *string         `json:"name"` // the contact's name, or the group's subject
	Group  bool            `json:"is_group"`
	Last   json.RawMessage `json:"last_message"`
	Unread int             `json:"unread"`

	MissedCallAt string `json:"missed_call_at,omitempty"` // the last one, even if it has been read

	BotPause // Reader leaves it to its caller

	// PreviousNumber is the number that the account had at the last message, if it is now linked to another one.
	PreviousNumber string `json:"account_phone,omitempty"`
}

// BotPause holds the fields of a chat that a person has taken over, or should take over.
type BotPause struct {
	BotPausedUntil   *string `json:"bot_paused_until,omitempty"`
	NeedsPersonSince *string `json:"needs_person_since,omitempty"`
}

const (
	// maxChatScan is how many chats a request compares with its query. Names are folded in Go, so no index can find them.
	maxChatScan = 50_000
	// maxChatBatch is the largest number of chats per query.
	maxChatBatch = 1000
)

// Chats returns up to limit chats that match a filter, ordered by their last message, newest first. next is the cursor of the next page,
// or "" if this one is the last. Any other page is short only if its messages are very large, or if it has reached maxChatScan.
func (r Reader) Chats(ctx context.Context, c ownership.Cliente, f Filter, from string, limit int) (list []Chat, next string, err error) {
	before, err := ParseCursor(from)
	if err != nil {
		return nil, "", err
	}
	var threads []*thread
	if len(f.Names) > 0 || f.Within != nil {
		threads, err = r.threadsNamed(ctx, c, f, before)
	} else {
		threads, next, err = r.threadsBefore(ctx, c, f, before, limit+1) // the extra one shows whether more follow
	}
	if err != nil {
		return nil, "", err
	}
	sequences := make([]int64, min(limit, len(threads)))
	for i := range sequences {
		sequences[i] = threads[i].newest().Sequence
	}
	last, covered, err := r.loadForDisplay(ctx, c, sequences)
	if err != nil {
		return nil, "", err
	}
	if covered < len(threads) {
		next = FormatCursor(threads[covered-1].Last)
	}
	if err := r.findMissedCalls(ctx, c, threads[:covered]); err != nil {
		return nil, "", err
	}
	linked, err := r.Log.LinkedNumber(ctx, c)
	if err != nil {
		return nil, "", err
	}
	list = make([]Chat, 0, len(last))
	for _, t := range threads {
		if len(last) > 0 && last[0].Sequence == t.newest().Sequence { // otherwise the message has just been deleted
			list, last = append(list, describe(t, &last[0], linked)), last[1:]
		}
	}
	return list, next, nil
}

// threadsBefore returns up to limit threads that match a filter. If it stops at maxChatScan, next is the cursor of the remaining chats.
func (r Reader) threadsBefore(
	ctx context.Context, c ownership.Cliente, f Filter, before account.Place, limit int,
) (threads []*thread, next string, err error) {
	for read, batch := 0, limit; read < maxChatScan; batch = min(4*batch, maxChatBatch) {
		rows, err := r.Log.ChatsBefore(ctx, c, before, batch, f.Unread)
		if err != nil {
			return nil, "", err
		}
		found, err := r.threadsOf(ctx, c, f, rows, limit-len(threads))
		if threads = append(threads, found...); err != nil || len(threads) == limit || len(rows) < batch {
			return threads, "", err
		}
		read, before = read+len(rows), rows[len(rows)-1].Last
	}
	return threads, FormatCursor(before), nil
}

// threadsNamed returns the threads of the chats that a filter names.
func (r Reader) threadsNamed(ctx context.Context, c ownership.Cliente, f Filter, before account.Place) ([]*thread, error) {
	addresses, err := r.Addresses(ctx, c, f.Names)
	if err != nil {
		return nil, err
	}
	if len(f.Names) == 0 {
		addresses = f.Within
	} else if f.Within != nil {
		addresses = slices.DeleteFunc(addresses, func(jid string) bool { return !slices.Contains(f.Within, jid) })
	}
	rows, err := r.Log.ChatsAt(ctx, c, addresses)
	if err != nil {
		return nil, err
	}
	rows = slices.DeleteFunc(rows, func(row account.IndexedChat) bool {
		return row.Last.Compare(before) >= 0 || f.Unread && !row.HasUnread()
	})
	slices.SortFunc(rows, func(a, b account.IndexedChat) int { return b.Last.Compare(a.Last) })
	return r.threadsOf(ctx, c, f, rows, len(rows))
}

// describe converts a thread and its last message to the API form. linked is the account's number, or "".
func describe(t *thread, last *Message, linked string) Chat {
	chat := Chat{Chat: t.Chat, Name: ptr.NonZero(t.name()), Group: address.IsGroup(t.Chat), Last: last.JSON, Unread: t.unread}
	chat.MissedCallAt = t.lastMissedCall
	if linked != "" && last.stored.Own != linked {
		chat.PreviousNumber = last.stored.Own
	}
	if chat.Group {
		return chat
	}
	chat.Phone, chat.LID = cmp.Or(ptr.NonZero(t.person.Phone), last.stored.Phone), cmp.Or(ptr.NonZero(t.person.LID), last.stored.LID)
	if t.person.Phone != "" { // a number that only the message has may belong to someone else by now
		chat.Chat = t.person.Phone + address.PhoneSuffix
	}
	if chat.Name == nil && !last.stored.FromMe {
		chat.Name = last.stored.Name
	}
	return chat
}
