// Package history imports the history that a phone sends to a newly linked device: contacts, chats and messages. It also asks the
// phone for older messages, and for copies of unreadable ones.
//
// The history comes in chunks of any size, so the package never holds a whole chunk, or a whole chat, in memory. Start
// with Importer, which stores the announcement of each chunk and imports it in the background. download.go fetches a
// chunk to the disk. fields.go, chunk.go and message.go parse it as a stream, and store.go stores the content in
// batches. latest.go limits a chunk's messages, and progress.go reports how far the import has got. gap.go recovers what the
// account missed while it was unlinked, and hosts.go replaces and deletes the files of chunks.
//
// Requester sends the requests. older.go asks for a page of a chat, record.go stores that request, and answer.go imports the chunk that
// answers it. recover.go asks for a copy, which package receive stores.
package history
