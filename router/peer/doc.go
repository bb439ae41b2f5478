// Package peer is everything between nodes. Its user says "ask the node at this address, answer within that time"
// (Client.Ask), and gives a handler for what other nodes ask (Server). What may be tried again is the user's to say.
//
//	dial.go        opens connections: TCP, then TLS, then the nodes' introduction to one another (introduce.go)
//	frame.go       calls and answers as frames; many share one connection, a stream (stream.go)
//	client.go      Ask: by the stream, or by an HTTP request of its own where a frame is too small
//	exchange.go    requests and answers of any length, as they come
//	report.go      reports, which need no answer
//	alive.go       connections that last for as long as a process lives
//	server.go      the other end of all of them
//
// DESIGN.md says why it is so.
package peer
