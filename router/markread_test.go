package router

import (
	"net/http"
	"strings"
	"testing"

	"session-manager/node/account"
)

// An older owner would reject the request as invalid, although it only has to be repeated after the upgrade.
func TestMarkingAWholeChatNeedsAnUpgradedOwner(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.locations[51] = account.OwnerLocation{Owner: "n2", Address: startOwner(t, nil).peer, Missing: account.ChatReads}
	url := "http://" + start(t, w, nil).public + "/chats/5491100000002/read"
	for body, want := range map[string]int{
		``:                       http.StatusServiceUnavailable,
		`{}`:                     http.StatusServiceUnavailable,
		`{"message_ids":["M1"]}`: http.StatusNoContent,
		`{"message_ids":[]}`:     http.StatusBadRequest,
	} {
		got := fetch(t, "POST", url, body, cliente)
		if got.code != want || want == http.StatusServiceUnavailable && !strings.Contains(got.body, "older release") {
			t.Errorf("%q: got %d %s, want %d", body, got.code, got.body, want)
		}
	}
}
