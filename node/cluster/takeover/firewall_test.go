package takeover

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"syscall"
	"testing"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

// A firewall that rejects a port looks like an exit, but the process stays connected to the database.
func TestRule9DatabaseMustConfirmAnExit(t *testing.T) {
	type list = []ownership.Process
	me := ownership.Process{Incarnation: "me"}
	other := ownership.Process{Incarnation: "i2"}

	for name, c := range map[string]struct {
		lists  []list // the last one repeats
		err    error
		isExit bool
	}{
		"exit":                   {lists: []list{{me}}, isExit: true},
		"database notices late":  {lists: []list{{me, other}, {me, other}, {me}}, isExit: true},
		"firewall":               {lists: []list{{me, other}}},
		"pooler hides the names": {lists: []list{{}}},
		"query fails":            {lists: []list{{me}}, err: errors.New("connection lost")},
	} {
		bubble.Test(t, func(t *testing.T) {
			broken, far := net.Pipe()
			_ = far.Close()

			var dials, queries int
			var isRevoked bool
			d := &Detector{
				Incarnation: "me", Timing: ownership.DefaultTiming(), Records: new(fakeRecords), Log: slog.New(slog.DiscardHandler),
				Dial: func(context.Context, etcd.Member) (net.Conn, error) {
					if dials++; dials == 1 {
						return broken, nil
					}
					return nil, syscall.ECONNREFUSED
				},
				Connected: func(context.Context) (list, error) {
					queries++
					return c.lists[min(queries, len(c.lists))-1], c.err
				},
				RevokePeerLease: func(context.Context, etcd.Member, string) error { isRevoked = true; return nil },
			}

			start := time.Now()
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			d.monitor(ctx, etcd.Member{Incarnation: "i2"})

			if d.SawExit("i2") != c.isExit || isRevoked != c.isExit {
				t.Errorf("%s: saw an exit: %v, revoked: %v", name, d.SawExit("i2"), isRevoked)
			}
			if took := time.Since(start); c.isExit && took > d.Timing.Redial*6/5 || queries > 70 {
				t.Errorf("%s: took %v and %d queries", name, took, queries)
			}
		})
	}
}
