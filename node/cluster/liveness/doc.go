// Package liveness keeps this node a member of the cluster. The node has a single lease, and the keys of all its accounts are
// attached to it.
//
//   - Leaser obtains the lease, renews it, and ends everything on it before another node may take over (rules 2, 6).
//   - ride.go makes the store vouch for running sessions while etcd doesn't (rule 5).
//   - reach.go decides whether this node alone lacks the store or WhatsApp, so that others should run its accounts (rule 8).
//   - member.go publishes this node's state to the others (rule 8).
//   - Binding checks that etcd and the store belong together (rules 1, 13).
//
// The package knows the accounts only as claims, and doesn't decide where they run. The rules are in DESIGN.md of package node.
// Start reading at Leaser.Run.
package liveness
