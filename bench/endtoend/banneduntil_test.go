package endtoend_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

func TestTemporaryBanShowsItsEnd(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f, ops := startAccountWithKeys(t, 51)
	n := f.Nodes()[0]
	show := func() string { return requestEmulated(t, n.URL(), ops.APIKey, "51", "GET /session", "") }
	b := f.browse(n, "/#/accounts/51/connection")
	b.signIn(ops.APIKey)

	earliest := time.Now().Add(time.Hour).UTC().Format("2006-01-02T15:04:05")
	f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Ban, Number: cluster.NumberOf(51)}))
	b.waitText("state", "Banned")
	got := show()
	if _, until, _ := strings.Cut(got, `"banned_until":"`); until < earliest || !strings.Contains(got, "the ban ends at") {
		t.Fatalf("got %s, want a ban until %s or later", got, earliest)
	}

	b.waitText("state", "Banned until")
	b.waitText("problems", "will reconnect automatically")
	b.open("#/overview")
	b.waitText("main", "Banned until")

	f.must(f.Emulator.ClearFaults(waitCtx(t)))
	if r := f.doAs(n, ops.APIKey, "POST /session/restart", "", "X-Cliente-Id: 51"); r.status != http.StatusOK {
		t.Fatalf("restarting: got %+v", r)
	}
	b.open("#/accounts/51/connection")
	b.waitText("state", "Connected")
	if got := show(); strings.Contains(got, "banned_until") {
		t.Errorf("after the ban: got %s", got)
	}
}
