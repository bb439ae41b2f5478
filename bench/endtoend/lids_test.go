package endtoend_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// An account is shown the number behind a LID if WhatsApp has told it to this account, or a caller has named it. Until then its chat goes
// by the LID, and stays the same chat when the number is learnt.
func TestLIDsAreThoseOfTheAccount(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			w := joinShared(t, store, 2)
			mayNot, may := w.clientes[0], w.clientes[1]
			n, lid := w.Nodes()[0], server.LIDOf(w.ana)+"@lid"
			w.must(w.Emulator.HideNumber(waitCtx(t), w.ana, cluster.NumberOf(may)))
			w.took(may, w.write(may, "uno"))
			w.took(mayNot, w.write(mayNot, "dos"))

			unknown, known := fmt.Sprintf(`{"lid":%q,"phone":null}`, lid), fmt.Sprintf(`{"lid":%q,"phone":%q}`, lid, w.ana)
			for path, want := range map[string]string{
				"/lids/" + lid: unknown, "/lids?phone=" + w.ana: `{"lid":null,"phone":"` + w.ana + `"}`,
			} {
				if got := w.ask(n, http.MethodGet, path, mayNot, nil, 200, nil); got != want {
					t.Errorf("%s shows %s to an account that was not told", path, got)
				}
			}
			if got := w.ask(n, http.MethodGet, "/lids", mayNot, nil, 200, nil); strings.Contains(got, lid) {
				t.Errorf("/lids shows %s to an account that was not told", got)
			}
			shows := func(path, want string) {
				t.Helper()
				for _, c := range w.clientes {
					w.must(testkit.Await(waitCtx(t), path+" shows "+want, func(context.Context) (bool, string, error) {
						status, body, err := w.told(n, http.MethodGet, path, c)
						return status == http.StatusOK && strings.Contains(body, want), body, err
					}))
				}
			}
			_, _, err := w.Client().SendUntil(waitCtx(t), mayNot, cluster.Message{To: lid, Text: "a quien sea", Key: "hidden"})
			w.must(err)
			w.must(w.WaitShownOnce(waitCtx(t), w.ana, "a quien sea"))
			w.ask(n, http.MethodGet, "/contacts/"+w.ana, mayNot, nil, 200, nil) // a caller names the number
			for _, path := range []string{"/lids/" + strings.TrimSuffix(lid, "@lid"), "/lids?phone=%2B" + w.ana, "/lids"} {
				shows(path, known)
			}
			w.took(mayNot, w.write(mayNot, "tres"))
			var list struct {
				Chats []struct{ Phone, LID string }
			}
			w.ask(n, http.MethodGet, "/chats", mayNot, nil, 200, &list)
			if len(list.Chats) != 1 || list.Chats[0].Phone != w.ana || list.Chats[0].LID != lid {
				t.Errorf("the chats are %+v", list.Chats)
			}
			w.clean(0)
		})
	}
}
