// Package app builds and runs one node. It connects the cluster, store, session, event and router packages, and owns
// the process's resources: the data directory, secrets, ports, file descriptors and health state. Start reading at
// [Run].
//
// # Startup
//
// Run first claims what is local to the node. It locks the data directory, records a new incarnation there, and opens
// the ports. If an exiting predecessor still holds one of these, Run retries for a limited time.
//
// The router starts next, before its dependencies, so that /readyz can report what the node is waiting for. The router
// reaches the rest of the node through backend, which reports that the node is starting until the components exist.
//
// Then app.assemble builds the components in dependency order:
//
//   - connect opens the store, handles crash reports, opens etcd, establishes the cluster secret, verifies that etcd
//     and the store belong together, and starts watching etcd. It retries each step indefinitely, except after a
//     [ConfigError].
//   - join starts gossip and creates the session engine.
//   - buildWebhooks, buildOwnership and buildPlacement wire up the rest without I/O.
//
// Finally the background loops start. The node announces that it is ready once it holds a lease and is on the ring.
//
// # Shutdown
//
// When the context is canceled or a listener fails, the node stops in this order:
//
//   - /readyz starts to fail, and the node stops acquiring accounts.
//   - Sessions are handed over at a limited rate, while the router keeps forwarding requests.
//   - The loops stop. The lease is released only after the last session has ended.
//   - The router finishes its requests and closes the ports. The peer port must outlive the sessions, because other
//     nodes treat its closing as evidence that they have ended.
//   - The crash watcher exits, and the session engine, gossip, etcd and the store are closed.
//
// If shutdown takes much longer than the drain timeout, the process exits with [ExitStuck].
package app
