package endtoend_test

import (
	"net/http"
	"net/url"
	"strings"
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

// wantFound checks that the response to a GET request contains a text.
func (f *outboxFixture) wantFound(path, want string) {
	f.t.Helper()
	if status, got, err := f.do(f.node, "GET", path, f.c); err != nil || status != http.StatusOK || !strings.Contains(got, want) {
		f.t.Errorf("%s: got %d %.200s, %v, want %s", path, status, got, err, want)
	}
}

func TestSearchFindsWordsAsPeopleTypeThem(t *testing.T) {
	t.Parallel()
	onPostgres(t, func(t *testing.T, f *outboxFixture) {
		text := f.hear(f.ana, "Presupuestos de Łódź: 123.456.789-09")
		for _, q := range []string{"presupuesto&match=prefix", "lodz", "12345678909"} {
			f.wantFound("/messages?q="+q, text)
		}
		f.wantFound("/messages?q=presupuesto", `"messages":[]`)

		place := f.receive(f.c, f.ana, phone.SendRequest{To: cluster.NumberOf(f.c), Type: "location", Latitude: 1, Name: "Café Tortoni"})
		f.wantFound("/messages?q=tortoni", place)
	})
}

func TestChatsAndContactsFindTheSamePeople(t *testing.T) {
	t.Parallel()
	onPostgres(t, func(t *testing.T, f *outboxFixture) {
		f.must(f.Emulator.ChangeAppState(waitCtx(t), cluster.NumberOf(f.c), phone.AppStateChange{ShareKeys: true}))
		f.waitBody(f.c, "/labels") // contacts can be saved from now on

		maria := f.addPhone("Majo")
		f.hear(maria, "hola")
		f.waitBody(f.c, "/contacts", "Majo")
		f.call("PUT", "/contacts/"+maria, object{"name": "María José Pérez"}, http.StatusOK, nil)
		f.waitBody(f.c, "/contacts", "Pérez")

		for _, q := range []string{"maria+perez", "majo", "00" + maria} {
			f.wantFound("/chats?q="+q, maria)
			f.wantFound("/contacts?q="+q, maria)
		}
	})
}

func TestKeywordsMatchAsPeopleTypeThem(t *testing.T) {
	t.Parallel()
	onPostgres(t, func(t *testing.T, f *outboxFixture) {
		var saved object
		patch := settings{"opt_out_keywords": []string{"👎", "opt out", "stop, baja"}}
		got := f.call("PATCH", "/session/settings", patch, http.StatusOK, &saved)
		if !strings.Contains(got, "is one phrase") {
			t.Errorf("got no warning: %s", got)
		}
		f.call("PATCH", "/session/settings", saved, http.StatusOK, nil)

		ben := f.addPhone("Ben")
		f.hear(f.ana, "👎🏽")
		f.hear(ben, "optout")
		f.wantOptOuts(f.ana, ben)
	})
}
