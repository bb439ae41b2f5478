package endtoend_test

import (
	"net/http"
	"testing"

	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// event returns the first event in a cliente's log that fits.
func (w *world) event(c ownership.Cliente, fits func(e *envelope) bool) (found envelope) {
	w.t.Helper()
	w.log(w.running(), c, func(e *envelope) bool {
		found = *e
		return !fits(e)
	})
	return found
}

// A phone number that its owner shows to one account is not shown to another, in messages and rosters, until a caller of that account
// names it. Texts to the group and to the LID reach its owner all the same.
func TestAHiddenNumberStaysWithTheAccountThatKnowsIt(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			w := joinShared(t, store, 2)
			mayNot, may := w.clientes[0], w.clientes[1]
			ctx, lid := testCtx(t), server.LIDOf(w.ana)+"@lid"
			w.must(w.Emulator.HideNumber(ctx, w.ana, cluster.NumberOf(may)))
			message := func(c ownership.Cliente, text string) map[string]any {
				w.took(c, w.write(c, text))
				return w.event(c, func(e *envelope) bool { return e.Event == "message" && e.Payload["text"] == text }).Payload
			}
			check := func(what string, got map[string]any, phone, from any) {
				t.Helper()
				if got["phone"] != phone || got["lid"] != lid || got["from"] != from {
					t.Errorf("%s: %v", what, got)
				}
			}
			check("a message to the account that may see it", message(may, "uno"), w.ana, w.ana+"@s.whatsapp.net")
			check("a message to the other", message(mayNot, "dos"), nil, lid)
			group, err := w.Emulator.AddGroup(ctx, "los tres", []string{w.ana, cluster.NumberOf(may), cluster.NumberOf(mayNot)})
			w.must(err)
			for c, phone := range map[ownership.Cliente]any{may: w.ana, mayNot: nil} {
				joined := w.event(c, func(e *envelope) bool { return e.Event == "group.joined" })
				check("a roster", joined.Payload["participants"].([]any)[0].(map[string]any), phone, nil)
			}
			_, _, err = w.Client().SendUntil(ctx, mayNot, cluster.Message{To: group, Text: "a todos", Key: "all"})
			w.must(err)
			w.must(w.WaitShownOnce(ctx, w.ana, "a todos"))
			_, _, err = w.Client().SendUntil(ctx, mayNot, cluster.Message{To: lid, Text: "a ella", Key: "one"})
			w.must(err)
			w.must(w.WaitShownOnce(ctx, w.ana, "a ella"))
			check("a message after a text to the LID", message(mayNot, "y dos"), nil, lid)
			for _, c := range []ownership.Cliente{may, mayNot} { // the second answer needs no query
				w.ask(w.Nodes()[0], http.MethodGet, "/contacts/"+w.ana, c, nil, http.StatusOK, nil)
			}
			check("a message after a caller has named the number", message(mayNot, "tres"), w.ana, w.ana+"@s.whatsapp.net")
			w.clean(0)
		})
	}
}
