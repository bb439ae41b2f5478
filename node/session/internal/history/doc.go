// Package history reads the history that a phone sends to a new device: contacts, chats and messages. It comes in pieces of
// any size, so the package never holds a whole piece, or a whole chat, in memory.
//
//	file.go     downloads, checks and decrypts a piece
//	fields.go   reads protobuf fields from a stream
//	piece.go    passes the content of a piece to a Taker
//	message.go  reads messages and their secrets
package history
