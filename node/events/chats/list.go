package chats

import (
	"cmp"
	"context"
	"encoding/json"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// Chat is a chat of an account.
type Chat struct {
	Chat   string          `json:"chat"` // a JID that is valid as a recipient
	Phone  *string         `json:"phone"`
	LID    *string         `json:"lid"`
	Name   *string         `json:"name"` // the contact's name, or the group's subject if a scanned event has it
	Group  bool            `json:"is_group"`
	Last   json.RawMessage `json:"last_message"`
	Unread int             `json:"unread"`
}

// A request for chats scans up to maxChatScan sequence numbers. It doesn't list chats from the last countReserve of
// them, so that unread messages are counted over at least that many.
const (
	maxChatScan  = 5_000
	countReserve = 2_000
)

// Chats returns up to limit chats, ordered by their last message, newest first. next is the cursor of the next page, or
// "" at the end. A page may be short or empty even though more follow.
func (r Reader) Chats(ctx context.Context, c ownership.Cliente, from string, limit int) (list []Chat, next string, err error) {
	at, err := parseCursor(from)
	if err != nil {
		return nil, "", err
	}
	kept, err := r.pick(ctx, c, at.kept)
	if err != nil {
		return nil, "", err
	}
	threads := make(threadIndex)
	for i := range kept {
		if t, e := threads.threadFor(&kept[i]), &kept[i]; e.isMessage() {
			t.earlier = e
		} else {
			t.change(e)
		}
	}
	s, err := r.scan(ctx, c, at.before, nil, maxChatScan)
	if err != nil {
		return nil, "", err
	}
	var listed []*thread
	var end *cursor // end of the page, set once the page is full
	more := false   // another chat follows the page
	for !s.ended() && !s.exhausted(0) && (end == nil || stillCounting(listed)) {
		entries, err := s.next(ctx)
		if err != nil {
			return nil, "", err
		}
		for i := range entries {
			e := &entries[i]
			t := threads.threadFor(e)
			switch {
			case t.earlier != nil:
			case !e.isMessage():
				t.change(e)
			case t.last == nil && end != nil:
				more = true
			case t.last == nil:
				t.last = t.changes.take(e)
				t.count(e)
				if listed = append(listed, t); len(listed) == limit {
					end = new(newCursor(e.sequence, threads.sequences()))
				}
			default:
				t.count(e)
			}
		}
		if end == nil && s.exhausted(countReserve) {
			end = new(newCursor(s.before, threads.sequences()))
		}
	}
	if end == nil {
		end = new(newCursor(s.before, threads.sequences()))
	}
	if more || !s.ended() {
		next = end.String()
	}
	list, err = r.describe(ctx, c, listed)
	return list, next, err
}

// describe converts threads to their API form.
func (r Reader) describe(ctx context.Context, c ownership.Cliente, threads []*thread) ([]Chat, error) {
	last := make([]*message, len(threads))
	var numbers, lids []string
	var byNumber, byLID []int
	for i, t := range threads {
		switch last[i] = t.last; {
		case isGroup(t.last.Chat):
		case t.last.LID != nil:
			lids, byLID = append(lids, *t.last.LID), append(byLID, i)
		case t.last.Phone != nil:
			numbers, byNumber = append(numbers, *t.last.Phone), append(byNumber, i)
		}
	}
	texts, err := r.render(ctx, c, last)
	if err != nil {
		return nil, err
	}
	people, err := r.Log.People(ctx, c, numbers, lids)
	if err != nil {
		return nil, err
	}
	known := make(map[int]account.Person, len(people))
	for i, at := range append(byNumber, byLID...) {
		known[at] = people[i]
	}
	list := make([]Chat, len(threads))
	for i, t := range threads {
		one := Chat{Chat: t.last.Chat, Name: t.name, Group: isGroup(t.last.Chat), Last: texts[i], Unread: t.unread}
		if !one.Group {
			p := known[i]
			one.Phone, one.LID = cmp.Or(t.last.Phone, nilIfEmpty(p.Phone)), cmp.Or(t.last.LID, nilIfEmpty(p.LID))
			if one.Phone != nil {
				one.Chat = *one.Phone + phoneSuffix
			}
			if p.Name != "" {
				one.Name = &p.Name
			}
		}
		list[i] = one
	}
	return list, nil
}

func nilIfEmpty(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}
