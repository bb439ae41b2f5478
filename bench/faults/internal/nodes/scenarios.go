// Package nodes has the fault scenarios in which nodes are killed, paused, restarted or added.
package nodes

import (
	"fmt"

	"session-manager/bench/faults/harness"
)

// Scenarios lists this package's scenarios by name, with their full sizes.
var Scenarios = map[string]harness.Scenario{
	"rolling":  {About: "rolling restart of all nodes with SIGTERM", Run: rolling},
	"peer-tls": {About: "peer TLS turned on node by node: all accept it, then all offer it, then all require it", Run: peerTLS},
	"join":     {About: "a fourth node joins and takes its share of the accounts", Run: join},
	"move":     {About: "an operator moves accounts manually", Run: move},
	"kill":     {About: "the node with the most accounts is killed", Defaults: harness.Options{Clientes: 900}, Run: kill},
	"pause": {About: "nodes are repeatedly paused with SIGSTOP for a random time", Defaults: harness.Options{Clientes: 60, Rounds: 30},
		Run: pause},
	"transaction-held": {About: "an owner is paused while its transaction locks an account's fence",
		Defaults: harness.Options{Clientes: 30, Rate: 10},
		Run:      transactionHeld},
	"herd": {About: "all nodes restart simultaneously and restore every session", Defaults: harness.Options{Clientes: 1000, Start: 20},
		NodeArgs: func(o harness.Options) []string { return []string{"--start-rate", fmt.Sprint(o.Start)} }, Run: herd},
	"owner-silent": {About: "an owner is paused, killed or stopped while clients poll its accounts",
		Defaults: harness.Options{Clientes: 60, Rounds: 6}, Run: ownerSilent},
	"poison": {About: "WhatsApp sends one account a stanza that crashes its node; then nodes are killed repeatedly",
		Defaults: harness.Options{Clientes: 600, Rounds: 50}, Run: poison},
	"made-anew": {About: "a single node, with Postgres and without --etcd, repeatedly loses its data directory",
		Defaults: harness.Options{Clientes: 30, Rate: 3, Rounds: 10}, Configure: singleNode, Run: dataDirLost},
}
