// Package nemesis has the fault scenarios for the cluster of deploy/docs/cluster.md: three machines, each with a node, an etcd member and
// a Postgres server under Patroni. They share the machines, the faults, the traffic and its checks, and differ in their schedules.
package nemesis

import (
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit/cluster"
)

// Scenarios lists this package's scenarios by name, with their full sizes.
var Scenarios = map[string]harness.Scenario{
	"nemesis": {About: "random, overlapping faults strike three machines that run Patroni",
		Defaults: harness.Options{Clientes: 6, Rate: 6, For: 10 * time.Minute}, NeedsNetwork: true, KeepsHistory: true,
		Configure: withPatroni(""), Run: underTraffic(adaptive, randomFaults)},
	"nemesis-async": {About: "the nemesis with asynchronous replication, which must report violations",
		Defaults: harness.Options{Clientes: 6, Rate: 6, For: time.Minute}, NeedsNetwork: true, KeepsHistory: true, MustFail: true,
		Configure: withPatroni(asynchronous), Run: underTraffic(adaptive, randomFaults)},
	"machine-loss": {About: "each of three machines loses power in turn; then a switchover, and all of etcd stops",
		Defaults: harness.Options{Clientes: 6, Rate: 6, For: time.Minute}, NeedsNetwork: true, KeepsHistory: true,
		Configure: withPatroni(""), Run: underTraffic(steady, fixedFaults), EvictsNoOne: true},
}

// asynchronous lets Patroni promote a standby that lacks commits.
const asynchronous = "synchronous_mode: false, synchronous_mode_strict: false, maximum_lag_on_failover: 1000000000"

func withPatroni(settings string) func(harness.Options, *cluster.Options) error {
	return func(o harness.Options, c *cluster.Options) error {
		c.Store = cluster.Patroni
		c.PatroniConfig = o.PatroniConfig
		c.PatroniSettings = settings
		c.Etcd = harness.NodeCount
		c.EtcdArgs = []string{"--heartbeat-interval", "100", "--election-timeout", "1000"} // the defaults, as in deploy/etcd.service
		c.NodeArgs = []string{cluster.AllowPrivate}
		return nil
	}
}
