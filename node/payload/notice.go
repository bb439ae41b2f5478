package payload

import (
	"cmp"
	"encoding/json"
	"strings"
	"time"

	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
)

// presence reports what a person is doing in a chat, or whether they are online.
type presence struct {
	Chat  string `json:"chat"`
	From  string `json:"from"`
	Group bool   `json:"is_group"`
	Person
	State    string  `json:"state"`     // typing, recording, paused, online, offline
	LastSeen *string `json:"last_seen"` // set for a person who is offline; null if hidden
}

// Typing returns the payload of chat.presence for a person who is typing or recording, or has stopped.
func Typing(e *events.ChatPresence, people People) []byte {
	state := "paused"
	switch {
	case e.State == types.ChatPresenceComposing && e.Media == types.ChatPresenceMediaAudio:
		state = "recording"
	case e.State == types.ChatPresenceComposing:
		state = "typing"
	}
	chat, _ := people.Chat(e.Chat, e.SenderAlt)
	return encode(&presence{Chat: chat, From: people.address(e.Sender, e.SenderAlt), Group: e.IsGroup,
		Person: people.person(e.Sender, e.SenderAlt), State: state})
}

// Online returns the payload of chat.presence for a person who has come online or gone offline.
func Online(e *events.Presence, people People) []byte {
	from := people.address(e.From, types.EmptyJID)
	p := presence{Chat: from, From: from, Person: people.person(e.From, types.EmptyJID), State: "online"}
	if e.Unavailable {
		p.State = "offline"
		if !e.LastSeen.IsZero() {
			p.LastSeen = textOrNil(Time(e.LastSeen))
		}
	}
	return encode(&p)
}

// Gap is the last_gap of an account.
type Gap struct {
	From     string           `json:"from"`
	To       string           `json:"to"`
	State    account.GapState `json:"state"`
	Messages int              `json:"messages"`
}

// NewGap returns nil for the zero gap.
func NewGap(g account.Gap) *Gap {
	if g.State == "" {
		return nil
	}
	return &Gap{Time(g.From), Time(g.To), g.Outcome(), g.Messages}
}

// Status returns the payload of session.status. previous is the state in the previous event, "" if there was none. gap may be nil.
func Status(now account.Snapshot, previous account.State, gap *Gap) []byte {
	var since, phone string
	if now.State == account.Ready {
		phone = strings.TrimPrefix(now.Phone, "+")
	}
	if !now.OfflineSince.IsZero() {
		since = Time(now.OfflineSince)
	}

	return encode(&struct {
		State    account.State `json:"state"`
		Previous *string       `json:"previous"`
		Reason   *string       `json:"reason"`  // a code, as in last_error
		Message  *string       `json:"message"` // the human-readable reason

		OfflineSince string `json:"offline_since,omitempty"`
		LastGap      *Gap   `json:"last_gap,omitempty"`
		Phone        string `json:"phone,omitempty"`
	}{
		now.State, textOrNil(string(previous)), textOrNil(now.LastError.Code), textOrNil(account.Sanitize(now.LastError.Message)),
		since, gap, phone,
	})
}

// QR returns the payload of session.qr.
func QR(code string, expires time.Time) []byte {
	return encode(&struct {
		QR      string `json:"qr"`
		Expires string `json:"expires_at"`
	}{code, Time(expires)})
}

// Passkey returns the payload of session.passkey. The stage is challenge, with a request to sign, or confirm, with a
// code that the phone shows too.
func Passkey(stage, request, code string) []byte {
	return encode(&struct {
		Stage   string          `json:"stage"`
		Request json.RawMessage `json:"request"`
		Code    *string         `json:"code"`
	}{stage, json.RawMessage(cmp.Or(request, "null")), textOrNil(code)})
}

// PhoneState returns the payload of session.phone. A zero seenAt means unknown.
func PhoneState(offline bool, seenAt time.Time) []byte {
	p := struct {
		Offline bool    `json:"offline"`
		SeenAt  *string `json:"phone_seen_at"`
	}{Offline: offline}
	if !seenAt.IsZero() {
		p.SeenAt = textOrNil(Time(seenAt))
	}
	return encode(&p)
}

// Restriction returns the payload of session.restriction. kind is banned, locked, or an account.ChatLimit (the account may start
// no chats). A zero code or until means unknown.
func Restriction(kind string, active bool, code int, reason string, until time.Time) []byte {
	r := struct {
		Kind   string  `json:"kind"`
		Active bool    `json:"active"`
		Code   *int    `json:"code"`
		Reason *string `json:"reason"`
		Until  *string `json:"until"`
	}{Kind: kind, Active: active, Reason: textOrNil(reason)}
	if code != 0 {
		r.Code = &code
	}
	if !until.IsZero() {
		r.Until = textOrNil(Time(until))
	}
	return encode(&r)
}
