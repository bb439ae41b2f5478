package impaired

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// tenantBroken fails all the work of one node through two accounts. Their proxy breaks last, because an account that is offline has no
// events.
func tenantBroken(ctx context.Context, fx *harness.Fixture, _ *harness.Result) error {
	const closed = "http://" + harness.BridgeHost + ":8080" // in the scenario's own network

	owner, owned, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	tenant := owned[:2]
	via := otherThan(fx, owner)

	for _, c := range tenant {
		if _, err := via.Client().AddWebhook(ctx, c, cluster.Webhook{URL: closed}); err != nil {
			return err
		}
	}
	stop := everySecond(ctx, func(ctx context.Context, n int) {
		c := tenant[n%len(tenant)]
		_, _ = fx.Emulator.SendMessage(ctx, harness.WriterTo(c), cluster.NumberOf(c), "Hello")
		_ = sendURL(ctx, via, c, closed)
	})
	defer stop()

	if err := errors.Join(wantNoTroubles(ctx, owner), wantTexts(sendURL(ctx, via, tenant[0], closed), "MEDIA_FETCH_FAILED")); err != nil {
		return err
	}

	for _, c := range tenant {
		_, err := via.Client().Do(ctx, http.MethodPatch, "/session/settings", c, map[string]string{"proxy": closed})
		if err := errors.Join(err, fx.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Drop, Number: cluster.NumberOf(c)})); err != nil {
			return err
		}
	}
	return errors.Join(
		wantNoTroubles(ctx, owner),
		wantTexts(sendURL(ctx, via, tenant[0], closed), "503"),
		wantTexts(harness.LogLines(owner, "webhook"), "the endpoint of a webhook is down"),
	)
}

// wantNoTroubles watches the cluster for longer than it takes to report failing work.
func wantNoTroubles(ctx context.Context, n *cluster.Node) error {
	for start := time.Now(); time.Since(start) < 90*time.Second; {
		info, err := n.Client().ClusterInfo(ctx)
		if len(info.Troubles) > 0 {
			return fmt.Errorf("got the troubles %q, want none", info.Troubles)
		}
		if err := errors.Join(err, testkit.Sleep(ctx, time.Second)); err != nil {
			return err
		}
	}
	return nil
}
