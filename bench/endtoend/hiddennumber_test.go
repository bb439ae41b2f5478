package endtoend_test

import (
	"net/http"
	"testing"

	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// A phone number that is revealed to one account stays hidden from another, in messages and in rosters, until a caller
// of that account uses the number. Texts to the group and to the LID are still delivered.
func TestHiddenNumberIsShownOnlyToAccountThatKnowsIt(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			f := joinShared(t, store, 2)
			hiddenFrom, revealedTo := f.accounts[0], f.accounts[1]
			ctx, lid := testCtx(t), server.LIDOf(f.ana)+"@lid"
			f.must(f.Emulator.HideNumber(ctx, f.ana, cluster.NumberOf(revealedTo)))
			receive := func(c ownership.Cliente, text string) map[string]any {
				f.waitAcked(c, f.sendInbound(c, text))
				return f.waitEvent(c, func(e *envelope) bool { return e.Event == "message" && e.Payload["text"] == text }).Payload
			}
			check := func(what string, got map[string]any, phone, from any) {
				t.Helper()
				if got["phone"] != phone || got["lid"] != lid || got["from"] != from {
					t.Errorf("%s: %v", what, got)
				}
			}
			check("message to the account that knows the number", receive(revealedTo, "uno"), f.ana, f.ana+"@s.whatsapp.net")
			check("message to the other account", receive(hiddenFrom, "dos"), nil, lid)
			group, err := f.Emulator.AddGroup(ctx, "los tres", []string{f.ana, cluster.NumberOf(revealedTo), cluster.NumberOf(hiddenFrom)})
			f.must(err)
			for c, phone := range map[ownership.Cliente]any{revealedTo: f.ana, hiddenFrom: nil} {
				joined := f.waitEvent(c, func(e *envelope) bool { return e.Event == "group.joined" })
				check("a roster", joined.Payload["participants"].([]any)[0].(map[string]any), phone, nil)
			}
			_, _, err = f.Client().SendUntil(ctx, hiddenFrom, cluster.Message{To: group, Text: "a todos", Key: "all"})
			f.must(err)
			f.must(f.WaitShownOnce(ctx, f.ana, "a todos"))
			_, _, err = f.Client().SendUntil(ctx, hiddenFrom, cluster.Message{To: lid, Text: "a ella", Key: "one"})
			f.must(err)
			f.must(f.WaitShownOnce(ctx, f.ana, "a ella"))
			check("message after a text to the LID", receive(hiddenFrom, "y dos"), nil, lid)
			for _, c := range []ownership.Cliente{revealedTo, hiddenFrom} { // the second lookup is served from the cache
				f.mustDo(f.Nodes()[0], http.MethodGet, "/contacts/"+f.ana, c, nil, http.StatusOK, nil)
			}
			check("message after a caller used the number", receive(hiddenFrom, "tres"), f.ana, f.ana+"@s.whatsapp.net")
			f.wantNoViolations(0)
		})
	}
}
