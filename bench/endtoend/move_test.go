package endtoend_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// startTraffic sends messages through all nodes in turn, and fails the test if a send fails. The returned function
// stops it, and returns the texts that were sent and the longest latency.
func (f *fixture) startTraffic(interval time.Duration) (stop func() (sent []string, longest time.Duration)) {
	ctx, cancel := context.WithCancel(context.Background())
	var mu sync.Mutex // guards sent and longest
	var sent []string
	var longest time.Duration
	var wg sync.WaitGroup
	wg.Go(func() {
		pace := time.NewTicker(interval)
		defer pace.Stop()
		for n := 0; ; n++ {
			select {
			case <-ctx.Done():
				return
			case <-pace.C:
			}
			c := f.accounts[n%len(f.accounts)]
			node := f.Nodes()[n%len(f.Nodes())]
			if node.URL() == "http://" { // not started yet
				node = f.Nodes()[0]
			}
			client := node.Client()
			wg.Go(func() {
				text := fmt.Sprintf("traffic %d", n)
				start := time.Now()
				ctx, cancel := context.WithTimeout(context.Background(), testwait.Timeout)
				defer cancel()
				_, err := client.Send(ctx, c, f.message(c, text))
				mu.Lock()
				defer mu.Unlock()
				if err != nil {
					f.t.Errorf("%s from account %s: %v", text, c, err)
					return
				}
				sent = append(sent, f.message(c, text).Text)
				longest = max(longest, time.Since(start))
			})
		}
	})
	stop = func() ([]string, time.Duration) {
		cancel()
		wg.Wait()
		return sent, longest
	}
	f.t.Cleanup(func() { stop() }) // in case the test fails early
	return stop
}

// ownedCounts returns the number of accounts that each node owns.
func (f *fixture) ownedCounts() map[string]int {
	counts := make(map[string]int)
	for _, c := range f.accounts {
		counts[f.owner(c).Name()]++
	}
	return counts
}

// A new node gets its share of accounts without any request failing. An account that an operator moves stays on its
// node, and a drained node stays empty, until the operator undoes it.
func TestRebalanceMoveAndDrain(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 24, cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: []string{rebalanceRate, "5"}})
	stop := f.startTraffic(20 * time.Millisecond)
	joined, err := f.AddNode(waitCtx(t))
	f.must(err)
	start := time.Now()
	placed := func(ctx context.Context) (bool, string, error) {
		misplaced := 0
		for _, c := range f.accounts {
			o, err := f.Client().Owner(ctx, c)
			if err != nil || o.Owner != o.Placement {
				misplaced++
			}
		}
		return misplaced == 0, fmt.Sprintf("%d accounts are not on their ring node", misplaced), nil
	}
	f.must(testkit.Await(waitCtx(t), "balance", placed))
	t.Logf("%s joined; balanced after %v: %v", joined.Name(), time.Since(start).Round(time.Millisecond), f.ownedCounts())
	if f.ownedCounts()[joined.Name()] == 0 {
		t.Error("the new node owns no accounts")
	}

	var c ownership.Cliente
	for _, one := range f.accounts {
		if f.owner(one) != joined {
			c = one
		}
	}
	if out, want := f.operate("move", c.String(), "--to", joined.Name()), fmt.Sprintf("Account %s is on %s.", c, joined.Name()); out != want {
		t.Errorf("move printed %q, want %q", out, want)
	}
	if out, want := f.operate("drain", joined.Name()), joined.Name()+" has no accounts."; out != want {
		t.Errorf("drain printed %q, want %q", out, want)
	}
	if n := f.ownedCounts()[joined.Name()]; n != 0 {
		t.Errorf("the drained node owns %d accounts, want 0", n)
	}
	f.operate("drain", joined.Name(), "--undo")
	f.must(testkit.Await(waitCtx(t), "balance", placed))
	if o := f.owner(c); o != joined {
		t.Errorf("account %s was moved to %s, but is at %s", c, joined.Name(), o.Name())
	}
	f.operate("move", c.String(), "--undo")
	f.must(testkit.Await(waitCtx(t), "balance", placed))
	if o := f.owner(c); o == joined {
		t.Errorf("account %s is still at %s", c, o.Name())
	}
	sent, longest := stop()
	t.Logf("%d sends, of which the slowest took %v", len(sent), longest.Round(time.Millisecond))
	f.wantShownOnce(sent)
	f.wantNoViolations(0)
}

func TestCrashedNodeCanBeDrained(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2})
	survivor := f.Nodes()[0]
	crashed := f.Nodes()[1]
	f.waitNodesRecorded(2)

	crashed.Kill()
	testwait.Eventually(t, "the end of the lease", func() bool { return strings.Contains(f.operate("status"), "\n1 node ") })
	f.mustDo(survivor, http.MethodPut, "/drains/misspelled", 0, nil, http.StatusNotFound, nil)

	if out, want := f.operate("drain", crashed.Name()), crashed.Name()+" has no accounts."; out != want {
		t.Errorf("drain printed %q, want %q", out, want)
	}
	testwait.Eventually(t, "the drain in the status", func() bool {
		return strings.Contains(f.operate("status"), "Drained and not running: "+crashed.Name())
	})

	f.must(crashed.Launch())
	f.waitBodyAt(survivor, "/cluster", `"state":"drained"`)
	if out := f.operate("drain", survivor.Name()); !strings.Contains(out, "warning: No other node") {
		t.Errorf("the drain of the last working node printed %q", out)
	}

	f.operate("drain", crashed.Name(), "--undo")
	f.waitFailover(f.accounts, survivor)
}
