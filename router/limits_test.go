package router

import (
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
)

// The answer of a stop says how long the account may be away. That of /disconnect, which old callers read, stays as it is.
func TestAStopSaysWhenTheDeviceIsUnlinked(t *testing.T) {
	t.Parallel()
	r := owner(t, nil)
	r.world.session = newFakeSession(account.Snapshot{State: account.NotInitialized, Stopped: true, Phone: "+5491100000001",
		OfflineSince: time.Date(2026, 11, 29, 1, 2, 3, 4e6, time.UTC)})
	const want = `"desired":"stopped","offline_since":"2026-11-29T01:02:03.004Z","linked_until":"2026-12-29T01:02:03.004Z"}`
	if got := ask(t, "POST", "http://"+r.public+"/session/stop", "", cliente); got.code != 200 || !strings.HasSuffix(got.body, want) {
		t.Errorf("%d %s", got.code, got.body)
	}
	const old = `{"success":true,"state":"NOT_INITIALIZED","alreadyConnected":false}`
	if got := ask(t, "POST", "http://"+r.public+"/disconnect", "", cliente); got.code != 200 || got.body != old {
		t.Errorf("%d %s", got.code, got.body)
	}
}
