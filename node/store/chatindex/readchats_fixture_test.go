package chatindex_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/events/chats"
	"session-manager/node/store/storetest"
)

const family = "120363000000000001@g.us"

// byPhone, byLID and byBoth return a message from person i of storetest.Phone and storetest.LID, with one or both addresses.
func byPhone(i int, id string) storetest.ChatEvent {
	jid := storetest.Phone(i)
	return storetest.MessageIn(jid.String(), id).With("from", jid.String()).With("phone", jid.User)
}

func byLID(i int, id string) storetest.ChatEvent {
	jid := storetest.LID(i).String()
	return storetest.MessageIn(jid, id).With("from", jid).With("lid", jid)
}

func byBoth(i int, id string) storetest.ChatEvent {
	return byPhone(i, id).With("lid", storetest.LID(i).String())
}

// meet makes the account know both addresses of person i, and a name unless it is empty.
func (l *indexedLog) meet(i int, name string) {
	l.t.Helper()
	ctx := storetest.Context(l.t)
	device, err := l.a.Container.Device(ctx)
	l.must(err)
	l.must(device.LIDs.PutLIDMapping(ctx, storetest.LID(i), storetest.Phone(i)))
	if name != "" {
		l.must(device.Contacts.PutContactName(ctx, storetest.Phone(i), name, name))
	}
}

// fill stores events from sequence number 1 on, and indexes them.
func (l *indexedLog) fill(events ...storetest.ChatEvent) {
	l.t.Helper()
	l.storeAsOldNode(1, events...)
	storetest.CompleteIndex(l.t, l.s)
}

// storeMany stores count events after a sequence number, as an old node would. Their payload is an SQL expression of n, which counts them.
func (l *indexedLog) storeMany(after, count int, event, payload string) {
	l.t.Helper()
	storetest.Exec(l.t, l.s, fmt.Sprintf(`INSERT INTO events (cliente, sequence, id, event, happened_at, payload, node, generation, revision,
		created_at) SELECT 5, n + %d, 'evt', '%s', 1, %s, 'old', 1, 1, %d + 1000 * (n + %[1]d) FROM `,
		after, event, payload, oldNodeTime.UnixMicro())+storetest.NumbersUpTo(count))
}

// allPages follows the cursors of a list. It checks that only the last page is short, and that it isn't empty unless it is the only one.
func allPages(t *testing.T, limit int, read func(cursor string) (page []string, next string, err error)) (all []string) {
	t.Helper()
	for cursor := ""; ; {
		page, next, err := read(cursor)
		if err != nil || len(page) > limit || next != "" && (len(page) < limit || next == cursor) || cursor != "" && len(page) == 0 {
			t.Fatalf("limit %d, cursor %q: got %q, next %q, %v", limit, cursor, page, next, err)
		}
		if all, cursor = append(all, page...), next; next == "" {
			return all
		}
	}
}

func idOfMessage(message json.RawMessage) string {
	var m struct{ ID string }
	_ = json.Unmarshal(message, &m)
	return m.ID
}

func (l *indexedLog) reader() chats.Reader {
	r := storetest.ChatReader(l.s)
	if l.withCalls {
		r.Log = chats.WithCalls(r.Log)
	}
	return r
}

// wantList checks the list of chats with each page size. A chat is "JID NAME LAST_MESSAGE_ID UNREAD".
func (l *indexedLog) wantList(f chats.Filter, want ...string) {
	l.t.Helper()
	for limit := 1; limit <= len(want)+1; limit++ {
		got := allPages(l.t, limit, func(cursor string) (page []string, next string, err error) {
			list, next, err := l.reader().Chats(storetest.Context(l.t), 5, f, cursor, limit)
			for _, c := range list {
				name := "-"
				if c.Name != nil {
					name = *c.Name
				}
				page = append(page, fmt.Sprint(c.Chat, " ", name, " ", idOfMessage(c.Last), " ", c.Unread))
			}
			return page, next, err
		})
		if !slices.Equal(got, want) {
			l.t.Errorf("%+v, limit %d:\ngot  %q\nwant %q", f, limit, got, want)
		}
	}
}

// wantMessages checks the IDs of a chat's messages with each page size.
func (l *indexedLog) wantMessages(chat types.JID, want ...string) {
	l.t.Helper()
	for limit := 1; limit <= len(want)+1; limit++ {
		got := allPages(l.t, limit, func(cursor string) (page []string, next string, err error) {
			list, next, err := l.reader().Messages(storetest.Context(l.t), 5, []string{chat.String()}, cursor, limit)
			for _, m := range list {
				page = append(page, idOfMessage(m))
			}
			return page, next, err
		})
		if !slices.Equal(got, want) {
			l.t.Errorf("%s, limit %d: got %q, want %q", chat, limit, got, want)
		}
	}
}

func listed(i int, rest string) string { return storetest.Phone(i).String() + " " + rest }
