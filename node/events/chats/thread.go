package chats

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"session-manager/node/account"
	"session-manager/node/lib/fold"
	"session-manager/node/ownership"
)

// maxUnread is where the count of a chat's unread messages stops.
const maxUnread = 2000

// thread is a chat under all of its addresses.
type thread struct {
	account.IndexedChat                       // the row at which the chat is listed
	others              []account.IndexedChat // a person's other rows: see WithCalls
	person              account.NamedPerson   // zero for a group
	unread              int
	lastMissedCall      string // a time, or ""
}

func (t *thread) name() string { return cmp.Or(t.person.Name, t.Name) }

// newest returns the place of the last message under either address.
func (t *thread) newest() account.Place {
	last := t.Last
	for _, row := range t.others {
		if row.Last.Compare(last) > 0 {
			last = row.Last
		}
	}
	return last
}

// threadsOf returns the threads of the first rows that match a filter, up to limit. A person with several rows is listed only at the newest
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

// mergeAddresses sets the other rows of each thread, and removes the threads that are listed there. A list of unread chats doesn't
// visit an address that has only a reminder, so such a thread stays at its older address.
func (r Reader) mergeAddresses(ctx context.Context, c ownership.Cliente, f Filter, threads []*thread) ([]*thread, error) {
	rows, err := rowsOf(ctx, c, threads, r.Log.ChatsAt)
	for _, t := range threads {
		t.others = slices.DeleteFunc(rows[t], func(row account.IndexedChat) bool {
			return row.Chat == t.Chat && row.MissedCallAt.IsZero() == t.MissedCallAt.IsZero()
		})
	}

	return slices.DeleteFunc(threads, func(t *thread) bool {
		return slices.ContainsFunc(t.others, func(row account.IndexedChat) bool {
			return row.Last.Compare(t.Last) > 0 && (!f.Unread || row.HasUnread())
		})
	}), err
}

// rowsOf returns the rows that one call of find has for the addresses of each thread. It omits threads without any.
func rowsOf(
	ctx context.Context, c ownership.Cliente, threads []*thread,
	find func(context.Context, ownership.Cliente, []string) ([]account.IndexedChat, error),
) (map[*thread][]account.IndexedChat, error) {
	if len(threads) == 0 {
		return nil, nil
	}

	byJID := make(map[string][]*thread)
	for _, t := range threads {
		byJID[t.Chat] = append(byJID[t.Chat], t)
		if jid := otherAddress(t.Chat, t.person); jid != "" {
			byJID[jid] = append(byJID[jid], t)
		}
	}

	found, err := find(ctx, c, slices.Collect(maps.Keys(byJID)))
	rows := make(map[*thread][]account.IndexedChat)
	for _, row := range found {
		for _, t := range byJID[row.Chat] {
			rows[t] = append(rows[t], row)
		}
	}
	return rows, err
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
		if row.LastIncoming > max(row.Read, otherRead) && byJID[row.Chat] == nil {
			byJID[row.Chat], byRead[otherRead] = t, append(byRead[otherRead], row.Chat)
		}
	}
	for _, t := range threads {
		rows := append([]account.IndexedChat{t.IndexedChat}, t.others...)
		read := slices.MaxFunc(rows, func(a, b account.IndexedChat) int { return cmp.Compare(a.Read, b.Read) }).Read
		for i := range rows {
			add(t, &rows[i], read)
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
