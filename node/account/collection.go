package account

import "time"

// Collection is the stored state of an app state collection that an account follows. See package appsync.
type Collection struct {
	Synced            bool // the stored MACs and values are complete, and belong to Version and Hash
	Unverified        bool // the values are authentic, but their writer had another Hash, so no patch may be built on it
	Version           uint64
	Hash              [128]byte
	RecoveryRequested time.Time // when the phone was last asked for its copy; zero if never
}

// CollectionValue is a value of a collection.
type CollectionValue struct {
	Path     []byte // identifies the value; an encoding of its index
	IndexMAC []byte // of the record that set the value
	Data     []byte // protobuf; nil in a CollectionUpdate that deletes the value

	// Chat and Sender are the JIDs in the index, if it has any. Erasing a person deletes the values that name them. They are not read back.
	Chat, Sender string
}

// CollectionUpdate takes a collection to a new version.
type CollectionUpdate struct {
	Version    uint64
	Hash       [128]byte
	Unverified bool
	Replace    bool              // all stored MACs and values are deleted first
	MACs       map[string][]byte // value MACs by index MAC; nil deletes one
	Values     []CollectionValue // at most one for each path
}
