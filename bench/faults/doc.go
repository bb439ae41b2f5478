// Package faults measures what clients notice when parts of a cluster fail. Each scenario starts a cluster of the real programs, puts
// load on it, injects a fault, and compares its figures with the product's thresholds.
//
// This package selects and runs the scenarios. Package harness sets up and checks each cluster; start reading there. The scenarios
// themselves are under internal, in one package per subject: nodes, outages, overload, messages and accounts.
//
// The evidence comes from the clients, the emulator, a webhook receiver and an audit inside Postgres. The nodes get only the requests
// that a client would make.
//
// Run it:
//
//	bench faults --list
//	bench faults --scenario kill,rolling --out results.json
//	bench faults --scenario all --clientes 30 --for 30s --rounds 3 --pause-max 12s    # minutes, not an hour
//
// Postgres must be installed. The scenarios that cut need root and Debian's iproute2, nftables and
// util-linux; what they make is gone with the process that made it (harness/network.go).
//
// Lost, doubled or stale rows and forked ratchets break a promise: they fail a run. A bar that
// was missed is a figure, and is reported as one.
package faults
