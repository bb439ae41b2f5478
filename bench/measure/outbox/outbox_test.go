package outbox

import (
	"testing"
	"time"

	"session-manager/bench/measure/measuretest"
)

func TestDelay(t *testing.T) {
	measuretest.Run(t, &built, &Delay{Clientes: 6, Items: 12}).WantPositive(2, "scheduled items: delay after send_at, p99",
		"items without send_at, accepted by another node: delay after the request, p99")
}

func TestDrain(t *testing.T) {
	measuretest.Run(t, &built, &Drain{Stores: []string{"sqlite"}, Clientes: 4, Each: 5, Alone: 20}).WantPositive(2,
		"SQLite, 1 account: outbox throughput relative to /send", "SQLite, 4 accounts: outbox throughput relative to /send")
}

func TestBurst(t *testing.T) {
	measuretest.Run(t, &built, &Burst{Store: "postgres", Clientes: 20, Each: 1, Rate: 20, Usual: time.Second}).WantPositive(2,
		"20 accounts due at once: send latency p99 relative to an empty outbox", "20 accounts due at once: time to send 20 items")
}

func TestIdle(t *testing.T) {
	measuretest.Run(t, &built, &Idle{Clientes: 5, Each: 20, Watch: 2 * time.Second}).WantPositive(1,
		"100 items due next week: CPU including Postgres relative to an empty outbox",
		"100 items due next week: memory of the node relative to an empty outbox",
		"100 items due next week: database statements relative to an empty outbox")
}
