package send

import (
	"context"
	"testing"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/node/session/internal/conn"
)

func TestAwaitNameIsBounded(t *testing.T) {
	preKeys := func(count string) waBinary.Node {
		return waBinary.Node{Tag: "iq", Content: []waBinary.Node{{Tag: "count", Attrs: waBinary.Attrs{"value": count}}}}
	}
	fromPhone := waBinary.Node{Tag: "message", Attrs: waBinary.Attrs{"category": "peer"}}
	for name, c := range map[string]struct {
		seen          waBinary.Node
		timeout, want time.Duration
	}{
		"silent phone":            {preKeys("0"), time.Minute, nameWait},
		"prekeys uploaded before": {preKeys("812"), time.Minute, 0},
		"phone without name":      {fromPhone, time.Minute, nameWait},
		"short request":           {fromPhone, 6 * time.Second, 6*time.Second - 2*conn.MinAttempt - conn.ResponseTime},
	} {
		bubble.Test(t, func(t *testing.T) {
			start := time.Now()
			s := newTestSender(t)
			s.conn.SetStatus(account.Snapshot{State: account.Ready, ConnectedAt: start})
			s.ExpectName()
			s.InspectStanza(&c.seen)
			ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
			defer cancel()
			if s.awaitName(ctx); time.Since(start) != c.want {
				t.Errorf("%s: waited for %v, want %v", name, time.Since(start), c.want)
			}
		})
	}
}
