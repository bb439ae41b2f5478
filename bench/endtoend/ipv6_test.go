package endtoend_test

import (
	"net"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// With every process listening only on [::1], nodes reach each other, etcd, Postgres and the emulator. Requests are
// forwarded, and the CLI reaches a node.
func TestClusterWorksOverIPv6(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "[::1]:0")
	if err != nil {
		testbin.Unsupported(t, "IPv6")
	}
	_ = l.Close()
	f := startCluster(t, 4, cluster.Options{Nodes: 2, Store: dedicatedPostgres,
		Place: func(string) (cluster.Place, error) { return cluster.Place{Host: "::1"}, nil }})
	for _, c := range f.accounts {
		owner := f.owner(c)
		for _, n := range f.Nodes() {
			if sent := f.send(n.Client(), c, "by "+n.Name()); sent.Owner != owner.Name() {
				t.Errorf("account %s through %s: served by %s, want %s", c, n.Name(), sent.Owner, owner.Name())
			}
		}
		f.waitShownOnce(c, "by node1", "by node2")
	}
	for _, args := range [][]string{{"status"}, {"move", f.accounts[0].String(), "--to", "node2"}} {
		command := exec.Command(filepath.Join(built.Dir(t), "session-manager"), append(args, "--url", f.Nodes()[0].URL())...)
		if out, err := command.CombinedOutput(); err != nil || !strings.Contains(string(out), "node2") {
			t.Errorf("%s: %v\n%s", args, err, out)
		}
	}
	// Failover works too.
	f.Nodes()[0].Kill()
	for _, c := range f.accounts {
		_, err := f.Nodes()[1].Client().WaitReady(waitCtx(t), c)
		f.must(err)
	}
}
