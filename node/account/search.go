package account

// SearchBlockSize is how many sequence numbers of a log the search index treats as one block. Stored rows depend on it.
const SearchBlockSize = 512

// SearchVersion identifies the terms that are indexed. Blocks with a lower version are indexed again in the background.
const SearchVersion = 1

// SearchBlock describes a block of a log that has messages, or changes to messages.
type SearchBlock struct {
	Number  int64 // the sequence numbers divided by SearchBlockSize
	Indexed bool
	Version int64 // the SearchVersion of the node that indexed the block, or 0
	// Oldest and Newest are the range of the positions of the block's candidates. They are set only if the block is indexed.
	Oldest, Newest int64
}

// SearchCandidate is a message that an event has given its text.
type SearchCandidate struct {
	Place
	Event int64  // the sequence number of the message itself, or of an edit
	Chat  string // the chat's key in the index of messages
}
