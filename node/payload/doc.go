// Package payload encodes WhatsApp's messages and notifications as the JSON payloads of events, whose fields callers
// rely on. Start at NewMessage and Message.Describe.
//
//	message.go   the fields that all message events share, and addresses of people
//	sent.go      messages that callers send
//	kinds.go     the table that classifies every field of a WhatsApp message
//	classify.go  removes wrappers and finds the content, for events and stored files alike
//	content.go   the content of a message; business.go, reply.go, commerce.go and social.go read the less common types
//	context.go   mentions, quotes, forwarding and ads
//	change.go    changes to a message: edits, revokes, reactions, pins; vote.go has votes
//	group.go     changes to groups
//	call.go      calls
//	notice.go    presence, and the session's own events
//
// Most fields are present even if they are null or empty. People and chats are identified by the JID of the phone
// number if it is known, and otherwise by the LID, so that a caller can send to any address in an event. The package
// does no I/O except through People.
package payload
