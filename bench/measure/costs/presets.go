package costs

import (
	"context"
	"errors"
	"fmt"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
)

var bothStores = []string{cluster.SQLite, cluster.Postgres}

// size returns a flag's value, which a quick run limits to quick.
func size[T int | time.Duration](env measure.Env, flag, quick T) T {
	if env.Quick {
		return min(flag, quick)
	}
	return flag
}

// singleNode returns a trial with one node on SQLite, which is empty at the start of each round.
func singleNode(name string, steps ...step) trial {
	return trial{name: name, config: testbed.Config{Store: cluster.SQLite}, steps: steps}
}

// threeNodes is like singleNode, for a cluster with etcd, Postgres and idle accounts.
func threeNodes(accounts int, then step) trial {
	return trial{
		name:   fmt.Sprintf("3 nodes, %d accounts", accounts),
		config: testbed.Config{Store: cluster.Postgres, Nodes: 3, EtcdArgs: testbed.EtcdDefaults},
		steps:  []step{seeded(accounts), then},
	}
}

// Former is the preset that shows whether a change has made the product more expensive.
type Former struct {
	Clientes int           `default:"100" help:"Number of accounts in the single-node tests."`
	Each     int           `default:"40" help:"Messages that each account sends, and receives, in a burst."`
	Turns    int           `default:"50" help:"Conversation turns per second."`
	Rates    []int         `default:"200,400" help:"Incoming message rates to test on SQLite, in messages per second."`
	For      time.Duration `default:"6s" help:"Duration of the turns, and of the test at each rate."`
	Load     time.Duration `default:"3s" help:"Duration of the GET /status load test."`
	Cluster  int           `default:"300" help:"Number of accounts in the three-node failover test."`
	Idle     int           `default:"1000" help:"Number of idle accounts in the memory test. 0 skips this test."`
}

// Name implements [measure.Scenario].
func (*Former) Name() string { return "former" }

// About implements [measure.Scenario].
func (*Former) About() string {
	return "CPU per conversation turn, message and status request, memory per idle account and failover time, compared with another " +
		"build. Requires --former."
}

// NeedsFormer implements [measure.NeedsFormer].
func (*Former) NeedsFormer() {}

// Run implements [measure.Scenario].
func (p *Former) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	if min(p.Clientes, p.Each, p.Turns) <= 0 || p.For < time.Second {
		return errors.New("--former-clientes, --former-each and --former-turns must be positive, and --former-for at least 1s")
	}
	each := size(env, p.Each, 10)
	d := size(env, p.For, 2*time.Second)

	trials := onStores(bothStores, size(env, p.Clientes, 20), turns(p.Turns, d), sent(each, 0), received(each, 0))
	sqlite := &trials[0]
	sqlite.steps = append(sqlite.steps, statuses(size(env, p.Load, 500*time.Millisecond)))
	for _, perSecond := range p.Rates {
		sqlite.steps = append(sqlite.steps, receivedSteadily(perSecond, d))
	}

	if idle := size(env, p.Idle, 100); idle > 0 {
		trials = append(trials, singleNode(fmt.Sprintf("%d idle accounts", idle), memoryPerAccount(idle)))
	}
	return compare(ctx, env, into, append(trials, threeNodes(size(env, p.Cluster, 30), failover))...)
}

// TurnCost is the preset for the CPU of a conversation turn alone, which is the quickest comparison of two builds.
type TurnCost struct {
	Stores   []string      `default:"sqlite,postgres" help:"Databases to test."`
	Clientes int           `default:"50" help:"Number of accounts."`
	Rate     int           `default:"50" help:"Turns per second."`
	For      time.Duration `default:"10s" help:"Duration of a round."`
}

// Name implements [measure.Scenario].
func (*TurnCost) Name() string { return "turn-cost" }

// About implements [measure.Scenario].
func (*TurnCost) About() string { return "CPU per conversation turn, and Postgres's share of it." }

// Run implements [measure.Scenario].
func (p *TurnCost) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	if min(p.Clientes, p.Rate) <= 0 || p.For < time.Second {
		return errors.New("--turn-cost-clientes and --turn-cost-rate must be positive, and --turn-cost-for at least 1s")
	}
	return compare(ctx, env, into, onStores(p.Stores, size(env, p.Clientes, 10), turns(p.Rate, size(env, p.For, 2*time.Second)))...)
}

// ReceiveCost is the preset for the CPU and the database round trips of a received message.
type ReceiveCost struct {
	Clientes int           `default:"100" help:"Number of accounts in the CPU measurements."`
	Each     int           `default:"30" help:"Messages per account in a burst."`
	Rate     int           `default:"200" help:"Messages per second at a steady rate."`
	For      time.Duration `default:"6s" help:"Duration of the steady rate."`
	Distance time.Duration `default:"1.3ms" help:"Time added to each round trip to the distant database."`
	Alone    int           `default:"400" help:"Messages for the one account whose database is distant."`
}

// Name implements [measure.Scenario].
func (*ReceiveCost) Name() string { return "receive-cost" }

// About implements [measure.Scenario].
func (*ReceiveCost) About() string {
	return "CPU per received message, in a burst without a webhook and at a steady rate with one, and one account's throughput with a " +
		"distant database."
}

// Run implements [measure.Scenario].
func (p *ReceiveCost) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	if min(p.Clientes, p.Each, p.Alone, p.Rate) <= 0 || p.Distance <= 0 {
		return errors.New("the --receive-cost-* flags must be positive")
	}

	trials := onStores(bothStores, size(env, p.Clientes, 20),
		received(size(env, p.Each, 10), 0), receivedSteadily(p.Rate, size(env, p.For, 2*time.Second)))
	return compare(ctx, env, into, append(trials, trial{
		name: "one account, distant Postgres", config: testbed.Config{Store: cluster.Postgres, StoreDelay: p.Distance},
		conversations: 1, steps: []step{received(size(env, p.Alone, 100), 0), addedRoundTrip},
	})...)
}

// IndexCost is the preset for the whole cost of a message, with the work that the indexes for chats and search do later.
type IndexCost struct {
	Clientes int           `default:"4" help:"Number of accounts."`
	Each     int           `default:"1024" help:"Messages that each account receives, and then sends."`
	Settle   time.Duration `default:"6s" help:"Pause after each burst, in which the search index catches up. Its CPU is counted."`
}

// Name implements [measure.Scenario].
func (*IndexCost) Name() string { return "index-cost" }

// About implements [measure.Scenario].
func (*IndexCost) About() string {
	return "CPU and disk space per received and sent message, including the indexes for chats and search."
}

// Run implements [measure.Scenario].
func (p *IndexCost) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	if min(p.Clientes, p.Each) <= 0 {
		return errors.New("--index-cost-clientes and --index-cost-each must be positive")
	}

	both := diskSpace(2*p.Each, received(p.Each, p.Settle), sent(p.Each, p.Settle))
	return compare(ctx, env, into, onStores(bothStores, size(env, p.Clientes, 1), both)...)
}

// FilesCPU is the preset for the CPU of sending a document and a photo.
type FilesCPU struct {
	Clientes int   `default:"8" help:"Number of concurrent senders."`
	Each     int   `default:"50" help:"Documents, and photos, per sender per round."`
	Size     int64 `default:"200000" help:"Document size in bytes."`
}

// Name implements [measure.Scenario].
func (*FilesCPU) Name() string { return "files-cpu" }

// About implements [measure.Scenario].
func (*FilesCPU) About() string {
	return "CPU of the node and its child processes per sent document and per sent JPEG photo."
}

// Run implements [measure.Scenario].
func (p *FilesCPU) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	if min(p.Clientes, p.Each) <= 0 || p.Size <= 0 {
		return errors.New("the --files-cpu-* flags must be positive")
	}
	photo, err := newPhoto()
	if err != nil {
		return err
	}

	into.Note("A photo has %d × %d pixels and %d KB.", photoWidth, photoHeight, len(photo)/1000)
	return compare(ctx, env, into, singleNode("SQLite", files(p.Clientes, size(env, p.Each, 10), p.Size, photo)))
}

// Encryption is the preset for what encryption at rest adds to the CPU of a message. It ignores --former.
type Encryption struct {
	Stores   []string `default:"sqlite,postgres" help:"Databases to test."`
	Clientes int      `default:"100" help:"Number of accounts."`
	Each     int      `default:"40" help:"Messages that each account sends, and receives, in a round."`
}

// Name implements [measure.Scenario].
func (*Encryption) Name() string { return "encryption" }

// About implements [measure.Scenario].
func (*Encryption) About() string {
	return "CPU per sent and received message with an encrypted store, compared with an unencrypted one."
}

// Run implements [measure.Scenario].
func (p *Encryption) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	if min(p.Clientes, p.Each) <= 0 {
		return errors.New("--encryption-clientes and --encryption-each must be positive")
	}

	each := size(env, p.Each, 10)
	trials := onStores(p.Stores, size(env, p.Clientes, 20), sent(each, 0), received(each, 0))
	for i := range trials {
		trials[i].encrypted = true
	}
	return compare(ctx, env, into, trials...)
}

// Rest is the preset for idle nodes: a single one with SQLite, which is usual for a few hundred accounts, and a small cluster.
type Rest struct {
	Sessions []int         `default:"0,300,1000" help:"Account counts to test on a single node."`
	Cluster  int           `default:"20" help:"Number of accounts in the three-node cluster with Postgres and etcd."`
	Settle   time.Duration `default:"25s" help:"Delay between READY and the measurement. Up to 20 accounts wait a third as long."`
	Watch    time.Duration `default:"20s" help:"Duration of the CPU measurement."`
}

// restRounds limits the rounds of Rest, which take long and vary little.
const restRounds = 3

// Name implements [measure.Scenario].
func (*Rest) Name() string { return "rest" }

// About implements [measure.Scenario].
func (*Rest) About() string {
	return "Memory and CPU of nodes with idle accounts, and the cost of starting the accounts. A cluster's CPU includes etcd and Postgres."
}

// Run implements [measure.Scenario].
func (p *Rest) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	env.Rounds = min(env.Rounds, restRounds)
	rest := atRest(size(env, p.Settle, time.Second), size(env, p.Watch, 2*time.Second))

	var trials []trial
	for _, n := range p.Sessions[:size(env, len(p.Sessions), 2)] {
		trials = append(trials, singleNode(fmt.Sprintf("%d accounts", n), seeded(n), restart, rest))
	}

	into.Note("Memory is the anonymous memory of the node and its crash-reporting child process, plus file-backed pages counted once.")
	return compare(ctx, env, into, append(trials, threeNodes(p.Cluster, rest))...)
}
