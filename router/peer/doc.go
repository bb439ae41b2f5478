// Package peer is the transport between nodes. [Client.Do] sends a request to another node and waits for the response,
// and [Server] passes incoming requests to a handler. The package never retries; its errors tell the caller whether a
// retry is safe.
//
// Every connection starts with TCP, optional TLS and a handshake that proves knowledge of the cluster secret (dial.go,
// handshake.go). It then serves one of three purposes:
//
//   - A stream multiplexes small requests, responses and delivery reports as frames (stream.go, frame.go, report.go).
//   - An exchange is one HTTP request with bodies of any length (exchange.go).
//   - A keep-alive connection carries nothing, and closes when the process exits (alive.go).
//
// DESIGN.md lists the invariants and explains the decisions.
package peer
