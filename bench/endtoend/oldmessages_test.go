package endtoend_test

import (
	"database/sql"
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

// A caller names a group's message by its ID alone, however many events have followed it.
func TestMessagesBehindManyEventsCanBeAnswered(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true, Store: store})
			c, node := f.accounts[0], f.Nodes()[0]
			group, err := f.Emulator.AddGroup(waitCtx(t), "friends", []string{f.ana, cluster.NumberOf(c)})
			f.must(err)
			question := f.receive(c, f.ana, phone.SendRequest{To: group, Text: "question"})
			poll := f.receive(c, f.ana, phone.SendRequest{To: group, Type: "poll", Poll: &phone.Poll{Name: "When?", Options: []string{"a", "b"}}})

			_, err = node.Terminate(waitCtx(t))
			f.must(err)
			f.appendBlankEvents(10_100)
			f.must(node.Start(waitCtx(t)))
			_, err = f.Client().WaitReady(waitCtx(t), c)
			f.must(err)

			reply := f.waitContent(f.sendVia(node, "POST", "/send", c, object{"to": group, "message": "answer", "reply_to": question}))
			if reply.ReplyTo == nil || reply.ReplyTo.ID != question || reply.ReplyTo.Text != "question" {
				t.Errorf("the reply quotes %+v", reply.ReplyTo)
			}
			forward := f.waitContent(f.sendVia(node, "POST", "/messages/"+question+"/forward", c, object{"chat": group, "to": f.ana}))
			if forward.Text != "question" {
				t.Errorf("the forwarded message is %+v", forward)
			}
			f.sendVia(node, "POST", "/messages/"+poll+"/vote", c, object{"chat": group, "options": []string{"a"}})
			f.sendVia(node, "POST", "/messages/"+question+"/reaction", c, object{"chat": group, "emoji": "👍"})
			f.waitBody(c, "/messages/"+question+"?chat="+group, `"text":"question"`, `"emoji":"👍"`)
			f.mustDo(node, "GET", "/messages/"+question+"?chat="+f.ana, c, nil, http.StatusNotFound, nil)
		})
	}
}

// appendBlankEvents extends the log of a cluster's only account with events that are never delivered. No node may be running.
func (f *fixture) appendBlankEvents(count int) {
	f.t.Helper()
	driver, source := "pgx", f.Store.URL()
	if file, ok := strings.CutPrefix(source, "sqlite:"); ok {
		driver, source = "sqlite", file
	}
	db, err := sql.Open(driver, source)
	f.must(err)
	defer db.Close()
	_, err = db.ExecContext(waitCtx(f.t), `WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < $1)
		INSERT INTO events (cliente, sequence, id, event, happened_at, payload, node, generation, revision, created_at, indexed)
		SELECT cliente, sequence + n, id || '-blank', 'blank', happened_at, '{}', node, generation, revision, created_at, true
		FROM r, (SELECT * FROM events ORDER BY sequence DESC LIMIT 1) AS newest`, count)
	f.must(err)
}
