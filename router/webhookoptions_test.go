package router

import (
	"strings"
	"testing"

	"session-manager/node/account"
)

func TestPatchOfAWebhook(t *testing.T) {
	t.Parallel()
	const gone = "its endpoint answered 410"
	for name, c := range map[string]struct{ reason, body, want string }{
		"a new URL enables it after a 410":    {gone, `{"url":"https://new.example/"}`, `"enabled":true,"paused":false,"reason":null`},
		"the same URL doesn't":                {gone, `{"url":"https://old.example/"}`, `"enabled":false,"paused":false,"reason":"its`},
		"an explicit enabled wins":            {gone, `{"url":"https://new.example/","enabled":false}`, `"enabled":false`},
		"one that a caller disabled stays so": {"", `{"url":"https://new.example/"}`, `"enabled":false`},
		"options are shown":                   {"", `{"max_attempts":4,"user_id_in_from":true}`, `"max_attempts":4,"user_id_in_from":true`},
	} {
		w := newWorld()
		w.all = []account.Webhook{{ID: "wh_1", Cliente: 51, URL: "https://old.example/", Reason: c.reason}}
		if got := ask(t, "PATCH", "http://"+start(t, w, nil).public+"/webhooks/wh_1", c.body, cliente); !strings.Contains(got.body, c.want) {
			t.Errorf("%s: %d %s", name, got.code, got.body)
		}
	}
}
