package device

import "context"

// whatsmeow doesn't wait for its handlers when a connection ends. So a handler of the old connection may still be
// advancing a ratchet while the next connection sends, or receives the same message again. Three rules make that safe:
//
//   - A step that has started is finished, even if its connection ends (RunUninterrupted). A canceled write returns
//     immediately but may commit later, and would then overwrite newer steps.
//   - The buffer of decrypted messages is read only after the step in progress (GetBufferedEvent). Otherwise whatsmeow
//     would find neither the plaintext nor the key of a redelivered message, and acknowledge it unread.
//   - A handler whose connection has ended doesn't mark its message as handled (ClearBufferedEventPlaintext). whatsmeow
//     ignores failures to store the keys in a message, so the message must be handled again.

// awaitStep waits until any ratchet step in progress has been stored or has failed.
func (s *sessionStore) awaitStep(ctx context.Context) error {
	return s.withLock(ctx, func(context.Context) error { return nil })
}
