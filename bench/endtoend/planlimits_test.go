package endtoend_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

func TestPlanLimitsApplyOnANodeWithoutLimits(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true, NodeArgs: []string{"--events-retention", "0"}}).withOutbox()
	for n := range 5 {
		f.sendWhenPossible(fmt.Sprint(n), longestText)
	}

	f.call("PATCH", "/session/plan", object{"storage_bytes": 1_500_000, "retention_seconds": 7200}, http.StatusOK, nil)
	testwait.Eventually(t, "a pruned log", func() bool { return f.countRows("expired") > 0 })
	f.waitStorage("usage within the plan", func(s storageInfo) bool { return s.Limit == 1_500_000 && s.Used <= s.Limit })

	var got struct {
		Retention int `json:"retention_seconds"`
		Warning   string
	}
	f.call("GET", "/session", nil, http.StatusOK, &got)
	f.call("PATCH", "/session/settings", object{"history": "full"}, http.StatusOK, &got)
	if got.Retention != 7200 || !strings.Contains(got.Warning, "deleted 2h after the import") {
		t.Errorf("got %+v, want the plan's retention in both", got)
	}
}
