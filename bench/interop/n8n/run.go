package n8n

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"session-manager/bench/testkit/balancer"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/offline"
	"session-manager/bench/testkit/ports"
	"session-manager/node/ownership"
)

const (
	accountID  = ownership.Cliente(51)
	checkLimit = 3 * time.Minute // allows for a restart of n8n on a busy machine
)

// Options configures a run.
type Options struct {
	BinDir   string // directory of the programs and of the node's tarball
	Dir      string // directory that install.sh has filled
	Balancer string // deploy/haproxy.cfg
	Out      io.Writer
	Limit    time.Duration // timeout for the whole run
}

// fixture is everything that the checks use.
type fixture struct {
	cluster    *cluster.Cluster
	api        string          // URL of the load balancer
	client     *cluster.Client // calls api with the operator's key
	key        string          // the API key in n8n's credential
	credential string          // ID of that credential
	server     *server
	n8n        *client
	relay      *relay
	phones     int // number of phones that newPhone has added
}

// Run starts the cluster and n8n, and runs the checks. It always stops its processes and removes their files. Run fails unless
// offline.Command started this process.
func Run(ctx context.Context, o Options) (err error) {
	if err := offline.Enter(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, o.Limit, fmt.Errorf("the run took longer than %v", o.Limit))
	defer cancel()
	dir, err := os.MkdirTemp("", "n8n-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	keys := cluster.NewKeyFile(o.BinDir, dir)
	operatorKey, err := keys.AddOperator(ctx)
	if err != nil {
		return err
	}
	c, err := cluster.Start(ctx, cluster.Options{Nodes: 3, BinDir: o.BinDir, Dir: dir, Emulator: true, FewPrekeys: true,
		NodeArgs: []string{cluster.AllowPrivate, cluster.FilesPrivate, "--api-keys-file", keys.Path}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()

	balancerPort, err := ports.Reserve(ports.Loopback)
	if err != nil {
		return err
	}
	defer balancerPort.Close()
	haproxy, err := balancer.Start(ctx, o.Balancer, balancerPort.Address(), c)
	if err != nil {
		return err
	}
	defer haproxy.Kill()

	f := &fixture{cluster: c, api: "http://" + balancerPort.Address(), relay: startRelay()}
	defer f.relay.Close()
	f.client = cluster.NewClient(f.api)
	f.client.APIKey = operatorKey
	if _, err := cluster.Pair(ctx, f.client, c.Emulator, accountID, cluster.NumberOf(accountID)); err != nil {
		return err
	}
	if f.key, err = f.client.CreateKey(ctx, "n8n", accountID.String(), "read,send,webhooks"); err != nil {
		return err
	}

	if f.server, err = startServer(ctx, o, dir, f.relay.URL); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			fmt.Fprintf(o.Out, "end of the logs:\n%s%s\n", c.Tails(), f.server.Tail())
		}
		f.server.close()
	}()
	if f.n8n, err = signUp(ctx); err != nil {
		return err
	}
	if f.credential, err = f.n8n.createCredential(ctx, f.credentialWith(f.key)); err != nil {
		return err
	}
	return f.runChecks(ctx, o.Out)
}

// runChecks runs every check, even after a failure, and prints a line for each.
func (f *fixture) runChecks(ctx context.Context, out io.Writer) error {
	failed := 0
	for _, check := range checks {
		start := time.Now()
		checkCtx, cancel := context.WithTimeoutCause(ctx, checkLimit, fmt.Errorf("waited %v", checkLimit))
		err := check.run(f, checkCtx)
		cancel()
		// A flow that stayed active would also respond to the next check's messages.
		err = errors.Join(err, f.n8n.deactivateAll(ctx))
		took := time.Since(start).Round(time.Millisecond)
		if err != nil {
			failed++
			fmt.Fprintf(out, "failed  %s (%v)\n        %v\n", check.title, took, err)
		} else {
			fmt.Fprintf(out, "ok      %s (%v)\n", check.title, took)
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
	}
	if failed > 0 {
		return fmt.Errorf("%d of %d checks failed", failed, len(checks))
	}
	if _, err := f.cluster.CheckReferee(ctx); err != nil {
		return err
	}
	fmt.Fprintf(out, "all %d checks passed\n", len(checks))
	return nil
}
