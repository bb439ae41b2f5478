package chatindex_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// indexedLog is account 5, with helpers to fill its log as this release or the previous one would.
type indexedLog struct {
	t    *testing.T
	s    *store.Store
	a    *store.Account
	hold *ownership.Hold
	send func(account.Send) error

	withCalls bool // lists include missed calls
}

func onIndexedLog(t *testing.T, test func(t *testing.T, l *indexedLog)) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) { test(t, newIndexedLog(t, url)) })
}

func newIndexedLog(t *testing.T, url string) *indexedLog {
	s := storetest.Open(t, url, "n1")
	a, device, hold := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	return &indexedLog{t, s, a, hold, func(send account.Send) error {
		return storetest.ErrorOf(storetest.Reserve(storetest.Context(t), a, storetest.Stores(device), send))
	}, false}
}

func (l *indexedLog) must(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

// receive stores events as this release does.
func (l *indexedLog) receive(events ...storetest.ChatEvent) {
	l.t.Helper()
	for _, e := range events {
		l.must(l.a.Inbox.PutIncoming(storetest.Context(l.t), e.Incoming()))
	}
}

// storeAsOldNode stores events with the columns of release 03a8744c, from a sequence number on. They are a millisecond apart.
func (l *indexedLog) storeAsOldNode(sequence int64, events ...storetest.ChatEvent) {
	l.t.Helper()
	for i, e := range events {
		n := sequence + int64(i)
		storetest.Exec(l.t, l.s, `INSERT INTO events (cliente, sequence, id, event, identity, happened_at, payload, node, generation, revision,
			created_at) VALUES (5, $1, 'evt', $2, $3, $4, $5, 'old', 1, 1, $6)`,
			n, e.Name, fmt.Sprint("old/", n), e.At.UnixMicro(), string(e.Payload()), oldNodeTime.UnixMicro()+1000*n)
	}
}

var oldNodeTime = time.Now().Add(-time.Minute)

// queueWholeLog replaces the queue with the range that the migration adds.
func (l *indexedLog) queueWholeLog() {
	storetest.Exec(l.t, l.s, "DELETE FROM unindexed_events")
	storetest.Exec(l.t, l.s, "INSERT INTO unindexed_events VALUES (5, 1, 9223372036854775807)")
}

func (l *indexedLog) wantRows(query string, want ...string) {
	l.t.Helper()
	if got := storetest.Column(l.t, l.s, query); !slices.Equal(got, want) {
		l.t.Errorf("%s:\ngot  %q\nwant %q", query, got, want)
	}
}

// wantChats checks the chats, newest first. Each is "CHAT LAST_MESSAGE_ID UNREAD".
func (l *indexedLog) wantChats(want ...string) {
	l.t.Helper()
	l.wantRows(`SELECT chat || ' ' || (SELECT message_id FROM messages WHERE cliente = 5 AND sequence = last_sequence) || ' ' ||
		(SELECT count(*) FROM messages m WHERE cliente = 5 AND m.chat = c.chat AND kind = 0 AND position > read_position)
		FROM chats c WHERE cliente = 5 ORDER BY last_position DESC, last_sequence DESC`, want...)
	l.wantChatsMatchMessages()
}

// wantChatsMatchMessages compares what the triggers have maintained with what the messages imply.
func (l *indexedLog) wantChatsMatchMessages() {
	l.t.Helper()
	want := storetest.Column(l.t, l.s, `SELECT chat || ' ' || (SELECT sequence FROM messages l WHERE l.chat = m.chat AND kind < 2
			ORDER BY position DESC, sequence DESC LIMIT 1) || ' ' || MAX(position) || ' ' || MAX(CASE WHEN kind = 0 THEN position ELSE 0 END)
		FROM messages m WHERE kind < 2 AND chat <> '' AND chat NOT LIKE '%@broadcast' GROUP BY chat ORDER BY chat`)
	l.wantRows("SELECT chat || ' ' || last_sequence || ' ' || last_position || ' ' || last_incoming FROM chats ORDER BY chat", want...)
}

// deleteMessages deletes events in one statement, as any release does.
func (l *indexedLog) deleteMessages(ids ...string) {
	l.t.Helper()
	storetest.Exec(l.t, l.s, "DELETE FROM events WHERE sequence IN (SELECT sequence FROM messages WHERE message_id IN ('"+
		strings.Join(ids, "', '")+"'))")
}
