// Package nodes has the fault scenarios in which nodes are killed, paused, restarted or added.
package nodes

import (
	"fmt"

	"session-manager/bench/faults/harness"
)

// Scenarios lists this package's scenarios by name, with their full sizes.
var Scenarios = map[string]harness.Scenario{
	"rolling":  {About: "each node in turn is stopped by SIGTERM and started again", Run: rolling},
	"peer-tls": {About: "peer TLS turned on node by node: all accept it, then all offer it, then all require it", Run: peerTLS},
	"join":     {About: "a fourth node joins and takes its share", Run: join},
	"move":     {About: "an operator moves clientes by hand", Run: move},
	"kill":     {About: "the node with most clientes is killed", Defaults: harness.Options{Clientes: 900}, Run: kill},
	"pause": {About: "a node is stopped by SIGSTOP for a random time, again and again", Defaults: harness.Options{Clientes: 60, Rounds: 30},
		Run: pause},
	"transaction-held": {About: "an owner is paused while a transaction of its holds a fence",
		Defaults: harness.Options{Clientes: 30, Rate: 10},
		Run:      transactionHeld},
	"herd": {About: "all nodes start at once with every session to restore", Defaults: harness.Options{Clientes: 1000, Start: 20},
		NodeArgs: func(o harness.Options) []string { return []string{"--start-rate", fmt.Sprint(o.Start)} }, Run: herd},
	"owner-silent": {About: "an owner is paused, killed or stopped while all of its clientes are asked for",
		Defaults: harness.Options{Clientes: 60, Rounds: 6}, Run: ownerSilent},
	"poison": {About: "WhatsApp sends one cliente what crashes a node; then nodes are killed, again and again",
		Defaults: harness.Options{Clientes: 600, Rounds: 50}, Run: poison},
	"made-anew": {About: "the only node, with Postgres and without --etcd, loses its data directory again and again",
		Defaults: harness.Options{Clientes: 30, Rate: 3, Rounds: 10}, Configure: singleNode, Run: dataDirLost},
}
