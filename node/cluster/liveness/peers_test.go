package liveness_test

import (
	"context"
	"net"
	"os"
	"sync"
	"testing"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness/livenesstest"
)

func TestRule8BusyPeerIsNotUnreachable(t *testing.T) {
	for name, c := range map[string]struct {
		responses int    // before the failures begin
		failedOp  string // "read": the connection is accepted, but no response follows
		unreached int
	}{
		"busy process":                   {1, "read", 0},
		"firewall":                       {1, "dial", 1},
		"another program at the address": {0, "read", 1},
	} {
		livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
			l.Dial = func(context.Context, etcd.Member) (net.Conn, error) {
				if c.responses--; c.responses < 0 {
					return nil, &net.OpError{Op: c.failedOp, Err: os.ErrDeadlineExceeded}
				}
				conn, _ := net.Pipe()
				return conn, nil
			}

			ctx, cancel := context.WithCancel(t.Context())
			var watch sync.WaitGroup
			watch.Go(func() { l.WatchPeers(ctx) })
			runChecks(l, time.Minute, nil, nil)
			cancel()
			watch.Wait()

			if got := published(t, l).Unreached; len(got) != c.unreached {
				t.Errorf("%s: published %v, want %d unreached ports", name, got, c.unreached)
			}
		})
	}
}
