// Package send sends an account's messages, read marks and typing indicators.
//
// Start with Sender.Send. A message passes through these steps:
//   - sender.go admits it and resolves its recipient;
//   - builder.go builds its content, including quotations, mentions, edits and files;
//   - queue.go makes it wait for its turn and for the account's pace;
//   - retry.go stores and transmits it, and retries under the same ID if the connection breaks.
//
// A caller's retry must not produce a second message. replay.go recognizes a retry by its idempotency key, and unconfirmed.go by its body
// if the caller gave no key.
package send
