// Package session runs WhatsApp accounts. Each account has one Session, which drives an unmodified whatsmeow client. Start reading at
// Engine.Start, Session.run and Session.Do.
//
// Package lifecycle is the state machine. It decides which state callers see, what happens when a connection ends, and how long to
// wait before the next one. One goroutine per session (Session.run) executes those decisions, and whatsmeow's goroutines only pass
// events to it. whatsmeow's automatic reconnects are disabled. The session opens each connection under the context of its
// ownership, so that no frame is sent after the ownership has ended.
//
// Session itself only connects and dispatches: commands.go has one row for each command, and events.go routes whatsmeow's events.
// The packages under internal do the work. Each owns its state, and declares the store methods that it needs (see Store):
//
//	conn       the current client, admission, queries, and all use of whatsmeow's internals
//	resolve    recipients, group members and disappearing-message timers
//	chatlimit  WhatsApp's limits on new chats
//	newchat    whether a message may start a chat
//	optout     the people who must get no messages
//	media      uploads and downloads
//	send       the pipeline that every message passes through, and messages to chats
//	keyed      idempotency keys of messages and other requests
//	stories    posting and deleting statuses
//	contacts   profiles, blocks and presence
//	activity   going online once a day, and the warning about a silent phone
//	appsync    app state: the address book, and the collections behind chat settings and labels
//	groups     group commands
//	channels   channels, their posts and reactions
//	receive    incoming messages, receipts and calls
//	history    history sync
//	profile    the account's own profile, privacy settings and chat timers
//
// DESIGN.md has the invariants of these parts, and their reasons.
//
// In addition to the invariants of package lifecycle:
//   - An incoming message is stored before it is acknowledged. If it can't be stored, it stays unacknowledged, and WhatsApp
//     redelivers it. A store failure ends the connection before whatsmeow sends anything (Session.newConnContext), and the session
//     doesn't log in again until the store accepts writes.
//   - A send is stored with its message ID before its frame is written, and no ID is used for two different bodies.
//   - A send that reached none of the recipient's devices is an error, whatever whatsmeow returns.
//   - StreamReplaced means that another socket is using these credentials (invariant C). If the ownership has ended, the session
//     stops. Otherwise, another client is using the account.
package session
