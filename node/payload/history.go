package payload

// ChatHistory is the payload of chat.history.
type ChatHistory struct {
	ID     string `json:"id"` // of the request
	Chat   string `json:"chat"`
	Person        // null in a group
	Count  int    `json:"count"` // the messages in the phone's answer, including those that were stored already
	More   bool   `json:"more"`  // another request can return older messages
}

// JSON returns the encoded payload.
func (h *ChatHistory) JSON() []byte { return encode(h) }
