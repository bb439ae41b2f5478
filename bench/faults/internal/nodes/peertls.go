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

// certified owns the authority of a scenario. Its certificates are in the cluster's directory.
type certified string

func (certified) Helper()           {}
func (certified) Fatal(why ...any)  { panic(fmt.Sprint(why...)) } // no key, or a full disk
func (c certified) TempDir() string { return string(c) }

// peerTLS turns TLS between nodes on as the guide says: each step on one node after the other.
func peerTLS(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	authority := ca.New(certified(fx.Dir()))
	cert, key := filepath.Join(fx.Dir(), "peer-cert.pem"), filepath.Join(fx.Dir(), "peer-key.pem")
	authority.Issue(cert, key, 24*time.Hour)
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	begun, bad := time.Now(), 0
	for _, step := range []string{"accept", "offer", "require"} {
		fx.Opts.Logf("--peer-tls %s", step)
		for _, n := range fx.Nodes() {
			n.Add("--peer-tls-cert-file", cert, "--peer-tls-key-file", key, "--peer-tls-ca-file", authority.File, "--peer-tls", step)
		}
		n, err := fx.RestartAll(ctx, r, func() {})
		if err != nil {
			return err
		}
		bad += n
	}
	for _, n := range fx.Nodes() {
		if answer, err := http.Get(n.PeerURL()); err == nil {
			return errors.Join(fmt.Errorf("%s still answers without TLS: %s", n.Name(), answer.Status), answer.Body.Close())
		}
	}
	r.AtMost("exit codes other than 0", float64(bad), "", 0)
	r.RecordDurations("gap", fx.Timeline.Gaps(fx.Accounts, begun, time.Now()), 0, 0, 0)
	return fx.Finish(ctx, r, l, 0, 2*time.Second, 0)
}
