package webhook

import (
	"cmp"
	"context"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
)

func TestRetryPolicy(t *testing.T) {
	start := time.Date(2026, 1, 4, 12, 0, 0, 0, time.UTC)
	const usual = "1s 31s 1m31s 3m31s 7m31s 15m31s 31m31s 1h3m31s 2h7m31s 4h15m31s 8h31m31s 13h41m1s 18h50m30s 24h0m0s dead"

	for _, c := range []struct {
		name        string
		res         result
		maxAttempts int
		othersWork  bool   // the endpoint accepts another event after each failure
		want        string // the times of the retries, or the first ones
	}{
		{name: "a 500 is retried for a day", res: resultOf(500, ""), want: usual},
		{name: "so is a timeout", res: result{outcome: rejected, err: context.DeadlineExceeded}, want: usual},
		{name: "a bad event gets five minutes", res: resultOf(500, ""), othersWork: true, want: "1s 31s 1m31s 3m31s 5m0s dead"},
		{name: "a rate limit isn't the event's fault", res: resultOf(429, ""), othersWork: true, want: usual},
		{name: "nor is a proxy's error", res: resultOf(502, ""), othersWork: true, want: usual},
		{name: "max_attempts", res: resultOf(500, ""), maxAttempts: 2, want: "1s dead"},
		{name: "a single attempt", res: resultOf(500, ""), maxAttempts: 1, want: "dead"},
		{name: "a 503 is no attempt", res: resultOf(503, ""), maxAttempts: 1, want: "1s 3s 7s 15s 31s 1m1s 1m31s"},
		{name: "Retry-After", res: resultOf(429, "600"), want: "10m0s 20m0s 30m0s"},
		{name: "Retry-After is limited", res: resultOf(429, "999999"), want: "24h0m0s dead"},
	} {
		p := policy{Timing: Timing{}.withDefaults(), maxAttempts: cmp.Or(c.maxAttempts, defaultMaxAttempts), resumed: start}
		d := p.afterFailure(delivery{added: start}, c.res, start)

		var got []string
		for ; d.State == account.DeliveryRetrying && len(got) < 20; d = p.afterFailure(d, c.res, d.due) {
			got = append(got, d.due.Sub(start).Round(time.Second).String())
			if c.othersWork {
				d = blame(d, d.At)
			}
		}

		if text := strings.Join(append(got, string(d.State)), " "); !strings.HasPrefix(text, c.want) {
			t.Errorf("%s: got %s, want %s", c.name, text, c.want)
		}
	}
}
