package overload

import (
	"testing"
	"time"

	"session-manager/bench/measure/measuretest"
	"session-manager/bench/testkit/cluster"
)

func TestOverload(t *testing.T) {
	f := measuretest.Run(t, &built, &Overload{
		Stores: []string{cluster.SQLite}, Clientes: 40, Each: 2, Factor: 1, For: time.Second, Burst: time.Second / 2,
		Backlog: 2, FloodSample: time.Second,
	})
	for _, name := range []string{
		"normal load: throughput", "WhatsApp 300 ms away: throughput", "burst: longest send", "overload: share of the capacity",
		"overload: median of a quiet account's send", "overload: median of a quiet account's incoming message",
		"flood: rate", "flood: median of a quiet account's send", "flood: median of a quiet account's incoming message",
	} {
		f.WantPositive(1, "SQLite, "+name+", relative to the other release")
	}
}
