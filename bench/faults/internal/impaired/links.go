package impaired

import (
	"context"
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit/ca"
	"session-manager/bench/testkit/cluster"
)

// wrongMTU adds long texts to the load, because short ones fit in a packet that still arrives.
func wrongMTU(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	stop := everySecond(ctx, func(ctx context.Context, n int) {
		c := fx.Accounts[n%len(fx.Accounts)]
		long := cluster.Message{To: harness.FriendOf(c), Text: fmt.Sprint(n, strings.Repeat(" long", 400))}

		start := time.Now()
		_, err := fx.Balancer.Client().Send(ctx, c, long)
		fx.Observe(start, err)
	})
	defer stop()

	return runHandover(ctx, fx, r, func(n *cluster.Node) (finding, error) {
		rule := "ip saddr " + fx.Network.Others(n.Name()) + " meta length > 1450 drop"
		return finding{"peers", []string{"MTU"}}, fx.Network.Drop(ctx, n.Name(), nil, []string{rule})
	})
}

func certificateExpired(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	authority := ca.NewIn(fx.Dir())
	issue := func(n *cluster.Node, lifetime time.Duration) (cert, key string) {
		cert = filepath.Join(fx.Dir(), n.Name()+"-cert.pem")
		key = filepath.Join(fx.Dir(), n.Name()+"-key.pem")
		authority.Issue(cert, key, lifetime)
		return cert, key
	}

	for _, n := range fx.Nodes() {
		cert, key := issue(n, time.Hour)
		n.SetExtraArgs("--peer-tls-cert-file", cert, "--peer-tls-key-file", key, "--peer-tls-ca-file", authority.File)
	}
	if err := restartTogether(ctx, fx, r); err != nil {
		return err
	}

	return runHandover(ctx, fx, r, func(n *cluster.Node) (finding, error) {
		issue(n, 6*time.Second) // a node loads no certificate that has already expired
		fx.OnRepair(func(context.Context) error {
			issue(n, time.Hour)
			return nil
		})
		return finding{"peers", []string{"certificate has expired"}}, nil
	})
}

// storeFlapping has a rule for each outage of the next ten minutes. The handover is slow, because the node must first relapse.
func storeFlapping(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	_, port, _ := net.SplitHostPort(fx.Store.Server.Address())

	return runHandover(ctx, fx, r, func(n *cluster.Node) (finding, error) {
		var out, in []string
		for cycle := range 20 {
			from := time.Now().Unix() + int64(30*cycle)
			during := fmt.Sprintf("meta time >= %d meta time < %d", from, from+25)
			out = append(out, during+" tcp dport "+port+" drop")
			in = append(in, during+" tcp sport "+port+" drop")
		}
		return finding{check: "store"}, fx.Network.Drop(ctx, n.Name(), out, in)
	})
}
