package endtoend_test

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

func TestNodeWithAShorterRetentionDeletesNothing(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	forever := []string{"--events-retention=0", "--idempotency-retention=0"}
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: forever})
	c := f.accounts[0]
	long := f.Nodes()[0]
	short := f.Nodes()[1]

	f.send(f.Client(), c, "Keep this")
	db := openDatabase(t, f.Store.URL())
	defer db.Close()
	_, err := db.Exec("UPDATE events SET created_at = 1; UPDATE sends SET created_at = 1, sent_at = 1")
	f.must(err)

	// The other node stops, so that this one does the cleanup, and finds no trace of it.
	f.restartWith([]*cluster.Node{short}, "--events-retention=1h", "--idempotency-retention=1h")
	_, err = long.Terminate(testCtx(t))
	f.must(err)
	f.must(testkit.AwaitEvery(testCtx(t), time.Second, "the cleanup", func(context.Context) (bool, string, error) {
		_, body, err := f.do(short, http.MethodGet, "/metrics", c)
		return strings.Contains(body, `session_manager_cleaned_rows_total{table="sends"}`), "no pass", err
	}))

	for _, kept := range []string{"events WHERE created_at = 1", "sends WHERE created_at = 1", "birth WHERE events_retention = 0"} {
		if len(column(waitCtx(t), t, db, "SELECT 1 FROM "+kept)) == 0 {
			t.Errorf("no row is left in %s", kept)
		}
	}
	if t.Failed() {
		return
	}

	f.must(long.Start(testCtx(t)))
	f.waitBody(c, "/session", `"retention_seconds":0`)
	f.waitBody(c, "/cluster", "--events-retention is 1h0m0s, but 0s on "+long.Name(), "the nodes have different values", `"troubles":[]`)

	long.Kill()
	f.waitBodyAt(short, "/cluster", "isn't in force, because "+long.Name()+" is missing")
}

func TestLongerRetentionAppliesOnAllNodes(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2})

	f.restartWith(f.Nodes()[:1], "--events-retention=1000h")
	f.waitBody(f.accounts[0], "/session", `"retention_seconds":3600000`)
}

func TestWrongClockIsReported(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true, Store: cluster.Postgres})

	db := openDatabase(t, f.Store.URL())
	defer db.Close()
	_, err := db.Exec(`CREATE FUNCTION public.clock_timestamp() RETURNS timestamptz LANGUAGE sql
		AS $$SELECT pg_catalog.clock_timestamp() + interval '1 hour'$$`)
	f.must(err)

	f.restartWith(f.Nodes(), "--store", f.Store.URL()+"&search_path=public,pg_catalog")
	f.waitBody(f.accounts[0], "/cluster", "wrong clock", "behind the database's")
}
