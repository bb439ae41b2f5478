package account

// Origin says who or what has sent one of the account's messages. The values are stored in events, and shown in the API.
type Origin string

// The origins of a message.
const (
	OriginPhone     Origin = "phone"     // the account's phone, or another linked device
	OriginPerson    Origin = "person"    // a person, through the API
	OriginAPI       Origin = "api"       // a program that waits for the result
	OriginOutbox    Origin = "outbox"    // an item of the outbox
	OriginAutomatic Origin = "automatic" // the node itself or Chatwoot, such as the reply to a rejected call
)

// IsUnattended reports whether messages of this origin are sent regardless of what the recipient has written.
func (o Origin) IsUnattended() bool { return o == OriginOutbox || o == OriginAutomatic }
