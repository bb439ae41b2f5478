package endtoend_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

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

	f := startCluster(t, 1, cluster.Options{Nodes: 2, Etcd: 3, Store: postgres.ClusterURL(primary, standby, lost)})
	n := f.Nodes()[0]
	f.waitBody(0, "/metrics", `redundancy_problems{kind="asynchronous"} 1`)
	testwait.Eventually(t, "a warning", func() bool { return strings.Contains(n.Log(), "replicates asynchronously") })

	f.must(primary.Set(waitCtx(t), "synchronous_standby_names", "ANY 1 (*)"))
	b := f.browse(n, "/#/cluster")
	f.waitBody(0, "/cluster", `"survives_machine_loss":true,"problems":[]`)
	b.waitText("health", "can lose any one machine")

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
	if out := f.runCLI("status", "--url", url); !strings.Contains(out, primary.Address()+" is unreachable") {
		t.Errorf("status doesn't name the primary:\n%s", out)
	}
	for path, want := range map[string]int{"/": http.StatusOK, "/sessions": http.StatusServiceUnavailable} {
		resp, err := http.Get(url + path)
		f.must(err)
		resp.Body.Close()
		if resp.StatusCode != want || want != http.StatusOK && (resp.Header.Get("Retry-After") == "" || resp.Header.Get("X-Request-Id") == "") {
			t.Errorf("%s: got %s with %v, want %d from a node", path, resp.Status, resp.Header, want)
		}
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
