// Package send sends an account's messages, read marks and typing indicators.
//
// Start with Sender.Send. A message passes through these steps:
//   - sender.go admits it and resolves its recipient;
//   - storage.go rejects it if the account is at its storage limit;
//   - rules.go applies the opt-out list and the limits on new chats, before the lookup and again before the first attempt;
//   - builder.go builds its content, including quotations, mentions, edits and files, and album.go the items of an album;
//   - queue.go makes it wait for the send lock and for the account's pace;
//   - retry.go runs attempts until the outcome is known;
//   - attempt.go makes one attempt: it stores the send and hands the message to whatsmeow.
//
// Posts in channels are sent by package channels, which shares only the queue and the metrics (channel.go).
//
// # Retries
//
// Within a session, a send is retried only by the loop of delivery.run in retry.go. It sends the message again if the
// connection broke, or once if a group's member list was stale or WhatsApp rejected its buttons. Every attempt has the same
// message ID (messageid.go), so phones show the message once.
//
// The router (router/route.go) or the caller may also repeat a request, possibly at another node, and that must not
// produce a second message. If the request has an idempotency key, the send that is stored under the key decides whether
// its result is replayed or it is sent again (replay.go). Without a key, unconfirmed.go recognizes the repetition by its
// body.
//
// A recipient that can't decrypt a message asks for it again with a retry receipt. whatsmeow handles those, not this
// package.
package send
