package impaired

import (
	"context"
	"net"
	"strings"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit/cluster"
)

func peerPortDropped(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return blockPort(ctx, fx, r, "peer", "tcp dport PORT drop")
}

// peerPortRejected looks like an exit to the other nodes: their connections are reset, and their dials refused (rule 9).
func peerPortRejected(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return blockPort(ctx, fx, r, "peer", "tcp dport PORT reject with tcp reset")
}

func gossipBlocked(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return blockPort(ctx, fx, r, "gossip", "tcp dport PORT drop; udp dport PORT drop")
}

// blockPort applies an nft rule to the packets that arrive at a node's peer or gossip port.
func blockPort(ctx context.Context, fx *harness.Fixture, r *harness.Result, kind, rule string) error {
	return runHandover(ctx, fx, r, func(n *cluster.Node) (finding, error) {
		address := strings.TrimPrefix(n.PeerURL(), "http://")
		if kind == "gossip" {
			address = n.GossipAddr()
		}
		_, port, _ := net.SplitHostPort(address)

		want := finding{"peers", []string{"--" + kind + "-advertise", address}}
		return want, fx.Network.Drop(ctx, n.Name(), nil, []string{strings.ReplaceAll(rule, "PORT", port)})
	})
}

func wrongAddress(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	const unused = "10.77.0.200:3002" // in the scenario's own network

	victim, _, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	if _, err := victim.Terminate(ctx); err != nil {
		return err
	}
	fx.AwaitReady(ctx, r)

	start := time.Now()
	victim.SetExtraArgs("--peer-advertise", unused)
	if err := victim.Launch(); err != nil {
		return err
	}

	fx.OnRepair(func(ctx context.Context) error {
		victim.SetExtraArgs()
		return victim.Restart(ctx)
	})

	if err := awaitFinding(ctx, fx, r, victim, finding{"peers", []string{"--peer-advertise", unused}}); err != nil {
		return err
	}
	if err := requireNoMoves(ctx, fx, r, start); err != nil {
		return err
	}
	return requireService(ctx, fx, r)
}
