// Package impaired has the fault scenarios in which one node keeps running and holds its lease, but only half works.
package impaired

import (
	"time"

	"session-manager/bench/faults/harness"
)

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
	"wrong-mtu": {About: "large packets between a node and the others are lost; its accounts must move",
		Defaults: small, NeedsNetwork: true, Run: wrongMTU},
	"certificate-expired": {About: "a node's peer certificate expires; its accounts must move",
		Defaults: small, Run: certificateExpired},
	"cloned": {About: "a clone of a node's machine takes its name; the original must fail /readyz",
		Defaults: small, Run: cloned},

	"address-forbidden": {About: "WhatsApp responds with 403 to one node's address; its accounts must move",
		Defaults: small, NeedsNetwork: true, Run: addressForbidden},
	"egress-blocked": {About: "a node can't reach a webhook, a file's URL or the media hosts; the failures must name it",
		Defaults: small, NeedsNetwork: true, NodeArgs: allowPrivate, Run: egressBlocked, EvictsNoOne: true},
	"dns-lost": {About: "a node loses DNS while its sockets stay open; its accounts must move",
		Defaults: small, NeedsNetwork: true, NodeArgs: allowPrivate, Run: dnsLost},
	"dns-hangs-for-all": {About: "DNS hangs for all nodes; no account may move",
		Defaults: small, NeedsNetwork: true, NodeArgs: allowPrivate, Run: dnsHangsForAll, EvictsNoOne: true},
	"tenant-broken": {About: "a tenant's webhook, file URLs and proxy fail; no node may report that as its own fault",
		Defaults: small, NeedsNetwork: true, NodeArgs: allowPrivate, Run: tenantBroken, EvictsNoOne: true},
	"store-flapping": {About: "a node loses Postgres for 25 s in every 30; its accounts must move",
		Defaults: harness.Options{Clientes: 24, Rate: 2, For: 110 * time.Second}, NeedsNetwork: true, Run: storeFlapping},

	"media-full": {About: "another program fills the disk of a node that has a small cache; its accounts must move",
		Defaults: small, NeedsNetwork: true, MediaMB: mediaMB, Run: mediaFull},
	"media-keeps-filling": {About: "another program keeps filling the disk of a node that has a large cache; its accounts must move",
		Defaults: small, NeedsNetwork: true, MediaMB: mediaMB, Run: mediaKeepsFilling},
	"media-read-only": {About: "a node's disk becomes read-only; its accounts must move",
		Defaults: small, NeedsNetwork: true, MediaMB: mediaMB, Run: mediaReadOnly},
	"media-tenant-filled": {About: "a tenant's file fills a node's disk; that must be reported, and no account may move",
		Defaults: small, NeedsNetwork: true, MediaMB: mediaMB, NodeArgs: allowPrivate, Run: mediaTenantFilled},

	"crash-loop": {About: "a node crashes whenever it has accounts; it must take none after the third crash",
		Defaults: small, Run: crashLoop},
	"short-of-memory": {About: "two nodes die, and the third lacks the memory for all accounts; the rest must wait until the nodes return",
		Defaults: harness.Options{Clientes: 240}, NeedsNetwork: true, Run: shortOfMemory},
}
