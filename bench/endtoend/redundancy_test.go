package endtoend_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/balancer"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/ports"
	"session-manager/bench/testkit/postgres"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/cluster/etcd"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// A cluster starts with asynchronous standbys, becomes redundant, loses a machine, and finally loses its primary.
func TestRedundancyFollowsTheCluster(t *testing.T) {
	testbin.Slow(t)
	testbin.Require(t, "haproxy", "haproxy")
	t.Parallel()
	primary, standby := postgres.StartPair(t)
	lost, err := postgres.Start(testCtx(t), postgres.Options{Primary: primary})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(lost.Close)
	if err := primary.Set(waitCtx(t), "synchronous_standby_names", ""); err != nil {
		t.Fatal(err)
	}

	f := startCluster(t, 0, cluster.Options{Nodes: 2, Etcd: 3, Store: postgres.ClusterURL(primary, standby, lost)})
	n := f.Nodes()[0]
	f.waitBody(0, "/metrics", `redundancy_problems{kind="asynchronous"} 1`)
	testwait.Eventually(t, "a warning", func() bool { return strings.Contains(n.Log(), "replicates asynchronously") })

	f.must(primary.Set(waitCtx(t), "synchronous_standby_names", "ANY 1 (*)"))
	b := f.browse(n, "/#/cluster")
	f.waitBody(0, "/cluster", `"survives_machine_loss":true,"problems":[]`)
	b.waitText("safeguards", "can lose any one machine")

	lost.Kill()
	f.Etcd[2].Kill()
	for _, problem := range []string{"Redundancy is lost", "etcd3 is unreachable", lost.Address() + " is unreachable", "standby to spare"} {
		b.waitText("health", problem)
	}
	b.waitNoText("health", "The cluster is healthy")
	f.waitVotersThroughOneEndpoint(etcd.Voter{Name: "etcd1", Healthy: true}, etcd.Voter{Name: "etcd2", Healthy: true},
		etcd.Voter{Name: "etcd3"})

	f.must(f.Nodes()[1].Restart(waitCtx(t)))
	f.waitBody(0, "/metrics", "\nsession_manager_survives_machine_loss 0", "\nsession_manager_redundancy_expected 1")

	url := f.startHAProxy()
	primary.Kill()
	f.waitBody(0, "/cluster", primary.Address()+" is unreachable", `"ready":false`)
	b.run(chromedp.Navigate(url + "/#/cluster"))
	b.waitText("health", "No Postgres primary")
	if out := f.runCLI("status", "--url", url); !strings.Contains(out, primary.Address()+" is unreachable") {
		t.Errorf("status doesn't name the primary:\n%s", out)
	}

	resp, err := http.Get(url + "/sessions")
	f.must(err)
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusServiceUnavailable || resp.Header.Get("Retry-After") == "" || resp.Header.Get("X-Request-Id") == "" {
		t.Errorf("got %s with %v, want a node's 503", resp.Status, resp.Header)
	}
}

// waitVotersThroughOneEndpoint waits until a client that was given only etcd's first member reports the wanted voters.
func (f *fixture) waitVotersThroughOneEndpoint(want ...etcd.Voter) {
	client, err := etcd.Open(etcd.Config{Endpoints: []string{f.Etcd[0].Endpoint()}, Timing: ownership.DefaultTiming()})
	f.must(err)
	defer client.Close()

	testwait.Eventually(f.t, "the health of all members", func() bool { return slices.Equal(client.Voters(f.t.Context()), want) })
}

// startHAProxy runs the shipped configuration in front of the nodes, and returns its URL.
func (f *fixture) startHAProxy() string {
	port, err := ports.Reserve(ports.Loopback)
	f.must(err)
	f.t.Cleanup(port.Close)

	haproxy, err := balancer.Start(waitCtx(f.t), "../../deploy/haproxy.cfg", port.Address(), f.Cluster)
	f.must(err)
	f.t.Cleanup(haproxy.Kill)
	return "http://" + port.Address()
}
