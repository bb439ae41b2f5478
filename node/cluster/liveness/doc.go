// Package liveness keeps this node a member of the cluster. The node has a single lease, and the keys of all its
// accounts are attached to it.
//
//   - Leaser obtains the lease, renews it, and stops everything on it before another node may take over (rules 2, 6).
//   - heartbeat.go keeps sessions running on heartbeats to the store while etcd doesn't vouch for the node (rule 5).
//   - verdict.go feeds this node's checks to package health, which decides whether it should leave or take no more accounts (rule 8).
//     peers.go runs the check of the other nodes' ports.
//   - member.go publishes this node's state to the others (rule 8).
//   - peertls.go detects nodes whose TLS settings keep them from reaching the majority.
//   - Binding checks that etcd and the store belong together (rules 1, 13).
//
// The package doesn't decide where accounts run. Start reading at Leaser.Run. The rules are in node/DESIGN.md.
package liveness
