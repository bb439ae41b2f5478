package router

import (
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
)

func TestLimitOnNewChatsIsTemporaryInBothFormats(t *testing.T) {
	t.Parallel()
	until := time.Now().Add(time.Hour).UTC()
	for _, code := range []int{account.RejectedReachout, account.RejectedQuota} {
		s := newFakeSession(account.Snapshot{State: account.Ready})
		s.sendErr = &account.RejectedError{Code: code, Until: until}
		w := newFixture()
		w.session = s
		w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
		r := start(t, w, nil)
		for _, c := range []struct{ path, body, want string }{
			{"/send", `{"to":"5491100000002","message":"hola"}`, `"code":"REACHOUT_LOCKED"`},
			{"/v21.0/51/messages", `{"messaging_product":"whatsapp","to":"5491100000002","text":{"body":"hola"}}`, `"code":131048`},
		} {
			got := fetch(t, "POST", "http://"+r.public+c.path, c.body, cliente)
			if body := string(got.body); got.code != 429 || got.header.Get("Retry-After") == "" || !strings.Contains(body, c.want) ||
				!strings.Contains(body, `"until":"`+until.Format("2006-01-02T15:04:05.000Z")+`"`) {
				t.Errorf("%d at %s: %d %s", code, c.path, got.code, body)
			}
		}
	}
}
