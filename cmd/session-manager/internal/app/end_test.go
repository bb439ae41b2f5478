package app

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/placement"
	"session-manager/node/lib/notify"
)

// Sessions are handed over as fast as other nodes start them. Without other nodes, they end at aloneRate.
func TestFaultF14EndWithoutOthers(t *testing.T) {
	a := &assembly{
		o: Options{Name: "n1", StartRate: 50, DrainTimeout: time.Minute}, placement: &placement.Placement{},
		keeper: claims.New(context.Background(), claims.Config{
			Changed: &notify.Change{}, Registry: prometheus.NewRegistry(), Log: slog.New(slog.DiscardHandler)}),
	}
	for _, c := range []struct {
		takers, full []string
		want         int
	}{
		{[]string{"n1", "n2"}, nil, 50}, {[]string{"n2"}, nil, 50},
		{[]string{"n1"}, nil, aloneRate}, {nil, nil, aloneRate}, {nil, []string{"n2"}, aloneRate},
	} {
		a.placement.Place(c.takers, c.full)
		if got := a.endRate(); got != c.want {
			t.Errorf("with the takers %q, %d sessions end a second, want %d", c.takers, got, c.want)
		}
	}
}
