package chats

import (
	"cmp"
	"context"
	"slices"

	"session-manager/node/account"
	"session-manager/node/lib/fold"
	"session-manager/node/ownership"
)

// maxUnread is where the count of a chat's unread messages stops.
const maxUnread = 2000

// thread is a chat under all of its addresses.
type thread struct {
	account.IndexedChat                      // the address at which the chat is listed
	other               *account.IndexedChat // a person's other address, or nil if it has no messages
	person              account.NamedPerson  // zero for a group
	unread              int
}

func (t *thread) name() string { return cmp.Or(t.person.Name, t.Name) }

// newest returns the place of the last message under either address.
func (t *thread) newest() account.Place {
	if t.other != nil && t.other.Last.Compare(t.Last) > 0 {
		return t.other.Last
	}
	return t.Last
}

// threadsOf returns the threads of the first rows that match a filter, up to limit. A person with two rows is listed only at the newer
// one. That rule needs no memory of earlier pages, so it holds across them.
func (r Reader) threadsOf(ctx context.Context, c ownership.Cliente, f Filter, rows []account.IndexedChat, limit int) ([]*thread, error) {
	jids := make([]string, len(rows))
	for i, row := range rows {
		jids[i] = row.Chat
	}
	people, err := r.people(ctx, c, jids)
	if err != nil {
		return nil, err
	}
	var threads []*thread
	q := fold.ParseQuery(f.Query)
	for _, row := range rows {
		t := &thread{IndexedChat: row, person: people[row.Chat]}
		if q.Matches(t.person.Phone, t.name(), t.person.PushName, t.person.BusinessName) {
			threads = append(threads, t)
		}
	}
	if threads, err = r.mergeAddresses(ctx, c, f, threads); err != nil {
		return nil, err
	}
	if !f.Unread {
		threads = threads[:min(limit, len(threads))]
	}
	if err := r.countUnread(ctx, c, threads); err != nil {
		return nil, err
	}
	threads = slices.DeleteFunc(threads, func(t *thread) bool { return f.Unread && t.unread == 0 })
	return threads[:min(limit, len(threads))], nil
}

// mergeAddresses sets the other address of each thread, and removes the threads that are listed there. A list of unread chats doesn't
// visit an address that has only a reminder, so such a thread stays at its older address.
func (r Reader) mergeAddresses(ctx context.Context, c ownership.Cliente, f Filter, threads []*thread) ([]*thread, error) {
	var jids []string
	for _, t := range threads {
		if jid := otherAddress(t.Chat, t.person); jid != "" {
			jids = append(jids, jid)
		}
	}
	if len(jids) == 0 {
		return threads, nil
	}
	rows, err := r.Log.ChatsAt(ctx, c, jids)
	others := make(map[string]*account.IndexedChat, len(rows))
	for i := range rows {
		others[rows[i].Chat] = &rows[i]
	}
	for _, t := range threads {
		t.other = others[otherAddress(t.Chat, t.person)]
	}
	return slices.DeleteFunc(threads, func(t *thread) bool { return t.newest() != t.Last && (!f.Unread || t.other.HasUnread()) }), err
}

// countUnread sets the number of unread messages of each thread. What was read under one of a person's addresses counts for both.
func (r Reader) countUnread(ctx context.Context, c ownership.Cliente, threads []*thread) error {
	byJID := make(map[string]*thread)
	// The addresses to count, by the read position that overrides their own. Nearly all are under 0, and share a query.
	byRead := make(map[int64][]string)
	add := func(t *thread, row *account.IndexedChat, otherRead int64) {
		if otherRead <= row.Read {
			otherRead = 0
		}
		if row.LastIncoming > max(row.Read, otherRead) {
			byJID[row.Chat], byRead[otherRead] = t, append(byRead[otherRead], row.Chat)
		}
	}
	for _, t := range threads {
		if t.other == nil {
			add(t, &t.IndexedChat, 0)
		} else {
			add(t, &t.IndexedChat, t.other.Read)
			add(t, t.other, t.Read)
		}
	}
	for read, jids := range byRead {
		counts, err := r.Log.CountUnread(ctx, c, jids, read, maxUnread)
		if err != nil {
			return err
		}
		for jid, n := range counts {
			byJID[jid].unread = min(byJID[jid].unread+n, maxUnread)
		}
	}
	return nil
}
