package nodes

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/ca"
)

// peerTLS enables TLS between nodes as the operator's guide describes, with a rolling restart for each step.
func peerTLS(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	authority := ca.NewIn(fx.Dir())
	cert, key := filepath.Join(fx.Dir(), "peer-cert.pem"), filepath.Join(fx.Dir(), "peer-key.pem")
	authority.Issue(cert, key, 24*time.Hour)
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	start, badExits := time.Now(), 0
	for _, step := range []string{"accept", "offer", "require"} {
		fx.Opts.Logf("--peer-tls %s", step)
		for _, n := range fx.Nodes() {
			n.SetExtraArgs("--peer-tls-cert-file", cert, "--peer-tls-key-file", key, "--peer-tls-ca-file", authority.File, "--peer-tls", step)
		}
		n, err := fx.RestartAll(ctx, r, harness.Immediately)
		if err != nil {
			return err
		}
		badExits += n
	}
	for _, n := range fx.Nodes() {
		if resp, err := http.Get(n.PeerURL()); err == nil {
			return errors.Join(fmt.Errorf("%s still responds without TLS: %s", n.Name(), resp.Status), resp.Body.Close())
		}
	}
	r.AtMost("non-zero exit codes", float64(badExits), "", 0)
	r.RecordDurations("downtime", fx.Timeline.Gaps(fx.Accounts, start, time.Now()), 0, 0, 0)
	return fx.Finish(ctx, r, l, 0, 2*time.Second, 0)
}
