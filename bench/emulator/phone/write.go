package phone

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"
	"unicode/utf8"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/server"
)

// maxText is the maximum length of a text, in characters.
const maxText = 65_536

// SendRequest describes a new message, or a change to an existing one.
type SendRequest struct {
	// To is the chat: a phone number, a JID or a group JID. It is optional for a change to a message that the phone
	// has. Chat is an alias that matches the product's routes.
	To   string `json:"to,omitempty"`
	Chat string `json:"chat,omitempty"`
	// ID is the optional ID of a new message, or the ID of the message to change.
	ID string `json:"id,omitempty"`
	// Text is the text of a new or edited message. Message is an alias.
	Text    string `json:"text,omitempty"`
	Message string `json:"message,omitempty"`
	// Type is the type of a new message: text (the default), location, contact, poll, order or album, or one of the media
	// types image, video, gif, video_note, audio, voice, document and sticker. Media types require File, and all except
	// audio, voice and sticker accept a Caption.
	Type    string      `json:"type,omitempty"`
	File    *Attachment `json:"file,omitempty"`
	Caption string      `json:"caption,omitempty"`
	// ViewOnce makes phones show the file once. Linked devices get a placeholder without the file.
	ViewOnce bool `json:"view_once,omitempty"`
	// Unreadable keeps linked devices from reading a new message. It is Unavailable, Damaged or empty.
	Unreadable string `json:"unreadable,omitempty"`
	// Items are an album's images and videos, each with Type, File and Caption. They are sent as separate messages
	// after the album message.
	Items []SendRequest `json:"items,omitempty"`
	// ReplyTo is the message to quote. Mentions lists phone numbers, or "all".
	ReplyTo  *ReplyTo `json:"reply_to,omitempty"`
	Mentions []string `json:"mentions,omitempty"`
	// LinkPreview adds a preview to a text. Its URL must occur in the text, and its Image is ignored.
	LinkPreview *LinkPreview `json:"link_preview,omitempty"`
	// Forwarded marks a new message as forwarded, which a ForwardingScore above 0 implies.
	Forwarded       bool   `json:"forwarded,omitempty"`
	ForwardingScore uint32 `json:"forwarding_score,omitempty"`
	// Fields of a location. The coordinates are in degrees.
	Latitude  float64 `json:"latitude,omitempty"`
	Longitude float64 `json:"longitude,omitempty"`
	Name      string  `json:"name,omitempty"`
	Address   string  `json:"address,omitempty"`
	// Contacts holds the cards of a contact message, each with a name and phone number or with a vCard. Poll holds a
	// poll.
	Contacts []Contact `json:"contacts,omitempty"`
	Poll     *Poll     `json:"poll,omitempty"`
	// Order is the cart of an order. Text is the customer's optional note.
	Order server.Cart `json:"order,omitzero"`
	// Raw is any waE2E.Message in protobuf's JSON form, and replaces Type and its fields. A part of it whose directPath is a key of
	// Files gets that file. UnknownField adds a field with a number that this build doesn't know, inside any wrappers of Raw.
	Raw          json.RawMessage       `json:"raw,omitempty"`
	Files        map[string]Attachment `json:"files,omitempty"`
	UnknownField protowire.Number      `json:"unknown_field,omitempty"`
	// Options is the selection of a vote. An empty selection retracts the vote.
	Options []string `json:"options,omitempty"`
	// Encrypted encrypts an edit, or a comment or change in Raw, with the secret of its target message, as newer phones do.
	Encrypted bool `json:"encrypted,omitempty"`
	// Seconds is the duration of a pin: 86400, 604800 (the default) or 2592000.
	Seconds uint32 `json:"seconds,omitempty"`
	// Button is the ID of the button to tap. Template responds with a templateButtonReplyMessage instead of an
	// interactiveResponseMessage. Clients must expect both.
	Button   string `json:"button,omitempty"`
	Template bool   `json:"template,omitempty"`
	// Emoji is the reaction. Empty removes it.
	Emoji string `json:"emoji,omitempty"`
	// Sender is the phone number of the target message's author, needed if the phone doesn't have that message. It
	// defaults to the other party of the chat.
	Sender string `json:"sender,omitempty"`
}

// SendMessage sends a text from a phone to a person or group and returns the message's ID.
func (ps *Phones) SendMessage(number, to, body string) (string, error) {
	return ps.Write(number, SendRequest{To: to, Text: body})
}

// Write sends a message of any type from a phone and returns its ID.
func (ps *Phones) Write(number string, w SendRequest) (string, error) {
	if w.ID != "" {
		if err := checkMessageID(w.ID); err != nil {
			return "", err
		}
	}
	p, err := ps.find(number)
	if err != nil {
		return "", err
	}
	msg, err := p.newOutgoing(cmp.Or(w.To, w.Chat))
	if err != nil {
		return "", err
	}
	msg.id = cmp.Or(w.ID, newMessageID())
	if err = msg.setUnreadable(w.Unreadable); err != nil {
		return "", err
	}
	if err = p.compose(&msg, w); err != nil {
		return "", err
	}
	if err = p.send(msg); err != nil || w.Type != typeAlbum {
		return msg.id, err
	}
	return msg.id, p.sendAlbumItems(msg, w.Items)
}

// React adds or removes a phone's reaction to a message. It returns the ID of the reaction message.
func (ps *Phones) React(number string, w SendRequest) (string, error) {
	p, msg, key, err := ps.newChange(number, w)
	if err != nil {
		return "", err
	}
	msg.kind = "reaction"
	msg.change = &change{kind: typeReaction, by: p.self.LID, target: msg.target, emoji: w.Emoji}
	if w.Emoji == "" {
		msg.edit = editSenderRevoke
	}

	reaction := &waE2E.ReactionMessage{Text: proto.String(w.Emoji), SenderTimestampMS: proto.Int64(time.Now().UnixMilli())}
	if !p.server.IsAnnouncementGroup(msg.to) {
		reaction.Key = key
		msg.message = &waE2E.Message{ReactionMessage: reaction}
		return msg.id, p.send(msg)
	}

	payload, iv, err := p.encryptWithSecret(secretReaction, msg.target, reaction)
	if err != nil {
		return "", err
	}
	msg.message = &waE2E.Message{EncReactionMessage: &waE2E.EncReactionMessage{TargetMessageKey: key, EncPayload: payload, EncIV: iv}}
	return msg.id, p.send(msg)
}

// Edit changes the text of a phone's own message. It returns the ID of the edit message.
func (ps *Phones) Edit(number string, w SendRequest) (string, error) {
	text, err := w.text()
	if err != nil {
		return "", err
	}
	p, msg, key, err := ps.newChange(number, w)
	if err != nil {
		return "", err
	}
	if !key.GetFromMe() {
		return "", fmt.Errorf("%w: message %s is not of phone %s: only its author can edit it", server.ErrConflict, w.ID, number)
	}
	msg.edit = editMessage
	edit := &waE2E.Message{ProtocolMessage: &waE2E.ProtocolMessage{
		Key: key, Type: waE2E.ProtocolMessage_MESSAGE_EDIT.Enum(), EditedMessage: text, TimestampMS: proto.Int64(time.Now().UnixMilli()),
	}}
	msg.message = &waE2E.Message{EditedMessage: &waE2E.FutureProofMessage{Message: edit}}
	if w.Encrypted {
		payload, iv, err := p.encryptWithSecret(secretEdits[waE2E.SecretEncryptedMessage_MESSAGE_EDIT], msg.target, edit)
		if err != nil {
			return "", err
		}
		msg.message = &waE2E.Message{SecretEncryptedMessage: &waE2E.SecretEncryptedMessage{
			TargetMessageKey: key, EncPayload: payload, EncIV: iv, SecretEncType: waE2E.SecretEncryptedMessage_MESSAGE_EDIT.Enum(),
		}}
	}
	return msg.id, p.send(msg)
}

// Revoke deletes a message for everyone: the phone's own, or any message in a group where it is an admin. It returns
// the ID of the revocation message.
func (ps *Phones) Revoke(number string, w SendRequest) (string, error) {
	p, msg, key, err := ps.newChange(number, w)
	if err != nil {
		return "", err
	}
	msg.edit = editSenderRevoke
	if !key.GetFromMe() {
		if !p.server.IsAdmin(msg.to, p.self.LID) {
			return "", fmt.Errorf("%w: message %s is not of phone %s, which is no admin there", server.ErrConflict, w.ID, number)
		}
		msg.edit = editAdminRevoke
	}
	msg.change = &change{kind: typeRevoke, by: p.self.LID, target: msg.target}
	msg.message = &waE2E.Message{ProtocolMessage: &waE2E.ProtocolMessage{Key: key, Type: waE2E.ProtocolMessage_REVOKE.Enum()}}
	return msg.id, p.send(msg)
}

// text returns the request's text as a message.
func (w SendRequest) text() (*waE2E.Message, error) {
	body := cmp.Or(w.Text, w.Message)
	if n := utf8.RuneCountInString(body); n == 0 || n > maxText {
		return nil, fmt.Errorf("%w: text of %d characters: want 1 to %d", server.ErrBadInput, n, maxText)
	}
	return &waE2E.Message{Conversation: proto.String(body)}, nil
}
