// Package chats reads an account's chats and their messages from its event log. Start at Reader.Chats and
// Reader.Messages.
//
// The log has no index by chat, so that storing an event stays cheap. Instead, each request scans a bounded range of
// sequence numbers backward, and returns a cursor for the next request. The cursor also carries the sequence numbers of
// events that later pages need: chats that were already listed, and changes whose message hasn't been reached yet.
package chats
