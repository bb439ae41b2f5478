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

// CallEnd describes how a call ended for the account.
type CallEnd string

// The ways in which a call can end.
const (
	CallMissed   CallEnd = "missed"   // no one answered
	CallAnswered CallEnd = "answered" // on the phone, or on another linked device
	CallRejected CallEnd = "rejected" // on the phone, on another linked device, or through this API

	// CallAutoRejected means that the setting reject_calls rejected the call before anyone could answer. Its reason is CallRejected.
	CallAutoRejected CallEnd = "auto_rejected"
)

// NewCall returns the payload of a call.
func NewCall(call types.BasicCallMeta, video, offline bool, people People) Call {
	chat, group := call.CallCreator, !call.GroupJID.IsEmpty()
	if group {
		chat = call.GroupJID
	}
	name, _ := people.Chat(chat, call.CallCreatorAlt)
	return Call{
		call.CallID, name, people.address(call.CallCreator, call.CallCreatorAlt), group,
		people.person(call.CallCreator, call.CallCreatorAlt), video, Time(call.Timestamp), offline,
	}
}

// ParseCall reads the payload of a stored call.received or call.ended.
func ParseCall(payload []byte) (c Call, err error) { return c, json.Unmarshal(payload, &c) }

// JSON returns the encoded payload.
func (c *Call) JSON() []byte { return encode(c) }

// StartTime returns when the call was offered.
func (c *Call) StartTime() time.Time {
	at, _ := time.Parse(time.RFC3339, c.At) // formatted by Time, so it parses
	return at
}

// Caller returns the JIDs of the caller. An unknown one is the zero JID.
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
	reason := how
	if how == CallAutoRejected {
		reason = CallRejected
	}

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

		AutoRejected bool `json:"auto_rejected,omitempty"`
	}{c.ID, c.Chat, c.From, c.Group, c.Person, c.Video, Time(at), how == CallMissed, reason, how == CallAutoRejected})
}

// The types of the lines that missed calls have in a chat. No event has them.
const (
	typeMissedCall      = "missed_call"
	typeMissedVideoCall = "missed_video_call"
)

// AsMissed returns the call in the form of an incoming message.
func (c *Call) AsMissed() []byte {
	m := Message{ID: c.ID, Chat: c.Chat, From: c.From, Person: c.Person, At: c.At}
	m.Mentions = []string{}
	m.Type = typeMissedCall
	if c.Video {
		m.Type = typeMissedVideoCall
	}
	return encode(&m)
}
