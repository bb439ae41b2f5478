package endtoend_test

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/account"
)

// upgradeWithChats runs a single node with each program in turn, and checks that each lists the messages that the earlier ones stored.
func upgradeWithChats(t *testing.T, store string, programs ...string) *fixture {
	f := startClusterWith(t, 1, cluster.Options{Nodes: 1, Embedded: true, Store: store}, programs[0])
	c := f.accounts[0]

	var ids []string
	for round, program := range programs[1:] {
		sent := f.send(f.Client(), c, fmt.Sprint("round ", round))
		received := f.sendInbound(c, fmt.Sprint("reply ", round))
		f.waitAcked(c, received)
		ids = append(ids, sent.MessageID, received)

		f.restartAs(program)
		f.waitBody(c, "/chats/"+f.ana+"/messages", ids...)
		f.waitBody(c, "/chats", received, `"unread":1`)
	}
	return f
}

// rollBackWithChats checks that chats survive upgrades and rollbacks, and that they lose what release 0.4 deleted.
func rollBackWithChats(t *testing.T, store, v04, v05 string) {
	f := upgradeWithChats(t, store, v04, v05, v04, v05, v04)
	c := f.accounts[0]
	node := f.Nodes()[0]

	f.mustDo(node, "DELETE", "/contacts/"+f.ana+"/data", c, nil, http.StatusNoContent, nil)
	f.restartAs(currentProgram(t))

	if got := f.mustDo(node, "GET", "/chats", c, nil, http.StatusOK, nil); !strings.Contains(got, `"chats":[]`) {
		t.Errorf("after the old release has deleted the person's data, the chats are %s", got)
	}
}

// rollBackWithSearch lets each release index a block of messages, and checks that each finds the messages in the other's block.
func rollBackWithSearch(t *testing.T, store, v04, v05 string) {
	f := startForStoredData(t, store, v05).withOutbox()
	f.set(settings{"opt_out_keywords": []string{"👎", "no, thanks"}})
	db := openDatabase(t, f.Store.URL())
	defer db.Close()

	var texts, places []string
	fillBlock := func() {
		texts = append(texts, f.hear(f.ana, "Presupuestos de Łódź: 123.456.789-09"))
		place := phone.SendRequest{To: cluster.NumberOf(f.c), Type: "location", Latitude: 1, Name: "Café Tortoni"}
		places = append(places, f.receive(f.c, f.ana, place))
		for range account.SearchBlockSize {
			f.sendInbound(f.c, "filler")
		}
		f.hear(f.ana, "the end")
	}
	waitVersions := func(want string) {
		f.must(testkit.Await(waitCtx(t), "blocks of the versions "+want, func(ctx context.Context) (bool, string, error) {
			got := strings.Join(column(ctx, t, db, "SELECT version FROM search_terms WHERE bucket = 0 ORDER BY block"), " ")
			return got == want, got, nil
		}))
	}
	wantAll := func(ids []string, queries ...string) {
		for _, q := range queries {
			for _, id := range ids {
				f.wantFound("/messages?q="+q, id)
			}
		}
	}

	fillBlock()
	waitVersions("1")

	f.restartAs(v04)
	fillBlock()
	waitVersions("1 0")
	wantAll(texts, "presupuestos", url.QueryEscape("Łódź"), "123.456.789-09")
	f.set(settings{"opt_in_keywords": []string{"start, alta"}})
	f.optOutByKeyword(f.addPhone("Ben"), "No thanks")

	f.restartAs(currentProgram(t))
	for range 2 { // the first search starts the indexing
		wantAll(texts, "lodz", "presupuesto&match=prefix", "12345678909", "123.456.789-09")
		wantAll(places, "tortoni")
		waitVersions("1 1")
	}
	f.optOutByKeyword(f.addPhone("Eva"), "👎🏽")
	f.wantNoViolations(0)
}
