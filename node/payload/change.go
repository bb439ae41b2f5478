package payload

import (
	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/node/account"
)

// Describe fills in the payload and returns the name of the event, or "" if the message has no user-visible content.
// decrypted is the plaintext of a message that is encrypted with the secret of the message it refers to, or nil.
func (m *Message) Describe(message, decrypted *waE2E.Message) (event string) {
	return m.DescribeClassified(Classify(message), decrypted)
}

// DescribeClassified is like Describe, but takes a message that is already classified.
func (m *Message) DescribeClassified(c Classified, decrypted *waE2E.Message) (event string) {
	switch message := c.Message; {
	case message.GetProtocolMessage() != nil:
		return m.protocol(message.GetProtocolMessage())
	case message.GetReactionMessage() != nil:
		m.react(message.GetReactionMessage().GetKey(), message.GetReactionMessage())
		return account.EventReaction
	case message.GetEncReactionMessage() != nil:
		m.react(message.GetEncReactionMessage().GetTargetMessageKey(), decrypted.GetReactionMessage())
		return account.EventReaction
	case message.GetSecretEncryptedMessage() != nil:
		if inner := decrypted.GetProtocolMessage().GetEditedMessage(); inner != nil {
			decrypted = inner
		}
		m.RefersTo = m.reference(message.GetSecretEncryptedMessage().GetTargetMessageKey())
		m.Content.read(decrypted, m.people)
		m.AddedOption = decrypted.GetPollAddOptionMessage().GetAddOption().GetOptionName()
		return account.EventEdited
	case message.GetPollUpdateMessage() != nil:
		m.RefersTo = m.reference(message.GetPollUpdateMessage().GetPollCreationMessageKey())
		return account.EventVote
	case message.GetPinInChatMessage() != nil && c.typ == "":
		return m.pin(message.GetPinInChatMessage(), c.pinSeconds)
	case c.typ == "", c.isPart():
		return ""
	}
	if encrypted, ok := c.body.(*waE2E.EncCommentMessage); ok {
		c.body = &waE2E.CommentMessage{Message: decrypted, TargetMessageKey: encrypted.GetTargetMessageKey()}
	}
	m.Content.fill(c, m.people)
	m.setMediaURL()
	m.setTimer(m.sentAt, contextOf(c.body).GetExpiration())
	m.Choice = m.choice
	if m.ReplyTo == nil {
		m.ReplyTo = m.reference(m.parent)
	}
	if _, ok := c.body.(*waE2E.PlaceholderMessage); ok {
		m.Reason = "WhatsApp shows this message only on the phone, as it does with login codes"
	}
	return m.messageEvent()
}

// DescribeViewOnce fills the payload for a view-once message that WhatsApp withholds from linked devices, and returns the event's name.
func (m *Message) DescribeViewOnce() (event string) {
	m.Type, m.ViewOnce, m.Reason = TypeUnknown, true, "WhatsApp shows view-once messages only on the phone"
	return m.messageEvent()
}

// messageEvent returns the event's name for a new message.
func (m *Message) messageEvent() string {
	if m.FromMe {
		m.Source = SourcePhone
		m.Origin = account.OriginPhone
		return account.EventSent
	}
	return account.EventMessage
}

// MarkAsEditOf marks the message as the replacement of an earlier one.
func (m *Message) MarkAsEditOf(id string) {
	m.DisappearsAt = "" // an edit doesn't restart the timer
	if m.RefersTo = (&Reference{ID: id, Sender: textOrNil(m.From)}); m.Media != nil {
		m.Media.URL = nil // the file belongs to the original message
	}
}

// protocol describes a protocol message that changes another one. Most other protocol messages are for devices only.
func (m *Message) protocol(change *waE2E.ProtocolMessage) (event string) {
	m.RefersTo = m.reference(change.GetKey())
	switch {
	case m.RefersTo == nil:
	case change.GetType() == waE2E.ProtocolMessage_REVOKE:
		return account.EventRevoked
	case change.GetType() == waE2E.ProtocolMessage_MESSAGE_EDIT:
		m.Content.read(change.GetEditedMessage(), m.people)
		return account.EventEdited
	}
	return ""
}

func (m *Message) react(to *waCommon.MessageKey, r *waE2E.ReactionMessage) {
	m.RefersTo = m.reference(to)
	if r != nil {
		emoji := r.GetText()
		m.Emoji = &emoji
	}
}

// pin describes a pin or its removal.
func (m *Message) pin(pin *waE2E.PinInChatMessage, seconds uint32) (event string) {
	m.RefersTo = m.reference(pin.GetKey())
	switch {
	case m.RefersTo == nil:
	case pin.GetType() == waE2E.PinInChatMessage_PIN_FOR_ALL:
		m.Pinned, m.Seconds = new(true), seconds
		return account.EventPinned
	case pin.GetType() == waE2E.PinInChatMessage_UNPIN_FOR_ALL:
		m.Pinned = new(false)
		return account.EventPinned
	}
	return ""
}

// reference returns the message that a key identifies. The key is relative to the event's sender, so FromMe means that
// they wrote the message.
func (m *Message) reference(key *waCommon.MessageKey) *Reference {
	if key.GetID() == "" {
		return nil
	}
	r := &Reference{ID: key.GetID(), Status: isStatus(key.GetRemoteJID())}
	switch {
	case key.GetParticipant() != "":
		r.Sender = textOrNil(m.people.resolveText(key.GetParticipant()))
	case key.GetFromMe():
		r.Sender = textOrNil(m.From)
	case !m.Group && m.FromMe:
		r.Sender = textOrNil(m.Chat)
	case !m.Group:
		r.Sender = textOrNil(m.people.Own.ToNonAD().String())
	}
	return r
}
