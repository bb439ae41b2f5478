// Package appsync reads and writes an account's app state: the chat settings, labels, stars, contacts and name that its phone shares with
// its linked devices.
//
// App state consists of five collections. Each is a log of encrypted patches on WhatsApp's server. A patch carries a MAC of the hash of
// the whole collection, which the writer computes from its own copy. The server checks only the version, so it accepts a patch with a
// wrong hash, and the phone may then unlink every device. The rule of this package is therefore that a patch is built only from a
// complete copy that a fetch has just verified.
//
// # Two copies
//
// whatsmeow keeps a copy of each collection's version and MACs, and fetches changes when WhatsApp announces them. That copy supplies the
// address book and the account's name to all accounts; builtin.go keeps it current. It is not a safe basis for writes or events:
//
//   - It has no values. Its events come after the version is stored, so a crash loses them. Full fetches and removals have none.
//   - A full fetch deletes it first, so a failure leaves version 0. A recovery replaces it without taking whatsmeow's lock.
//   - whatsmeow takes an error for a collection as an empty response, and retries a conflict even if more patches are waiting.
//   - Release 03a8744c may have stored a version without its MACs.
//
// So an account that follows a collection has a second copy, which only the Syncer changes, one operation at a time. The Syncer sends its
// own queries, and leaves encryption and verification to whatsmeow's appstate.Processor. The price is a second fetch for each announced
// change.
//
// A copy begins with a full fetch. Every fetch collects its pages in a draft, and stores version, MACs and values in one transaction
// (draft.go). A failed fetch changes nothing. So the next owner continues from the stored copy,
// and needs no full fetch before it writes. That matters if the server's snapshot is broken and the copy came from the phone. A draft of
// thousands of records takes several transactions. Until the last one, the copy counts as never fetched.
//
// # Events
//
// The events of a draft are stored before the draft, so the stored version is always one that has been reported. After a crash in between,
// the next owner applies the same patches to the same values and produces the same events, which the event log stores only once. The first
// fetch of a collection reports nothing. A later full fetch reports the differences.
//
// # Following
//
// An account follows a collection from its first Read or Write, or from the time that a webhook names one of its events, until the device
// is unlinked (follow.go). Other accounts make no queries for this package's tables, and have no goroutines or timers for them.
// Peek reads a collection once without following it, for the changes that a full fetch of whatsmeow's copy hides.
//
// # Failures
//
// If a patch doesn't match the copy, the Syncer fetches the whole collection. If that doesn't verify either, it asks the phone for its
// plaintext copy, at most once in 48 hours (recovery.go). Some phones never answer. So if only the hash differs and the records are
// authentic, the copy is stored as unverified, which serves reads and events but no writes (decode.go). It is verified again by the
// phone's copy, or by a later patch that has the same hash.
//
// A collection that is too large to download fails with account.ErrAppStateTooLarge. whatsmeow's copy of a large one is stored in batches,
// and has a wrong hash until the last, so that any release fetches it again after a crash.
//
// If a key is missing, whatsmeow asks the phone for it, and requests wait a few seconds (keys.go). Reads and writes then fail with
// account.ErrAppStateNotReady until the phone answers. The Syncer never sends the fatal exception notification, which unlinks all devices.
package appsync
