// Package cluster groups the packages that decide which node runs which account. It has no code of its own, only the simulation
// and the transcripts that test those packages together.
//
// # Where ownership is decided
//
// An account must never run on two nodes at the same time. Three parties share that job:
//
//   - The ring proposes. Every node computes the same preferred node for an account (packages ring and placement). That is only a
//     hint: it chooses who tries first.
//   - etcd decides. The node that creates the key owners/<cliente> under its lease owns the account (etcd.Client.CreateOwner). A
//     node stops its sessions before its lease can expire.
//   - The store enforces. The new owner raises the account's fence to its token before it reads any credentials, and every write
//     checks the fence (node/store). A former owner that was paused can't change anything.
//
// Package node/ownership holds these rules as code without I/O, and node/DESIGN.md numbers and explains them.
//
// # Packages
//
//   - etcd is the client for leases and keys, and keeps a view of all keys in memory. In a node without --etcd, etcd/local
//     replaces the server.
//   - claims manages the accounts of this node. Its Keeper drives one ownership.Machine per account, and is the only code that
//     creates and deletes ownership keys.
//   - liveness keeps the node's one lease and publishes the node's state. During an etcd outage it keeps sessions running on
//     heartbeats to the store.
//   - health decides whether a half-working node hands its accounts over, takes no more, or only reports its fault.
//   - takeover detects that a peer has exited, and makes a new owner wait until the former one can't be running.
//   - placement finds an account's owner for the router, or the node that should try to become it.
//   - reconcile runs the background loops: start accounts without an owner, rebalance, and delete old data.
//   - retention decides how long data is kept while the nodes' flags differ.
//   - activity lists the recent joins, losses and drains for operators, and times failovers.
//
// Data flows in a loop:
//
//	etcd's view, gossip -> placement -> router, reconcile -> claims -> etcd, store, session
//
// What claims writes to etcd comes back to all nodes through the view. Package cmd/session-manager/internal/app wires it up.
//
// # Where to start
//
// Read the package comment of node/ownership, and then follow a request from placement.Directory.Locate to claims.Keeper.Session.
// The transcripts in testdata show second by second how a cluster of three nodes handles crashes, partitions and outages, and
// simulation_test.go injects such faults at random.
package cluster
