// Package send sends an account's messages, read marks and typing indicators.
//
// Start with Sender.Run in pipeline.go. Every message passes through it, whether it goes to a chat, a channel or the account's status.
// The pipeline recognizes retries (replay.go), applies the rules of package sendrules (rules.go), and waits for a turn (queue.go,
// pace.go and overload.go). A Carrier supplies what differs: how the message is built and transmitted.
//
// The carrier for chats is in chat.go. builder.go builds its content, including quotations, mentions, edits and files, and album.go the
// items of an album. retry.go runs attempts until the outcome is known, and attempt.go hands one to whatsmeow. Packages channels and
// stories have the other carriers.
//
// # Retries
//
// Within a session, a send is retried only by the loop of delivery.run in retry.go. It sends the message again if the
// connection broke, or once if a group's member list was stale or WhatsApp rejected its buttons. Every attempt has the same
// message ID, so phones show the message once.
//
// The router (router/route.go) or the caller may also repeat a request, possibly at another node, and that must not
// produce a second message. If the request has an idempotency key, the send that is stored under the key decides whether
// its result is replayed or it is sent again (replay.go). Without a key, package keyed recognizes the repetition by its
// body.
//
// A recipient that can't decrypt a message asks for it again with a retry receipt. whatsmeow handles those, not this
// package.
package send
