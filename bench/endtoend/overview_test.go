package endtoend_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

type messageCounts struct{ Sent, Failed, Received int }

type overviewResponse struct {
	Accounts  struct{ States map[string]int }
	Messages  []messageCounts
	Attention map[string]struct {
		Total int
		Items []struct{ Name string }
	}
}

// waitOverview waits until a node's overview of an account, or of all accounts for 0, satisfies ok.
func (f *fixture) waitOverview(n *cluster.Node, c ownership.Cliente, what string, ok func(o *overviewResponse) bool) {
	f.t.Helper()
	testwait.Eventually(f.t, what+" in the overview of "+n.Name(), func() bool {
		var o overviewResponse
		status, body, err := f.do(n, http.MethodGet, "/overview", c)
		return err == nil && status == http.StatusOK && json.Unmarshal([]byte(body), &o) == nil && ok(&o)
	})
}

func (f *fixture) waitMissing(at *cluster.Node, names ...string) {
	f.t.Helper()
	f.waitOverview(at, 0, fmt.Sprint("the missing nodes ", names), func(o *overviewResponse) bool {
		return slices.EqualFunc(o.Attention["missing_nodes"].Items, names, func(n struct{ Name string }, name string) bool {
			return n.Name == name
		})
	})
}

// waitNodesRecorded waits until the store has a record of n nodes. A node that dies before it has one goes unnoticed.
func (f *fixture) waitNodesRecorded(n int) {
	f.t.Helper()
	db := openDatabase(f.t, f.Store.URL())
	defer db.Close()
	testwait.Eventually(f.t, fmt.Sprint("the records of ", n, " nodes"), func() bool {
		return len(column(waitCtx(f.t), f.t, db, "SELECT name FROM nodes")) == n
	})
}

func TestOverviewCountsMessagesAndIgnoresACleanShutdown(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 2, cluster.Options{Nodes: 2})
	c, other := f.accounts[0], f.accounts[1]
	owner, survivor := f.owner(c), f.nonOwner(c)
	message := f.message(c, "once")
	message.Key = "once"
	for range 2 {
		_, err := f.Client().Send(waitCtx(t), c, message)
		f.must(err)
	}
	f.mustDo(owner, http.MethodPost, "/send", c, map[string]string{"to": "5491199999999", "message": "to no one"}, http.StatusNotFound, nil)
	f.waitAcked(c, f.sendInbound(c, "first"))
	f.waitAcked(c, f.sendInbound(c, "second"))
	f.waitNodesRecorded(2)
	_, err := owner.Terminate(waitCtx(t)) // it writes its counts before it exits
	f.must(err)

	all := messageCounts{Sent: 1, Failed: 1, Received: 2}
	for account, want := range map[ownership.Cliente]messageCounts{0: all, c: all, other: {}} {
		f.waitOverview(survivor, account, fmt.Sprintf("the counts %+v of account %d", want, account), func(o *overviewResponse) bool {
			var sum messageCounts
			for _, h := range o.Messages {
				sum = messageCounts{sum.Sent + h.Sent, sum.Failed + h.Failed, sum.Received + h.Received}
			}
			return sum == want
		})
	}
	f.waitOverview(survivor, 0, "two ready accounts", func(o *overviewResponse) bool { return o.Accounts.States["READY"] == 2 })
	f.waitNodesRecorded(1)
	f.waitMissing(survivor)
}

func TestOverviewOmitsTheMessagesOfADeletedAccount(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, oneNode(cluster.SQLite)).withOutbox()
	f.hear(f.ana, "for the former tenant")
	f.deleteUntilErased(f.c, "/session")
	f.link(f.addPhone("Another shop"))
	f.restartAs(currentProgram(t)) // the node writes its counts before it exits

	var o overviewResponse
	f.call("GET", "/overview", nil, http.StatusOK, &o)
	if slices.ContainsFunc(o.Messages, func(hour messageCounts) bool { return hour.Received > 0 }) {
		t.Errorf("got the counts %+v, want none", o.Messages)
	}
}

func TestDeadNodeIsMissingUntilItReturns(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 0, cluster.Options{Nodes: 2, Store: cluster.Postgres})
	dead, survivor := f.Nodes()[0], f.Nodes()[1]
	f.waitNodesRecorded(2)
	dead.Kill()
	f.waitMissing(survivor, dead.Name())
	f.must(survivor.Restart(waitCtx(t)))
	f.waitMissing(survivor, dead.Name())
	f.must(dead.Start(waitCtx(t)))
	f.waitMissing(survivor)
	f.waitMissing(dead)
}
