// Package outages has the fault scenarios in which etcd, the store or the network fails.
package outages

import (
	"fmt"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit/cluster"
)

// Scenarios lists this package's scenarios by name, with their full sizes.
var Scenarios = map[string]harness.Scenario{
	"etcd-stop": {About: "etcd is paused for longer than its leases", Defaults: harness.Options{Clientes: 60, For: 10 * time.Minute},
		Run: etcdStopped},
	"etcd-restart": {About: "etcd is killed and restarts with its leases renewed",
		Defaults: harness.Options{Clientes: 60, For: 10 * time.Minute}, Run: etcdRestarted},
	"etcd-leader": {About: "the etcd leader is killed repeatedly",
		Defaults: harness.Options{Clientes: 60, Rounds: 6}, EtcdMembers: 3, Run: leaderKilled},
	"postgres-restart": {About: "Postgres is stopped and started again", Defaults: harness.Options{For: 5 * time.Second},
		Run: postgresRestarted, EvictsNoOne: true},
	"postgres-kill": {About: "Postgres is killed and started again", Defaults: harness.Options{For: 5 * time.Second},
		Run: postgresKilled, EvictsNoOne: true},
	"table-locked": {About: "an administrator's CREATE INDEX locks the table of events; accounts must wait, and errors must name the database",
		Defaults: harness.Options{Clientes: 12, Rate: 2, For: 110 * time.Second}, Run: tableLocked, EvictsNoOne: true},
	"password-changed": {About: "Postgres rejects the nodes' new connections; status must name the cause",
		Defaults: harness.Options{Clientes: 12, Rate: 2}, Run: passwordChanged, EvictsNoOne: true},
	"old-store": {About: "Postgres is restored from a dump older than etcd's state", Defaults: harness.Options{Clientes: 20, Rate: 20},
		Run: oldStore},
	"disk-full": {About: "the SQLite database's disk is full for a while", Defaults: harness.Options{Clientes: 30}, StoreMB: 64,
		Configure: func(_ harness.Options, c *cluster.Options) error { c.Store = cluster.SQLite; return nil }, Run: diskFull},
	"disk-full-postgres": {About: "the Postgres disk is full for a while", Defaults: harness.Options{Clientes: 60}, StoreMB: 400,
		Run: diskFull},
	"etcd-full": {About: "etcd exceeds its storage quota, and a node is killed", Defaults: harness.Options{Clientes: 60},
		Configure: func(_ harness.Options, c *cluster.Options) error {
			c.EtcdArgs = []string{"--quota-backend-bytes", fmt.Sprint(etcdQuota)}
			return nil
		}, Run: etcdFull},
	"isolate":        {About: "a node is cut off from everything", NeedsNetwork: true, Run: isolate},
	"cut-etcd":       {About: "a node is cut off from etcd only", NeedsNetwork: true, Run: cutEtcd},
	"cut-etcd-out":   {About: "packets from a node to etcd are dropped", NeedsNetwork: true, Run: cutEtcdOut},
	"cut-etcd-in":    {About: "packets from etcd to a node are dropped", NeedsNetwork: true, Run: cutEtcdIn},
	"cut-etcd-store": {About: "a node is cut off from etcd and the database", NeedsNetwork: true, Run: cutEtcdStore},
	"cut-store": {About: "a node is cut off from the database only; its accounts must move to other nodes",
		Defaults: harness.Options{For: storeHandoverTime}, NeedsNetwork: true, Run: cutStore},
	"cut-store-all": {About: "all nodes are cut off from the database; no account may move",
		Defaults: harness.Options{For: storeHandoverTime, Rate: 10}, NeedsNetwork: true, Run: cutAllFromStore, EvictsNoOne: true},
	"cut-peers": {About: "a node is cut off from the other nodes only", NeedsNetwork: true, Run: cutPeers},
	"cut-whatsapp": {About: "a node is cut off from WhatsApp only; its accounts must move to other nodes",
		Defaults: harness.Options{For: whatsAppHandoverTime}, NeedsNetwork: true, Run: cutWhatsApp},
	"cut-whatsapp-all": {About: "all nodes are cut off from WhatsApp; no account may move",
		Defaults: harness.Options{For: whatsAppHandoverTime, Rate: 10}, NeedsNetwork: true, Run: cutAllFromWhatsApp, EvictsNoOne: true},
}
