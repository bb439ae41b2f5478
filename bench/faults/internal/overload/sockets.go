package overload

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/ports"
)

const (
	fileLimit       = 256 // file descriptor limit of the first node
	excessConns     = 64  // connections beyond that limit
	dialTimeout     = 2 * time.Second
	sampleInterval  = 100 * time.Millisecond
	maxMemoryGrowth = 80      // threshold for memory growth, in MB
	declaredSize    = 1 << 20 // Content-Length of requests that send only one byte
)

// fewDescriptors lowers the first node's file descriptor limit.
func fewDescriptors(_ harness.Options, c *cluster.Options) error {
	c.Place = func(name string) (cluster.Place, error) {
		if name != "node1" {
			return cluster.Place{}, nil
		}
		return cluster.WithFileLimit(fileLimit), nil
	}
	return nil
}

// descriptors opens more connections than a node has file descriptors, on each of its ports in turn. Its accounts must
// be unaffected, and it must respond again once the connections are closed.
func descriptors(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	n := fx.Node("node1")
	start := time.Now()
	targets := []string{n.URL(), n.PeerURL(), "http://" + n.GossipAddr()}
	var recoveries []time.Duration
	for _, url := range targets {
		held, err := hold(ctx, strings.TrimPrefix(url, "http://"), fileLimit+excessConns, "")
		if err != nil {
			return err
		}
		sleepErr := testkit.Sleep(ctx, fx.Opts.For/time.Duration(len(targets)))
		held.close()
		if sleepErr != nil {
			return sleepErr
		}
		freed := time.Now()
		waitCtx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("timed out after %v", harness.RecoveryTimeout))
		err = testkit.Await(waitCtx, n.Name()+" to respond", func(ctx context.Context) (bool, string, error) {
			if !n.Running() {
				return false, "", fmt.Errorf("%s exited: %s", n.Name(), harness.CrashReason(n))
			}
			return harness.IsReady(ctx, n.URL()), "not ready", nil
		})
		cancel()
		if err != nil {
			return err
		}
		recoveries = append(recoveries, time.Since(freed))
	}
	r.RecordDurations("recovery time", recoveries, 0, 0, 5*time.Second)
	r.AtMost("extra logins", float64(len(fx.Timeline.Logins(start, time.Now()))), "", 0)
	r.AtMost("account disconnections", float64(len(fx.Timeline.Gaps(fx.Accounts, start, time.Now()))), "", 0)
	return fx.Finish(ctx, r, l, -1, -1, 0)
}

// memory opens many unauthenticated connections that each declare a 1 MB body and send one byte. It does so on each
// port of a separate single node that requires API keys.
func memory(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	trusted, err := ports.Reserve(ports.Loopback)
	if err != nil {
		return err
	}
	defer trusted.Close()
	keys := cluster.NewKeyFile(fx.Opts.BinDir, fx.Dir())
	if _, err := keys.Add(ctx, "somebody", "51"); err != nil {
		return err
	}
	single, err := cluster.Start(ctx, cluster.Options{Nodes: 1, Embedded: true, BinDir: fx.Opts.BinDir, Dir: filepath.Join(fx.Dir(), "alone"),
		Emulator: true, NodeArgs: []string{"--api-keys-file", keys.Path, "--trusted-listen", trusted.Address()}})
	if err != nil {
		return err
	}
	n := single.Nodes()[0]
	for _, port := range []struct{ name, addr string }{
		{"public", strings.TrimPrefix(n.URL(), "http://")}, {"trusted", trusted.Address()}, {"peer", strings.TrimPrefix(n.PeerURL(), "http://")},
	} {
		growth, accepted, err := memoryGrowth(ctx, n, port.addr, fx.Opts.Many, fx.Opts.For)
		if err != nil {
			return errors.Join(fmt.Errorf("%s port: %w", port.name, err), single.Close())
		}
		r.Record(port.name+" port, connections", float64(accepted), "")
		r.AtMost(port.name+" port, memory growth", growth, "MB", maxMemoryGrowth)
	}
	if err := single.Close(); err != nil {
		return err
	}
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

// memoryGrowth returns a node's peak memory growth in MB while count clients start a large request, and the number of
// accepted connections.
func memoryGrowth(ctx context.Context, n *cluster.Node, addr string, count int, d time.Duration) (growth float64, accepted int, err error) {
	before, err := harness.ResidentMB(n.PID())
	if err != nil {
		return 0, 0, err
	}
	request := fmt.Sprintf(
		"POST /send HTTP/1.1\r\nHost: %s\r\nX-Cliente-Id: 51\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n{",
		addr, declaredSize)
	held, err := hold(ctx, addr, count, request)
	if err != nil {
		return 0, 0, err
	}
	defer held.close()
	peak := before
	for end := time.Now().Add(d); time.Now().Before(end); {
		now, err := harness.ResidentMB(n.PID())
		if err != nil {
			return 0, 0, fmt.Errorf("%w: %s", err, harness.CrashReason(n))
		}
		peak = max(peak, now)
		if err := testkit.Sleep(ctx, sampleInterval); err != nil {
			return 0, 0, err
		}
	}
	return peak - before, len(held.conns), nil
}

// connections is a set of connections that are held open.
type connections struct {
	mu    sync.Mutex // guards conns
	conns []net.Conn
}

// hold opens up to count connections and writes payload to each. It fails only if none is accepted or ctx is done.
func hold(ctx context.Context, addr string, count int, payload string) (*connections, error) {
	h := &connections{}
	var g errgroup.Group
	g.SetLimit(32)
	for range count {
		g.Go(func() error {
			dialCtx, cancel := context.WithTimeout(ctx, dialTimeout)
			defer cancel()
			c, err := new(net.Dialer).DialContext(dialCtx, "tcp", addr)
			if err != nil {
				return nil // a node may refuse connections to protect itself
			}
			_, _ = c.Write([]byte(payload)) // the node may hang up
			h.mu.Lock()
			defer h.mu.Unlock()
			h.conns = append(h.conns, c)
			return nil
		})
	}
	_ = g.Wait() // the goroutines never fail
	if len(h.conns) == 0 {
		return nil, fmt.Errorf("no connection to %s was accepted", addr)
	}
	return h, ctx.Err()
}

func (h *connections) close() {
	for _, c := range h.conns {
		_ = c.Close() // nothing to flush
	}
}
