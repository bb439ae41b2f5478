package impaired

import (
	"context"
	"net/http"
	"strings"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

const hostName = "bridge.test"

func dnsLost(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return withHostNames(ctx, fx, r, func() error {
		return runHandover(ctx, fx, r, func(n *cluster.Node) (finding, error) {
			return finding{"whatsapp", []string{"lookup " + hostName}}, dropDNS(ctx, fx, n)
		})
	})
}

// dnsHangsForAll gives work to only one node, so that the others have no reason of their own to notice the outage.
func dnsHangsForAll(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return withHostNames(ctx, fx, r, func() (err error) {
		config := fx.LoadConfig(fx.Opts.Rate)
		if _, config.Accounts, err = fx.Busiest(ctx); err != nil {
			return err
		}
		load := harness.StartLoad(ctx, config)
		defer load.Stop()

		start := time.Now()
		for _, n := range fx.Nodes() {
			if err := dropDNS(ctx, fx, n); err != nil {
				return err
			}
		}
		if err := fx.AwaitTrouble(ctx, r, "no connection to WhatsApp"); err != nil {
			return err
		}
		if err := testkit.Sleep(ctx, handoverTime); err != nil {
			return err
		}

		r.RequireZero("account disconnections", len(fx.Timeline.Gaps(fx.Accounts, start, time.Now())))
		return fx.Finish(ctx, r, load, 0, -1, 0)
	})
}

func dropDNS(ctx context.Context, fx *harness.Fixture, n *cluster.Node) error {
	return fx.Network.Drop(ctx, n.Name(), nil, []string{"udp sport 53 drop"})
}

// withHostNames runs a scenario in which the nodes need DNS for each new connection to the emulator, and for each delivery to a webhook.
func withHostNames(ctx context.Context, fx *harness.Fixture, r *harness.Result, scenario func() error) error {
	byName := strings.NewReplacer(harness.BridgeHost, hostName).Replace
	if err := fx.Network.ServeDNS(); err != nil {
		return err
	}

	emulator, err := fx.Emulator.About(ctx)
	if err != nil {
		return err
	}
	for _, n := range fx.Nodes() {
		n.SetExtraArgs("--whatsapp-endpoint", byName(emulator.Endpoint))
	}
	if err := restartTogether(ctx, fx, r); err != nil {
		return err
	}

	server, err := serve(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Connection", "close") })
	if err != nil {
		return err
	}
	defer server.Close()

	if _, err := fx.Client().AddWebhook(ctx, 0, cluster.Webhook{URL: byName(server.URL), Events: []string{"message"}}); err != nil {
		return err
	}
	return scenario()
}
