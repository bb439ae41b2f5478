package cloudapi

import (
	"encoding/json"
	"strings"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

// event has what bodies need of the payloads of events.
type event struct {
	ID      string `json:"id"`
	Chat    string `json:"chat"`
	From    string `json:"from"`
	FromMe  bool   `json:"from_me"`
	Source  string `json:"source"`
	Account string `json:"account_phone"` // the account's own number; "" in events of releases before
	Phone   string `json:"phone"`         // the other side's, as LID and Name; "": not known
	LID     string `json:"lid"`
	Name    string `json:"name"`
	Group   bool   `json:"is_group"`
	History bool   `json:"history"`
	content
	RefersTo *reference  `json:"refers_to"`
	Emoji    *string     `json:"emoji"`
	Ack      account.Ack `json:"ack"`
	Refusal  int         `json:"whatsapp_code"`
	Until    string      `json:"until"` // the end of the limit on new chats that caused the refusal
	Data     string      `json:"callback_data"`

	userIDInFrom bool // the webhook wants the user ID wherever a phone number is hidden
}

// content is the part of an event that a message holds.
type content struct {
	Type    string     `json:"type"`
	Text    *string    `json:"text"`
	Caption string     `json:"caption"`
	ReplyTo *reference `json:"reply_to"`
	Media   *struct {
		Type     string `json:"type"` // "": that of the message
		URL      string `json:"url"`
		Mimetype string `json:"mimetype"`
		Filename string `json:"filename"`
		SHA256   string `json:"sha256"`
		Animated bool   `json:"animated"`
	} `json:"media"`
	Location *place `json:"location"`
	Contacts []struct {
		Name  string `json:"name"`
		Phone string `json:"phone"`
		VCard string `json:"vcard"`
	} `json:"contacts"`
	Choice          *account.Choice   `json:"choice"`
	Buttons         []payload.Button  `json:"buttons"`
	Form            *payload.Form     `json:"form"`
	Order           *payload.Order    `json:"order"`
	Product         *payload.Product  `json:"product"`
	Referral        *payload.Referral `json:"referral"`
	ViewOnce        bool              `json:"view_once"`
	Forwarded       bool              `json:"forwarded"`
	ForwardingScore uint32            `json:"forwarding_score"`
}

type reference struct {
	ID     string `json:"id"`
	Sender string `json:"sender"` // JID
}

// sourceAPI is the source of messages that were sent by this API, and not on the account's phone.
const sourceAPI = "api"

// webID begins the IDs of messages that linked devices have sent, this product among them. What the phone itself has sent has other IDs,
// and no software waits for its acks.
const webID = "3EB0"

// role says what an event is to software for the Cloud API.
type role uint8

const (
	nothing  role = iota
	incoming      // somebody has written, or has changed what they wrote
	echo          // the account has, on its phone
	progress      // a message of this API has got further
)

// roleOf returns the role of an event of that name.
func (e *event) roleOf(name string) role {
	isOwn := e.FromMe && e.Source == sourceAPI
	switch {
	case e.History: // the format can't mark a message as old, so a bot would reply to it
		return nothing
	case name == account.EventAck && !e.Group && statuses[e.Ack] != "" && strings.HasPrefix(e.ID, webID),
		isOwn && !e.Group && account.IsFirstAck(name):
		return progress
	case name == account.EventAck, isOwn:
		return nothing
	case e.FromMe:
		return echo
	}
	return incoming
}

// Wants reports whether a webhook is to get an event that it reads.
func Wants(w *account.Webhook, stored *account.Event) bool {
	var e event
	if json.Unmarshal(stored.Payload, &e) != nil {
		return false
	}
	switch e.roleOf(stored.Name) {
	case incoming:
		return w.Names(stored.Name)
	case echo:
		return w.Names(account.EventSent) && w.Names(stored.Name)
	case progress:
		return w.Names(account.EventAck)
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
	if e.Account == "" && e.FromMe {
		e.Account = phoneOf(e.From)
	}
	v := value{Product: "whatsapp", Metadata: metadata{Phone: e.Account, ID: c.String()}, Contacts: []contact{e.other()}}
	field := "messages"
	switch e.roleOf(stored.Name) {
	case progress:
		v.Statuses = []status{e.status(stored)}
	case echo:
		field, v.Echoes = "smb_message_echoes", []message{e.message(c, stored)}
	default:
		v.Messages = []message{e.message(c, stored)}
	}
	return json.Marshal(frame{"whatsapp_business_account", [1]entry{{c.String(), [1]change{{field, v}}}}})
}

// address returns the value of a field that holds a person's phone number. If the number is hidden, the value is empty, or the user ID
// if the webhook asks for that.
func (e *event) address(phone, lid string) string {
	if phone == "" && e.userIDInFrom && strings.HasSuffix(lid, hiddenUser) {
		return UserID(lid, "")
	}
	return phone
}

// phoneOf returns the number of a JID, "" if it has none.
func phoneOf(jid string) string {
	number, _ := strings.CutSuffix(jid, "@s.whatsapp.net")
	if strings.Trim(number, "0123456789") != "" {
		return ""
	}
	return number
}
