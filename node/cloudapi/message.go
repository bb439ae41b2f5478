package cloudapi

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"

	"go.mau.fi/util/ptr"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

// message is a message, or a change to one.
type message struct {
	Context *context `json:"context,omitempty"`
	From    string   `json:"from,omitempty"` // "" if only the LID is known
	UserID  string   `json:"from_user_id"`
	To      string   `json:"to,omitempty"` // set for an echo
	ToUser  string   `json:"to_user_id,omitempty"`
	GroupID string   `json:"group_id,omitempty"`
	ID      string   `json:"id"`
	At      string   `json:"timestamp"`
	body
	Referral *referral  `json:"referral,omitempty"`
	Errors   []apiError `json:"errors,omitempty"`
}

// body is the content of a message. It always has an object named after its type, because some clients read that for
// any type.
type body struct {
	Type        string          `json:"type"`
	Text        *text           `json:"text,omitempty"`
	Image       *file           `json:"image,omitempty"`
	Video       *file           `json:"video,omitempty"`
	Audio       *file           `json:"audio,omitempty"`
	Document    *file           `json:"document,omitempty"`
	Sticker     *file           `json:"sticker,omitempty"`
	Location    *location       `json:"location,omitempty"`
	Contacts    []card          `json:"contacts,omitempty"`
	Interactive *interactive    `json:"interactive,omitempty"`
	Button      *templateButton `json:"button,omitempty"`
	Reaction    *reaction       `json:"reaction,omitempty"`
	Edit        *edit           `json:"edit,omitempty"`
	Revoke      *revoke         `json:"revoke,omitempty"`
	Unsupported *unsupported    `json:"unsupported,omitempty"`
}

type text struct {
	Body string `json:"body"`
}

type file struct {
	ID       string `json:"id,omitempty"` // empty in an edit, whose file belongs to the original message
	Mimetype string `json:"mime_type"`
	SHA256   string `json:"sha256"`
	Filename string `json:"filename,omitempty"`
	Caption  string `json:"caption,omitempty"`
	Voice    *bool  `json:"voice,omitempty"`
	Animated *bool  `json:"animated,omitempty"`
}

type location struct {
	Latitude  float64 `json:"latitude"`
	Longitude float64 `json:"longitude"`
	Name      string  `json:"name,omitempty"`
	Address   string  `json:"address,omitempty"`
}

type reaction struct {
	MessageID string `json:"message_id"`
	Emoji     string `json:"emoji"` // "" if the reaction was removed
}

type edit struct {
	Original string `json:"original_message_id"`
	Message  body   `json:"message"`
}

type revoke struct {
	Original string `json:"original_message_id"`
}

type unsupported struct {
	Type string `json:"type"`
}

// message converts the event of an incoming message, or of one that the account sent from its phone.
func (e *event) message(c ownership.Cliente, stored *account.Event) message {
	phone := ptr.Val(e.Phone)
	lid := ptr.Val(e.LID)

	m := message{From: e.address(phone, lid), UserID: UserID(lid, phone), ID: MessageID(e.ID), At: unixTimestamp(stored)}
	m.Context, m.Referral = e.context(), e.referral()
	if e.FromMe {
		m.From, m.UserID, m.To, m.ToUser = e.Own, UserID("", e.Own), m.From, m.UserID
	}
	if e.Group {
		m.GroupID = e.Chat
		if e.FromMe {
			m.To, m.ToUser = e.Chat, ""
		}
	}
	id := MediaID{Cliente: c, Number: stored.Sequence}.String()
	switch {
	case e.RefersTo != nil && stored.Name == account.EventReaction && e.Emoji != nil:
		m.body = body{Type: "reaction", Reaction: &reaction{MessageID(e.RefersTo.ID), *e.Emoji}}
	case e.RefersTo != nil && stored.Name == account.EventEdited:
		m.body = body{Type: "edit", Edit: &edit{MessageID(e.RefersTo.ID), e.body("")}}
	case e.RefersTo != nil && stored.Name == account.EventRevoked:
		m.body = body{Type: "revoke", Revoke: &revoke{MessageID(e.RefersTo.ID)}}
	case stored.Name == account.EventReaction: // the reaction is unreadable
		m.body = body{Type: "unsupported", Unsupported: &unsupported{"reaction"}}
	default:
		m.body = e.body(id)
	}
	if m.Unsupported != nil {
		m.Errors = newErrors(131051, "Message type unknown", "The message type "+m.Unsupported.Type+" has no Cloud API equivalent")
	}
	return m
}

// body converts the content of a message. id is the media ID of its file.
func (e *event) body(id string) body {
	if reply, ok := e.reply(); ok {
		return reply
	}
	msgText := e.fullText()
	switch {
	case e.Type == "text", msgText != "" && e.isText():
		return body{Type: "text", Text: &text{msgText}}
	case e.ViewOnce && (e.Media == nil || ptr.Val(e.Media.URL) == "" && id != ""):
		return body{Type: "unsupported", Unsupported: &unsupported{"view_once"}}
	case e.Location != nil:
		l := e.Location
		return body{Type: "location", Location: &location{l.Latitude, l.Longitude, ptr.Val(l.Name), ptr.Val(l.Address)}}
	case len(e.Contacts) > 0:
		b := body{Type: "contacts"}
		for _, one := range e.Contacts {
			b.Contacts = append(b.Contacts, newCard(one.Name, ptr.Val(one.Phone), one.VCard))
		}
		return b
	case e.Media == nil:
		return body{Type: "unsupported", Unsupported: &unsupported{cmp.Or(e.Type, "unknown")}}
	}
	f := &file{ID: id, Mimetype: e.Media.Mimetype, SHA256: hexToBase64(e.Media.SHA256), Filename: ptr.Val(e.Media.Filename), Caption: msgText}
	switch kind := cmp.Or(e.Media.Type, e.Type); kind {
	case "image":
		return body{Type: "image", Image: f}
	case "video":
		return body{Type: "video", Video: f}
	case "audio", "voice":
		f.Voice = new(kind == "voice")
		return body{Type: "audio", Audio: f}
	case "sticker":
		f.Animated = &e.Media.Animated
		return body{Type: "sticker", Sticker: f}
	}
	return body{Type: "document", Document: f}
}

// isText reports whether the format represents the message as text. Meta delivers a question about a product that way,
// without its picture.
func (e *event) isText() bool {
	return payload.HasTextFallback(e.Type) && (e.Text != nil || e.Type == "product" || e.Media == nil && ptr.Val(e.Caption) == "")
}

// hexToBase64 converts a file's hash to the encoding of Meta's webhooks. Events and Meta's media route use hexadecimal.
func hexToBase64(hash string) string {
	raw, _ := hex.DecodeString(hash) // the node wrote the hash itself
	return base64.StdEncoding.EncodeToString(raw)
}
