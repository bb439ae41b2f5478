package payload

import "session-manager/node/account"

// OutboxFailed returns the payload of outbox.failed.
func OutboxFailed(item *account.OutboxItem) []byte {
	type failure struct {
		Code    string `json:"code"`
		Message string `json:"message"`
	}
	return encode(&struct {
		ID        string              `json:"id"`
		State     account.OutboxState `json:"state"`
		To        string              `json:"to"`
		Chat      string              `json:"chat"`
		Tag       *string             `json:"tag"`
		SendAt    string              `json:"send_at"`
		ExpiresAt string              `json:"expires_at"`
		MessageID *string             `json:"message_id"`
		Error     failure             `json:"error"`
		SentBy    string              `json:"sent_by,omitempty"`
	}{
		item.ID, item.State, item.To, item.Chat, textOrNil(item.Tag), Time(item.SendAt), Time(item.ExpiresAt), textOrNil(item.MessageID),
		failure(item.Error), item.SentBy,
	})
}
