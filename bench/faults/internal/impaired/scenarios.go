// Package impaired has the fault scenarios in which one node keeps running and holds its lease, but only half works.
package impaired

import "session-manager/bench/faults/harness"

var small = harness.Options{Clientes: 24, Rate: 5}

// Scenarios lists this package's scenarios by name, with their full sizes.
var Scenarios = map[string]harness.Scenario{
	"peer-port-dropped": {About: "a firewall drops packets to a node's peer port; its accounts must move",
		Defaults: small, NeedsNetwork: true, Run: peerPortDropped},
	"peer-port-rejected": {About: "a firewall rejects connections to a node's peer port; no account may be connected twice",
		Defaults: small, NeedsNetwork: true, Run: peerPortRejected},
	"gossip-blocked": {About: "a firewall drops packets to a node's gossip port; its accounts must move",
		Defaults: small, NeedsNetwork: true, Run: gossipBlocked},
	"wrong-address": {About: "a node restarts and advertises an address that no node can reach; it must get no accounts",
		Defaults: small, NeedsNetwork: true, Run: wrongAddress},

	"crash-loop": {About: "a node crashes whenever it has accounts; it must take none after the third crash",
		Defaults: small, Run: crashLoop},
	"short-of-memory": {About: "two nodes die, and the third lacks the memory for all accounts; the rest must wait until the nodes return",
		Defaults: harness.Options{Clientes: 240}, NeedsNetwork: true, Run: shortOfMemory},
}
