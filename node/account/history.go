package account

// HistoryChunk is a chunk of an account's history that its phone has announced.
type Piece struct {
	ID           string // ID of the announcing message
	Turn         byte   // chunks with lower values are processed first
	Announcement []byte // protobuf
}
