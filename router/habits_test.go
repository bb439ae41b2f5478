package router

import (
	"strings"
	"testing"

	"session-manager/node/account"
)

// TestImagesOfOtherSites: on a port without keys, an <img> of any web page could begin pairings. A link may lead to a page here.
func TestImagesOfOtherSites(t *testing.T) {
	t.Parallel()
	w := newWorld()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.at[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, nil)
	for headers, want := range map[string]int{
		"Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: no-cors": 403, "Sec-Fetch-Site: cross-site": 403,
		"Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: navigate": 200, "Sec-Fetch-Site: same-origin|Sec-Fetch-Mode: no-cors": 200, "X: y": 200,
	} {
		got := ask(t, "GET", "http://"+r.public+"/api/whatsapp/51/status", "", strings.Split(headers, "|")...)
		if got.code != want {
			t.Errorf("%s: %d %s, want %d", headers, got.code, got.body, want)
		}
	}
}

// TestUnknownParameters: a parameter that a route doesn't take is refused by a list of those that it does. Routes of the first release
// go on to ignore it.
func TestUnknownParameters(t *testing.T) {
	t.Parallel()
	w := newWorld()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.at[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, nil)
	for path, want := range map[string]string{
		"/events?cliente_id=51": "There is no parameter cliente_id: want types", "/sessions?status=ERROR": "want limit, cursor, state, owner",
		"/webhooks?page=2": "want limit, cursor", "/session?x=1": "this route takes none", "/status?x=1": "", "/health?x=1": "",
	} {
		got := ask(t, "GET", "http://"+r.public+path, "", cliente)
		if want == "" && got.code != 200 || want != "" && (got.code != 400 || !strings.Contains(got.body, want)) {
			t.Errorf("%s: %d %s", path, got.code, got.body)
		}
	}
}

// TestReplayedAnswers: an answer that was given before, under the same key, says so, by any way.
func TestReplayedAnswers(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	two.world.session.(*fakeSession).replayed = true
	one := start(t, elsewhere(two.peer), nil)
	for _, at := range []string{two.public, one.public} {
		if got := ask(t, "POST", "http://"+at+"/send", body, cliente, "Idempotency-Key: k"); got.header.Get("Idempotent-Replayed") != "true" {
			t.Errorf("%d %v", got.code, got.header)
		}
	}
}
