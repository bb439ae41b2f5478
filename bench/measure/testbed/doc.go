// Package testbed runs the product and its rival side by side, and measures both in the same way. The scenarios of packages sessions,
// costs, outbox and large are built on it.
//
// [Start] returns a [Testbed]: a cluster of the real programs, and the rival, which is bare whatsmeow in one process ("bench floor") with
// a store of the same kind and durability. Both talk to one emulator, whose cost isn't counted. [Testbed.NewConversations] connects
// accounts on both sides for the standard workload (chats.go), and the methods of [Accounts] make them send, receive and take turns. Each
// round adds a value to a side's [Samples]. The sides [Alternate], so that a temporary slowdown of the machine affects both.
//
// The figures come from these sources:
//
//   - Latency is the client's. For the product, it runs from the HTTP request on loopback to the response; for the rival, from the
//     call of SendMessage to its return.
//   - CPU and memory are the kernel's figures for each process, with Postgres counted separately.
//   - Messages are counted by the emulator. A run is invalid if its referee saw a duplicate, an undecryptable message or a send
//     without a recipient.
//   - Statements are counted in Postgres's own log.
//
// Accounts are seeded instead of paired: the emulator links devices without a QR code, and [Seed] writes their credentials to the store
// as whatsmeow would.
package testbed
