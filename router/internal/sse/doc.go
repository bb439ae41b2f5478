// Package sse streams the events of accounts as server-sent events (HTML's EventSource, `curl -N`).
//
//	Follow (one account, at its owner)  ─┐
//	Tail   (all accounts, at any node)  ─┼─► a Source writes events ─► Receivers: one connection each
//	the owner's response, passed on     ─┘
//
// A stream ends when the ownership, the API key or the node ends, or when the client disconnects. Unless a machine crashes, it ends
// between two events. The client reconnects to any node with the last ID that it received, and continues from there.
//
// An idle stream costs a connection, two waiting goroutines and a reader of the Feed. It has no buffers: those are borrowed for
// each write.
package sse
