package liveness_test

import (
	"context"
	"errors"
	"net"
	"os"
	"sync"
	"testing"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/health"
	"session-manager/node/cluster/liveness/livenesstest"
)

func TestRule8BusyPeerIsNotUnreachable(t *testing.T) {
	for name, c := range map[string]struct {
		responses  int    // before the failures begin
		failedOp   string // "read": the connection is accepted, but no response follows
		unanswered bool   // a forward gets no response, when the failures begin
		overloaded bool
		unreached  int
	}{
		"busy process":                   {responses: 1, failedOp: "read"},
		"overload":                       {responses: 1, failedOp: "read", unanswered: true, overloaded: true},
		"wrong MTU":                      {responses: 1, failedOp: "read", unanswered: true, unreached: 1},
		"rejected certificate":           {responses: 1, failedOp: "remote error", overloaded: true, unreached: 1},
		"firewall":                       {responses: 1, failedOp: "dial", unreached: 1},
		"another program at the address": {failedOp: "read", unreached: 1},
	} {
		livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
			if start := time.Now(); c.unanswered {
				l.LastUnanswered = func(string) time.Time { return start }
			}
			if c.overloaded {
				l.RecordCheck(health.Overload, time.Now(), errors.New("overloaded"))
			}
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
