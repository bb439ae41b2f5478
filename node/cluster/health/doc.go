// Package health decides what a half-working node does about its faults (rule 8). It has no I/O and no clock.
//
// A node can hold its lease and still be of no use: it can't reach WhatsApp, its peers can't reach it, or it is about to run out of memory.
// checks.go has one table of such faults, each with one effect. The node records the results of its checks in a [State], and about once a
// second, [State.Decide] combines them with what the other nodes have published. Package liveness applies and publishes the [Verdict].
//
// A false eviction is worse than a slow one, because every move is a login that WhatsApp sees. So:
//
//   - A failure counts only once it has lasted (evidence.go).
//   - A node leaves only if it is worse off than most others. A general outage moves nothing (leave.go).
//   - Of two nodes that can't reach each other, only one yields (peers.go).
//   - Only a node's own probes make it leave. Failed work starts a probe, or is reported. Otherwise one tenant could take out node after
//     node.
//
// The transcripts in node/cluster/testdata show the faults second by second.
package health
