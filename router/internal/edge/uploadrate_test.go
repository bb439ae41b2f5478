package edge

import (
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
	"session-manager/router/call"
)

func TestUploadsNeedAMinimumRate(t *testing.T) {
	for _, row := range []struct {
		name         string
		first, piece int // bytes sent at once, and then after each pause
		pause        time.Duration
		accepted     bool
	}{
		{"GPRS", 1, 2500, time.Second, true},
		{"bursts with long pauses", 1, 64 << 10, 25 * time.Second, true},
		{"one byte at a time", 1, 1, 20 * time.Second, false},
		{"half the minimum", 1, 500, time.Second, false},
		{"a trickle after a fast start", 5 << 20, 1, 10 * time.Second, false},
		{"a stall", 1 << 20, 1 << 20, 31 * time.Second, false},
	} {
		t.Run(row.name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				caller, server := net.Pipe()
				done := make(chan struct{})
				go func() {
					defer close(done)
					defer caller.Close()
					_, err := caller.Write(make([]byte, row.first))
					for i := 0; i < 100 && err == nil; i++ {
						time.Sleep(row.pause)
						_, err = caller.Write(make([]byte, row.piece))
					}
				}()
				_, err := io.Copy(io.Discard, &rateChecker{body: server, conn: server, slack: 30 * time.Second})
				_ = server.Close()
				<-done
				if (err == nil) != row.accepted {
					t.Fatalf("the upload ended with %v", err)
				}
				if resp := rejectUnread(new(call.Request), err); err != nil &&
					(resp.Status != 408 || !strings.Contains(string(resp.Body), "too slow")) {
					t.Errorf("%d %s", resp.Status, resp.Body)
				}
			})
		})
	}
}
