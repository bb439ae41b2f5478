package costs

import (
	"testing"
	"time"

	"session-manager/bench/measure/measuretest"
	"session-manager/bench/testkit/testbin"
)

var built testbin.Programs

func TestMain(m *testing.M) { built.Main(m) }

const ratio = ", relative to the other release"

func TestFormer(t *testing.T) {
	p := &Former{Clientes: 3, Each: 12, Turns: 20, Rates: []int{40}, For: time.Second, Load: 100 * time.Millisecond, Cluster: 6, Idle: 100}
	measuretest.Run(t, &built, p).WantPositive(2,
		"SQLite: CPU per turn"+ratio,
		"Postgres: database CPU per turn"+ratio,
		"SQLite: CPU per sent message in a burst"+ratio,
		"Postgres: received messages in a burst"+ratio,
		"SQLite: CPU per GET /status"+ratio,
		"SQLite: phone-to-webhook latency p99 at 40 received messages/s"+ratio,
		"100 idle accounts: memory per account"+ratio,
		"3 nodes, 6 accounts: time from the kill of a node until all are READY"+ratio)
}

func TestReceiveCost(t *testing.T) {
	r := measuretest.Run(t, &built, &ReceiveCost{Clientes: 4, Each: 5, Rate: 20, For: time.Second, Distance: time.Millisecond, Alone: 10})
	r.WantPositive(2,
		"Postgres: CPU per received message in a burst"+ratio,
		"SQLite: CPU per message at 20 received messages/s"+ratio,
		"one account, distant Postgres: received messages in a burst"+ratio)
	r.WantFigures(2, "one account, distant Postgres: time added to a round trip: session-manager")
}

func TestIndexCost(t *testing.T) {
	measuretest.Run(t, &built, &IndexCost{Clientes: 2, Each: 100}).WantPositive(2,
		"SQLite: disk space per message"+ratio,
		"Postgres: CPU per sent message in a burst"+ratio)
}

func TestFilesCPU(t *testing.T) {
	measuretest.Run(t, &built, &FilesCPU{Clientes: 2, Each: 3, Size: 50_000}).WantPositive(2,
		"SQLite: CPU per document"+ratio,
		"SQLite: CPU per photo"+ratio)
}

func TestEncryption(t *testing.T) {
	measuretest.Run(t, &built, &Encryption{Stores: bothStores, Clientes: 4, Each: 10}).WantPositive(2,
		"SQLite: CPU per sent message in a burst, relative to an unencrypted store",
		"Postgres: CPU per received message in a burst, relative to an unencrypted store")
}

func TestRest(t *testing.T) {
	measuretest.Run(t, &built, &Rest{Sessions: []int{3}, Cluster: 3, Settle: time.Millisecond, Watch: time.Second}).WantPositive(2,
		"3 accounts: resident memory of a node"+ratio,
		"3 accounts: startup CPU per account"+ratio,
		"3 accounts: idle CPU time over 1s"+ratio,
		"3 nodes, 3 accounts: idle CPU time over 1s"+ratio)
}
