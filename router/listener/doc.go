// Package listener limits the connections of a port. Callers can't exhaust the file descriptors that a node needs for etcd, its
// store, WhatsApp and other nodes, and no single address can take the connections of all others.
//
//	a new connection when              | what happens
//	-----------------------------------|------------------------------------------------------------
//	the port has room                  | it is served
//	its source address is at its limit | it waits for another one of that address to end; after Patience: 503
//	the port is at its limit           | accept waits, and with it all later connections
//	the process has no descriptor left | accept waits, retries, and logs a warning
//
// While a connection waits, others that have been silent for Quiet are closed to make room: first those that have never sent
// anything, and always those of the source with the most connections. A connection that was taken over, such as one from another
// node, is never closed.
package listener
