package account

// HistoryChunk is a chunk of an account's history that its phone has announced.
type HistoryChunk struct {
	ID           string // ID of the announcing message
	Priority     byte   // chunks with lower values are processed first
	Announcement []byte // protobuf
}
