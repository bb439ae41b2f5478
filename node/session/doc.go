// Package session runs WhatsApp accounts: one Session for each, with an unmodified whatsmeow client.
//
// Package lifecycle is the state machine: it decides the state that callers see, what follows when a connection ends, and
// how long to wait before the next one. One goroutine per session (Session.run) carries that out, and whatsmeow's
// goroutines only pass events to it. whatsmeow's automatic reconnects are off: the session opens each connection itself,
// under the context of its ownership, so that no frame leaves after the ownership has ended.
//
// Session itself only connects and dispatches: commands.go has one row for each command, and events.go passes whatsmeow's events on.
// The work is done by the packages under internal. Each owns its state, and declares the store methods that it needs (see Store):
//
//	conn       the current client, admission, queries, and all use of whatsmeow's internals
//	resolve    recipients, group members and disappearing-message timers
//	chatlimit  WhatsApp's limits on new chats
//	media      uploads and downloads
//	send       building, queuing, pacing and retrying messages
//	contacts   profiles, blocks, presence and the address book
//	groups     group commands
//	receive    incoming messages, receipts and calls
//	history    history sync
//
// DESIGN.md describes the states with their causes, WhatsApp's error codes, and the steps of a send.
//
// Invariants, beside those of lifecycle:
//   - an incoming message is stored before it is acknowledged. If it can't be stored, it stays unacknowledged, and
//     WhatsApp delivers it again: a store failure ends the connection before whatsmeow sends anything (Session.newLink), and no
//     login is tried until the store accepts writes again;
//   - a send is stored with its message ID before its frame leaves, and no ID is used for two bodies;
//   - a send that reached no device of its recipient is an error, whatever whatsmeow returns;
//   - StreamReplaced means that another socket uses these credentials (invariant C). If the ownership has ended, the
//     session stops; else another client uses the account.
package session
