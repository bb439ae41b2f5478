package endtoend_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
)

// An account sees the number behind a LID only after WhatsApp has revealed it to that account, or a caller has used it.
// Until then the chat is addressed by the LID, and it remains the same chat afterwards.
func TestLIDMappingsArePerAccount(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			f := joinShared(t, store, 2)
			hiddenFrom, revealedTo := f.accounts[0], f.accounts[1]
			n, lid := f.Nodes()[0], server.LIDOf(f.ana)+"@lid"
			f.must(f.Emulator.HideNumber(waitCtx(t), f.ana, cluster.NumberOf(revealedTo)))
			f.waitAcked(revealedTo, f.sendInbound(revealedTo, "uno"))
			f.waitAcked(hiddenFrom, f.sendInbound(hiddenFrom, "dos"))

			unknown, known := fmt.Sprintf(`{"lid":%q,"phone":null}`, lid), fmt.Sprintf(`{"lid":%q,"phone":%q}`, lid, f.ana)
			for path, want := range map[string]string{
				"/lids/" + lid: unknown, "/lids?phone=" + f.ana: `{"lid":null,"phone":"` + f.ana + `"}`,
			} {
				if got := f.mustDo(n, http.MethodGet, path, hiddenFrom, nil, 200, nil); got != want {
					t.Errorf("%s shows %s to an account that doesn't know the number", path, got)
				}
			}
			if got := f.mustDo(n, http.MethodGet, "/lids", hiddenFrom, nil, 200, nil); strings.Contains(got, lid) {
				t.Errorf("/lids shows %s to an account that doesn't know the number", got)
			}
			_, _, err := f.Client().SendUntil(waitCtx(t), hiddenFrom, cluster.Message{To: lid, Text: "a quien sea", Key: "hidden"})
			f.must(err)
			f.must(f.WaitShownOnce(waitCtx(t), f.ana, "a quien sea"))
			f.mustDo(n, http.MethodGet, "/contacts/"+f.ana, hiddenFrom, nil, 200, nil) // a caller uses the number
			for _, path := range []string{"/lids/" + strings.TrimSuffix(lid, "@lid"), "/lids?phone=%2B" + f.ana, "/lids"} {
				f.waitBody(hiddenFrom, path, known)
				f.waitBody(revealedTo, path, known)
			}
			f.waitAcked(hiddenFrom, f.sendInbound(hiddenFrom, "tres"))
			var list struct {
				Chats []struct{ Phone, LID string }
			}
			f.mustDo(n, http.MethodGet, "/chats", hiddenFrom, nil, 200, &list)
			if len(list.Chats) != 1 || list.Chats[0].Phone != f.ana || list.Chats[0].LID != lid {
				t.Errorf("got chats %+v, want one with both number and LID", list.Chats)
			}
			f.wantNoViolations(0)
		})
	}
}
