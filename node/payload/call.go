package payload

import (
	"encoding/json"
	"time"

	"go.mau.fi/whatsmeow/types"
)

// Call is the payload of call.received.
type Call struct {
	ID    string `json:"id"`
	Chat  string `json:"chat"`
	From  string `json:"from"`
	Group bool   `json:"is_group"`
	Person
	Video   bool   `json:"video"`
	At      string `json:"timestamp"`
	Offline bool   `json:"offline"` // it was offered while the account was offline
}

// CallEnd says how a call ended for the account.
type CallEnd string

// The ends of a call.
const (
	CallMissed   CallEnd = "missed"   // nobody has taken it
	CallAnswered CallEnd = "answered" // on the phone, or on another linked device
	CallRejected CallEnd = "rejected" // there, or by this API
)

// NewCall returns the payload of a call.
func NewCall(call types.BasicCallMeta, video, offline bool, people People) Call {
	chat, group := call.CallCreator, !call.GroupJID.IsEmpty()
	if group {
		chat = call.GroupJID
	}
	name, _ := people.Chat(chat, call.CallCreatorAlt)
	return Call{
		call.CallID, name, people.name(call.CallCreator, call.CallCreatorAlt), group,
		people.person(call.CallCreator, call.CallCreatorAlt), video, Time(call.Timestamp), offline,
	}
}

// ParseCall reads the payload of a stored call.received.
func ParseCall(payload []byte) (c Call, err error) { return c, json.Unmarshal(payload, &c) }

// JSON returns the encoded payload.
func (c *Call) JSON() []byte { return encode(c) }

// Began returns when the call was offered.
func (c *Call) Began() time.Time {
	at, _ := time.Parse(time.RFC3339, c.At) // Time has written it
	return at
}

// Caller returns the JIDs of the caller, the zero JID for one that is unknown.
func (c *Call) Caller() (lid, pn types.JID) {
	if c.LID != nil {
		lid, _ = types.ParseJID(*c.LID)
	}
	if c.Phone != nil {
		pn = types.NewJID(*c.Phone, types.DefaultUserServer)
	}
	return lid, pn
}

// Ended returns the payload of call.ended.
func (c *Call) Ended(how CallEnd, at time.Time) []byte {
	return encode(&struct {
		ID    string `json:"id"`
		Chat  string `json:"chat"`
		From  string `json:"from"`
		Group bool   `json:"is_group"`
		Person
		Video  bool    `json:"video"`
		At     string  `json:"timestamp"`
		Missed bool    `json:"missed"`
		Reason CallEnd `json:"reason"`
	}{c.ID, c.Chat, c.From, c.Group, c.Person, c.Video, Time(at), how == CallMissed, how})
}
