package endtoend_test

import (
	"net/url"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

func TestSearchFollowsEditsAndDeletions(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			f := joinShared(t, store, 1)
			c, ctx := f.accounts[0], testCtx(t)
			const nothing = `{"messages":[],"next_cursor":null}`
			search := func(q string) string { return "/messages?q=" + url.QueryEscape(q) }
			only := func(path, id string) {
				t.Helper()
				f.waitBody(c, path+"&limit=1", `{"messages":[{"id":"`+id+`"`, `"next_cursor":null}`)
			}
			question := f.sendInbound(c, "¿Está lista la factura_0042.pdf?")
			only(search("ESTA 0042"), question)
			reply := f.sendVia(f.Nodes()[0], "POST", "/send", c, object{"to": f.ana, "message": "请看发票"})
			only(search("发票")+"&chat="+f.ana, reply)
			f.waitBody(c, search("发票")+"&chat="+cluster.NumberOf(c), nothing)
			f.waitBody(c, search("发票")+"&until=2020-01-01T00:00:00Z", nothing)

			_, err := f.Emulator.Edit(ctx, f.ana, phone.SendRequest{To: cluster.NumberOf(c), ID: question, Text: "¿Y el recibo?"})
			f.must(err)
			only(search("recibo"), question)
			f.waitBody(c, search("factura"), nothing)
			f.mustDo(f.Nodes()[0], "DELETE", "/messages/"+reply+"?chat="+f.ana, c, nil, 200, nil)
			f.waitBody(c, search("发票"), nothing)
		})
	}
}
