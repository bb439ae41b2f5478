package account

// Piece is a piece of an account's history, which its phone has announced.
type Piece struct {
	ID           string // of the message that announces it
	Turn         byte   // the lowest is taken first
	Announcement []byte // as protobuf
}
