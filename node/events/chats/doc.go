// Package chats reads an account's chats and their messages. Start at Reader.Chats, Reader.Messages and Reader.Message.
//
// The store's index says which events make up a page, so the cost of a request doesn't depend on the length of the log. This package adds
// what the index doesn't know. It merges a person's two addresses, the phone number and the LID, into one chat. Package message
// applies the edits, deletions and reactions.
package chats
