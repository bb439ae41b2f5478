package referee

import "time"

// Event kinds.
const (
	KindPhone         = "phone"          // a phone was added
	KindPaired        = "paired"         // a device was linked
	KindPairFailed    = "pair_failed"    // pairing failed after the scan
	KindRefresh       = "refresh"        // an unpaired client was asked for a new secret
	KindUnlinked      = "unlinked"       // a device was removed
	KindLogin         = "login"          // a device logged in
	KindLogout        = "logout"         // a device disconnected
	KindRefused       = "refused"        // a connection or login was rejected with Code
	KindOverlap       = "overlap"        // a device logged in while its previous socket was open
	KindConflict      = "conflict"       // the previous socket was evicted
	KindStale         = "stale"          // an evicted socket sent a stanza
	KindMessage       = "message"        // a message was accepted; Detail is its declared type, such as "media image", or empty for text
	KindDuplicate     = "duplicate"      // a message reused the ID of an accepted one
	KindMessageFailed = "message_failed" // a message was rejected with Code
	KindEmpty         = "empty_participants"
	KindMissed        = "missed_devices" // a message omitted some of the recipient's devices
	KindInbox         = "inbox"          // a phone decrypted a message
	KindCopy          = "copy"           // a phone received a message again
	KindHidden        = "hidden"         // a phone acknowledged a message without displaying it; Detail is the reason
	KindUndecryptable = "undecryptable"  // a phone couldn't decrypt a message
	KindFork          = "ratchet_fork"   // a device used outdated ratchet state
	KindGap           = "ratchet_gap"    // counters were skipped, which is harmless
	KindReceipt       = "receipt"        // a device sent a receipt
	KindRetry         = "retry"          // a device requested a resend
	KindNack          = "nack"           // a device couldn't process a stanza
	KindLostAck       = "lost_ack"       // the lose_ack fault withheld an ack
	KindNoTimer       = "no_timer"       // a message in a disappearing chat has no expiration
	KindUnheard       = "unheard"        // a stanza got no response, as under the deaf and iq faults
	KindKeys          = "keys"           // a device uploaded keys
	KindFault         = "fault"          // a fault was set, was cleared or expired
	KindUnknown       = "unknown"        // the emulator doesn't implement a stanza or query
	KindClientError   = "client_error"   // a client violated the protocol
	KindGroup         = "group"          // a group was created or changed; Detail is the change
	KindGroupsAsked   = "groups_asked"   // a device requested several groups; Detail is "participating" or "query"
	KindPresence      = "presence"       // a device sent presence; Detail is its type
	KindTyping        = "typing"         // a device sent a chat state; Detail is the state
	KindCall          = "call"           // a call was offered or acted on; Detail is the action
	KindReinstalled   = "reinstalled"    // a phone was reinstalled
	KindStanza        = "stanza"         // a raw stanza was injected
	KindStreamError   = "stream_error"   // the stream_error fault sent an error
	KindDupAck        = "dup_ack"        // the dup_ack fault repeated an ack
	KindMedia         = "media"          // a media request ended; Peer is the host, Detail the request, Code the status
	KindLookup        = "lookup"         // a device looked up numbers; Code is 429 if it was throttled
)

// Event is an entry in the referee's log. It never contains a message body or a key.
type Event struct {
	N      int64     `json:"n"` // sequence number, starting at 1, without gaps
	At     time.Time `json:"at"`
	Kind   string    `json:"kind"`
	Number string    `json:"number,omitempty"` // the account's phone number
	Device string    `json:"device,omitempty"` // the device that acted
	Login  int       `json:"login,omitempty"`  // the device's login number, starting at 1
	Peer   string    `json:"peer,omitempty"`   // the other party
	ID     string    `json:"id,omitempty"`     // stanza ID
	IDs    []string  `json:"ids,omitempty"`    // all messages that a read receipt covers
	Code   int       `json:"code,omitempty"`
	Size   int64     `json:"size,omitempty"` // bytes transferred by a media request
	Detail string    `json:"detail,omitempty"`
}
