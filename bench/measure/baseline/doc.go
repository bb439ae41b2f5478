// Package baseline is the plain whatsmeow program that the benchmarks compare the product with. It runs many clients in
// one process on whatsmeow's own store, with no fence, idempotency keys or outbox, and no HTTP between the sender and
// the account. Where whatsmeow offers a choice that affects speed (store connections, concurrent logins, logging,
// compression), it uses the fastest option found.
//
// It runs as a separate process, "bench floor", and accepts commands on a loopback port, so that its cost can be
// measured apart from the harness's. [Pool] is the server side, and [Process] starts and controls it.
package baseline
