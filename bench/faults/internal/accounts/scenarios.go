// Package accounts has the fault scenarios that interrupt pairings, imports and commands to accounts.
package accounts

import (
	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit/cluster"
)

// Scenarios lists this package's scenarios by name, with their full sizes.
var Scenarios = map[string]harness.Scenario{
	"pairing": {About: "the owner is killed while accounts are being paired, by QR code, by phone code and by passkey",
		Defaults: harness.Options{Clientes: 3, Rounds: 20}, Run: pairing},
	"first-pairing": {About: "WhatsApp expires codes during first pairings, and some owners are killed",
		Defaults: harness.Options{Clientes: 3, Rounds: 20}, Run: firstPairing},
	"orders": {About: "accounts are stopped, started and deleted while nodes are killed",
		Defaults: harness.Options{Clientes: 1000, Rounds: 10},
		Run:      commands},
	"group-create": {About: "accounts create groups while their owner is killed repeatedly",
		Defaults: harness.Options{Clientes: 3, Rounds: 50},
		Run:      groupCreate},
	"import": {About: "account imports are killed, and the source gateway is restarted",
		Defaults: harness.Options{Clientes: 12, Rate: 10, Rounds: 10, Many: 20_000}, Run: importKilled},
	"import-large": {About: "an account with 300,000 rows is imported into SQLite", Defaults: largeImportDefaults,
		Configure: func(_ harness.Options, c *cluster.Options) error { c.Nodes, c.Store = 1, cluster.SQLite; return nil }, Run: importLarge},
	"import-large-postgres": {About: "an account with 300,000 rows is imported into Postgres",
		Defaults: largeImportDefaults, Run: importLarge},
}
