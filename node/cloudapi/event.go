package cloudapi

import (
	"encoding/json"
	"strings"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

// event is the payload of a message, a change or a receipt. A receipt names its message and its chat in the same way as the others.
type event struct {
	payload.Message
	Ack        account.Ack `json:"ack"`
	RejectCode int         `json:"whatsapp_code"`
	Until      string      `json:"until"` // the end of the limit on new chats that caused the rejection

	userIDInFrom bool // the webhook wants the user ID wherever a phone number is hidden
}

// linkedDeviceIDPrefix starts the IDs of messages sent by linked devices, including this product. Messages sent by the
// phone have other IDs, and no client waits for their acks.
const linkedDeviceIDPrefix = "3EB0"

// role classifies an event in terms of the Cloud API.
type role uint8

const (
	ignored      role = iota
	incoming          // an incoming message, or a change to one
	echo              // a message or change that the account sent from its phone
	statusUpdate      // a new status of a message sent through this API
)

// roleOf returns the role of the event, given its name.
func (e *event) roleOf(name string) role {
	viaAPI := e.FromMe && e.Source == payload.SourceAPI
	switch {
	case e.History: // the format can't mark a message as old, so a bot would reply to it
		return ignored
	case name == account.EventAck && !e.Group && statuses[e.Ack] != "" && strings.HasPrefix(e.ID, linkedDeviceIDPrefix),
		viaAPI && !e.Group && account.IsFirstAck(name):
		return statusUpdate
	case name == account.EventAck, viaAPI:
		return ignored
	case e.FromMe:
		return echo
	}
	return incoming
}

// Wants reports whether a webhook should receive an event for which Webhook.Reads is true.
func Wants(w *account.Webhook, stored *account.Event) bool {
	var e event
	if json.Unmarshal(stored.Payload, &e) != nil {
		return false
	}
	switch e.roleOf(stored.Name) {
	case incoming:
		return w.Subscribes(stored.Name)
	case echo:
		return w.Subscribes(account.EventSent) && w.Subscribes(stored.Name)
	case statusUpdate:
		return w.Subscribes(account.EventAck)
	}
	return false
}

// Body returns the body of the call for an event. It depends only on the event and the webhook's options, so every attempt has the same
// bytes on every node. Receivers rely on that to detect duplicates.
func Body(w *account.Webhook, c ownership.Cliente, stored *account.Event) ([]byte, error) {
	e := event{userIDInFrom: w.UserIDInFrom}
	if err := json.Unmarshal(stored.Payload, &e); err != nil {
		return nil, err
	}
	if e.Own == "" && e.FromMe {
		e.Own = phoneOf(e.From)
	}
	v := value{Product: "whatsapp", Metadata: metadata{Phone: e.Own, ID: c.String()}, Contacts: []contact{e.otherParty()}}
	field := "messages"
	switch e.roleOf(stored.Name) {
	case statusUpdate:
		v.Statuses = []status{e.status(stored)}
	case echo:
		field, v.Echoes = "smb_message_echoes", []message{e.message(c, stored)}
	default:
		v.Messages = []message{e.message(c, stored)}
	}
	return json.Marshal(envelope{"whatsapp_business_account", [1]entry{{c.String(), [1]change{{field, v}}}}})
}

// address returns the value of a field that holds a person's phone number. If the number is hidden, the value is empty, or the user ID
// if the webhook asks for that.
func (e *event) address(phone, lid string) string {
	if phone == "" && e.userIDInFrom && address.IsLID(lid) {
		return UserID(lid, "")
	}
	return phone
}

// phoneOf returns the phone number of a JID, or "" if it has none.
func phoneOf(jid string) string {
	number, _ := strings.CutSuffix(jid, address.PhoneSuffix)
	if strings.Trim(number, "0123456789") != "" {
		return ""
	}
	return number
}
