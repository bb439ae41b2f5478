// Package certificate loads the TLS certificates of a node's ports from PEM files and reloads them when the files
// change, so that a renewal needs no restart and drops no connection. Start at Open.
//
// Without a CA (Files.CA), a certificate is server-only: callers of the public port verify it and present none. With a
// CA it is used for mutual TLS on the peer port: both sides present a certificate and verify that the CA issued the
// other's. Host names aren't checked, because nodes come and go at addresses that are unknown when the certificates are
// issued. The CA must therefore be private to the cluster: anyone with a certificate from it can act as a node.
//
// A reload affects only new connections. Established ones are not verified again.
package certificate
