// Package listener limits the connections of a port, so that callers can't exhaust the file descriptors that a node
// needs for etcd, its store, WhatsApp and other nodes, and so that one address can't lock out all others. Start with
// [New].
//
// A new connection is served immediately, except in these cases:
//
//   - If its source address is at its limit, it waits for a connection from that address to close, and gets 503 after
//     MaxWait.
//   - If the port is at its limit, accepting pauses for all connections.
//   - If the process is out of file descriptors, the listener logs a warning and retries.
//
// While a connection waits, others that have been silent for Quiet are evicted, starting with those that never sent
// anything, and always from the source with the most connections. A hijacked connection, such as one from another node,
// is never evicted.
package listener
