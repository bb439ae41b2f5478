package router

import (
	"fmt"
	"strings"
	"testing"

	"session-manager/node/account"
)

func TestOnlyTemporaryFetchErrorsAreRetryable(t *testing.T) {
	t.Parallel()
	const (
		native = `{"to":"5491100000002","type":"image","file":{"url":"https://files.example/a.jpg"}}`
		cloud  = `{"messaging_product":"whatsapp","to":"5491100000002","type":"image","image":{"link":"https://files.example/a.jpg"}}`
	)
	for _, temporary := range []bool{false, true} {
		s := newFakeSession(account.Snapshot{State: account.Ready})
		s.sendErr = &account.FetchError{Reason: "the reason", Permanent: !temporary}
		second := startOwner(t, nil)
		second.fixture.session = s
		r := start(t, ownedBy(second.peer), nil)
		got := fetch(t, "POST", "http://"+r.public+"/send", native, cliente)
		if got.code != 424 || (got.header.Get("Retry-After") != "") != temporary ||
			!strings.Contains(got.body, fmt.Sprintf(`the reason","retryable":%t`, temporary)) {
			t.Errorf("temporary: %t: %d %v %s", temporary, got.code, got.header, got.body)
		}
		got = fetch(t, "POST", "http://"+r.public+"/v22.0/51/messages", cloud)
		if got.code != 400 || !strings.Contains(got.body, fmt.Sprintf(`the reason"},"is_transient":%t`, temporary)) {
			t.Errorf("temporary: %t: %d %s", temporary, got.code, got.body)
		}
	}
}
