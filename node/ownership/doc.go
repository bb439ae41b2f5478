// Package ownership holds the rules that give each account a single owner.
//
// A WhatsApp account is a long-lived socket plus encryption keys that change with every message, so a second owner would corrupt
// it. No lease can rule out two sockets while a process is paused. The guarantees are therefore:
//
//	A  An account never has two running owners.
//	B  A stale owner never changes stored state, whatever its clock says.
//	C  If sockets overlap after a pause, WhatsApp closes the older one, and that node stops the session.
//
// # Why A holds
//
// A node owns an account while the key owners/<cliente> exists under its etcd lease, and the node gives up its Lease before etcd
// can expire it:
//
//	deadline = sent + TTL - Margin, with Stop < Exit < Margin
//
// The capitalized durations are fields of Timing, and sent is when the last successful renewal was sent. etcd counts the TTL from a
// later moment, so it keeps the key until at least sent + TTL. At the deadline every Hold ends. Sessions must finish by deadline +
// Stop, and if one still runs at deadline + Exit, the process exits. Because Exit < Margin, nothing of the former owner runs by the
// time another node can create the key. A process that was paused wakes up after its deadline, and Hold.Check stops it before it
// sends anything. Its writes in flight fail at the fence.
//
// A node can't distinguish an outage of etcd from its own isolation, but the store can. A Lease therefore has a second deadline,
// which heartbeats to the store extend, and expires when both have passed (rule 5):
//
//	deadline = send time of the last successful poll + Vouch, with TakeoverDelay >= Vouch + Stop
//
// A node without etcd writes its heartbeat and then checks its fences. A new owner raises the fence and then looks for a
// heartbeat. At least one of them sees the other, so A also holds without etcd.
//
// # Why B and C hold
//
// A new owner raises the account's fence in the store to its own Token before it reads any credentials. That token is higher than
// all earlier ones because create revisions only grow. A write commits only if the fence equals the writer's token. Package session
// provides C by stopping on StreamReplaced.
//
// # Where to start
//
//   - Machine takes one account from free to running and back (rules 3, 6).
//   - Lease and Hold are what a running session checks (rules 2, 4, 12).
//   - Timing holds all durations and checks the inequalities between them.
//   - BootstrapState.Next checks that etcd and the store belong together (rule 1).
//   - Queue decides which account starts next, and Flaps whether a node should pause (rule 8).
//
// The package does no I/O and reads no clock: times come in as arguments, and requests go out as Effects. The packages under
// node/cluster do the I/O, and node/DESIGN.md explains the numbered rules.
package ownership
