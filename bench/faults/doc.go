// Package faults measures what clients notice when parts of a cluster fail. Each scenario starts a cluster of the real
// programs, puts load on it, injects a fault, and compares its figures with the product's thresholds.
//
// This package selects and runs the scenarios. Package harness sets up and checks each cluster; start reading there.
// The scenarios themselves are under internal, in one package per subject: nodes, outages, overload, messages,
// outbox, accounts and nemesis.
//
// The evidence comes from the clients, the emulator, a webhook receiver and an audit inside Postgres. The nodes get
// only the requests that a client would make.
//
// Examples:
//
//	bench faults --list
//	bench faults --scenario kill,rolling --out results.json
//	bench faults --scenario all --clientes 30 --for 30s --rounds 3 --pause-max 12s   # minutes, not an hour
//
// Postgres must be installed. Network partitions need root and Debian's iproute2, nftables and util-linux. Their
// namespaces disappear with the process that created them (see harness/network.go).
//
// A violated invariant fails the run: a lost or duplicated message, a stale row or a forked ratchet. A missed threshold
// is only reported.
package faults
