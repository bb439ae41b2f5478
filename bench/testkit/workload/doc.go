// Package workload sends messages through a cluster in both directions, and checks what became of them. The fault scenarios, the smoke
// test, the demo and the soak benchmark share it, so that "lost" and "duplicated" mean the same everywhere.
//
// It has three parts:
//
//   - A [Load] generates traffic and records every [Message]. Outgoing messages are retried under an idempotency key, as a careful
//     client would do. Incoming messages are written by the emulator's phones.
//   - [Compare] finds lost, duplicated and reordered messages in a list of arrivals. [CheckPhones] applies it to the phones' inboxes.
//   - A [Watcher] follows the emulator's event log, which shows whether the accounts acknowledged their incoming messages.
//
// A typical test looks like this:
//
//	watcher := workload.Watch(c.Emulator)
//	defer watcher.Close()
//	load := workload.New(workload.Config{Accounts: accounts, Client: balancer, Phones: c.Emulator, ...})
//	load.Start(ctx)
//	// Kill, restart or upgrade nodes.
//	load.Stop()
//	findings, err := workload.CheckPhones(ctx, c.Emulator, recipients, load.Outgoing(), time.Minute)
//	missing := watcher.AwaitReceipts(ctx, load.Incoming(), time.Minute)
//
// The checks rely on the emulator alone, never on what the nodes report about themselves.
package workload
