// Package account defines the types and errors that describe a WhatsApp account. All layers of a node share them, so
// nothing is converted between an HTTP request and the store.
//
//   - router/api builds responses from a Snapshot, and passes each Command to a Session.
//   - node/session drives the State, and stores each Send and each Incoming event.
//   - node/store persists them, and reports failures with this package's errors.
//   - node/cluster/claims and node/cluster/reconcile use the State and the errors to decide what runs on a node.
//
// Start with Session in state.go, then read command.go and eventtypes.go. The package does no I/O.
//
// Several types are stored, hashed or sent to other nodes as JSON. Their tags must not change; testdata/wire.txt pins
// the encodings.
package account
