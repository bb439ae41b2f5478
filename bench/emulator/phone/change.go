package phone

import (
	"errors"
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
)

// Types of inbox entries that modify another message.
const (
	typeReaction = "reaction"
	typeEdit     = "edit"
	typeRevoke   = "revoke"
	typeVote     = "vote"
	typeOption   = "option" // added to a poll
	typePin      = "pin"
	typeUnpin    = "unpin"
)

// change is a reaction, edit, revocation, vote, pin or unpin that targets another message.
type change struct {
	kind    string
	by      types.JID // LID with device number
	target  messageKey
	emoji   string
	edited  *waE2E.Message
	chosen  [][]byte // hashes of the selected poll options
	seconds uint32   // duration of a pin
}

// readChange returns the change that a message makes to another, or nil if it makes none. The caller holds p.mu.
func (p *Phone) readChange(n *node, sender types.JID, m *waE2E.Message) (*change, error) {
	c := &change{by: sender}
	setTarget := func(kind string, key *waCommon.MessageKey) {
		c.kind, c.target = kind, p.target(n, sender, key)
	}
	_, inner := body(unwrap(m))
	switch v := inner.(type) {
	case *waE2E.ReactionMessage:
		setTarget(typeReaction, v.GetKey())
		c.emoji = v.GetText()
		if p.server.IsAnnouncementGroup(stanza.JID(n, "from")) {
			return c, errors.New("a reaction in a community's announcement group must be encrypted")
		}
	case *waE2E.EncReactionMessage:
		setTarget(typeReaction, v.GetTargetMessageKey())
		var reaction waE2E.ReactionMessage
		if err := p.decryptChange(c, secretReaction, v, &reaction); err != nil {
			return c, err
		}
		c.emoji = reaction.GetText()
	case *waE2E.ProtocolMessage:
		switch v.GetType() {
		case waE2E.ProtocolMessage_REVOKE:
			setTarget(typeRevoke, v.GetKey())
		case waE2E.ProtocolMessage_MESSAGE_EDIT:
			setTarget(typeEdit, v.GetKey())
			c.edited = v.GetEditedMessage()
		default:
			return nil, nil
		}
	case *waE2E.SecretEncryptedMessage:
		use, ok := secretEdits[v.GetSecretEncType()]
		if !ok {
			return nil, nil
		}
		setTarget(typeEdit, v.GetTargetMessageKey())
		var edited waE2E.Message
		if err := p.decryptChange(c, use, v, &edited); err != nil {
			return c, err
		}
		c.edited = unwrap(&edited)
		if nested := c.edited.GetProtocolMessage().GetEditedMessage(); nested != nil {
			c.edited = nested
		}
		if c.edited.PollAddOptionMessage != nil {
			c.kind = typeOption
		}
	case *waE2E.PollUpdateMessage:
		setTarget(typeVote, v.GetPollCreationMessageKey())
		var vote waE2E.PollVoteMessage
		if err := p.decryptChange(c, secretVote, v.GetVote(), &vote); err != nil {
			return c, err
		}
		c.chosen = vote.GetSelectedOptions()
	case *waE2E.PinInChatMessage:
		switch v.GetType() {
		case waE2E.PinInChatMessage_PIN_FOR_ALL:
			setTarget(typePin, v.GetKey())
			c.seconds = addOnDuration(m)
		case waE2E.PinInChatMessage_UNPIN_FOR_ALL:
			setTarget(typeUnpin, v.GetKey())
		default:
			return nil, nil
		}
	default:
		return nil, nil
	}
	return c, nil
}

// target resolves a message key. The key is written from its sender's point of view: FromMe refers to the sender, and
// the other party of a direct chat is implicit.
func (p *Phone) target(n *node, sender types.JID, key *waCommon.MessageKey) messageKey {
	author := sender
	switch by, err := types.ParseJID(key.GetParticipant()); {
	case key.GetFromMe():
	case err == nil && by.User != "":
		author = by
	case sender.User != p.self.LID.User:
		author = p.self.LID
	default:
		author = stanza.JID(n, "recipient") // one of this account's devices refers to the other party's message
	}
	if person, ok := p.server.Owner(author); ok {
		author = person.LID
	}
	return messageKey{author.User, key.GetID()}
}

// apply applies c to its target and reports whether the phone has that message. As with WhatsApp, an unauthorized
// change is silently ignored, but the referee records it. The caller holds p.mu.
func (p *Phone) apply(n *node, id string, c *change) bool {
	shown := p.shown[c.target]
	if shown == nil {
		return false
	}
	author := c.by.User == c.target.sender
	if (c.kind == typeEdit && !author) || (c.kind == typeRevoke && !author && !p.server.IsAdmin(stanza.JID(n, "from"), c.by)) {
		p.recordEvent(referee.KindClientError, c.by, id, fmt.Sprintf("%s of message %s, which is another's", c.kind, c.target.id))
		return true
	}
	if window, late := p.tooLate(c); late {
		what := map[string]string{typeEdit: "an edit", typeRevoke: "a deletion"}[c.kind]
		shown.addProblem(fmt.Sprintf("%s that came later than %v after the message, and is not shown", what, window))
		return true
	}
	p.archive.apply(c)
	c.applyTo(shown, p.numberOf(c.by), p.numberOf)
	if c.kind == typeEdit && shown.File != nil {
		if f, _, _ := mediaRefOf(c.edited); f.path == "" || len(f.key) == 0 {
			shown.addProblem("an edit without the file of the message: a new caption needs all of it")
		}
	}
	return true
}

// applyTo updates a displayed message. It replaces slices and pointers instead of modifying them, because callers hold
// copies of the entry.
func (c *change) applyTo(m *Content, by string, numberOf func(types.JID) string) {
	switch c.kind {
	case typeReaction:
		m.Reactions = slices.DeleteFunc(slices.Clone(m.Reactions), func(r Reaction) bool { return r.From == by })
		if c.emoji != "" {
			m.Reactions = append(m.Reactions, Reaction{From: by, Emoji: c.emoji})
		}
		if m.Reactions == nil {
			m.Reactions = []Reaction{}
		}
	case typeEdit:
		updated := contentOf(c.edited, numberOf)
		m.Edited, m.Text, m.Caption, m.Mentions = true, updated.Text, updated.Caption, updated.Mentions
		if updated.Poll != nil && m.Poll != nil {
			updated.Poll.Votes, updated.Poll.Tally = m.Poll.Votes, m.Poll.Tally
			m.Poll = updated.Poll
		}
	case typeOption:
		if m.Poll != nil {
			m.Poll = new(*m.Poll)
			m.Poll.Options = append(slices.Clip(m.Poll.Options), c.edited.GetPollAddOptionMessage().GetAddOption().GetOptionName())
		}
	case typeRevoke:
		*m = Content{Type: m.Type, Revoked: true, Edited: m.Edited}
	case typeVote:
		if m.Poll != nil {
			m.addProblem(m.Poll.voteProblems(c.chosen)...)
			m.Poll = m.Poll.withVote(by, c.chosen)
		}
	case typePin:
		m.pin(by, c.seconds)
	case typeUnpin:
		m.Pin = nil
	}
}

// entry returns the change as an inbox entry of its own, for when its target isn't displayed.
func (c *change) entry(numberOf func(types.JID) string) Content {
	out := Content{Type: c.kind, Text: c.emoji}
	if c.edited != nil {
		out = contentOf(c.edited, numberOf)
		out.Type = c.kind
	}
	if c.kind == typePin {
		out.pin(numberOf(c.by), c.seconds)
	}
	out.ReplyTo = &ReplyTo{ID: c.target.id, Sender: numberOf(types.NewJID(c.target.sender, types.HiddenUserServer))}
	return out
}

// messageSecret returns the secret that encrypts later changes to a message, or nil.
func messageSecret(m *waE2E.Message) []byte {
	for ; m != nil; m = wrapped(m) {
		if s := m.GetMessageContextInfo().GetMessageSecret(); s != nil {
			return s
		}
	}
	return nil
}

// secretOf returns the secret of a message that the phone sent or received. The caller holds p.mu.
func (p *Phone) secretOf(key messageKey) []byte {
	if key.sender == p.self.LID.User {
		if m := p.sent[key.id]; m != nil {
			return messageSecret(m.message)
		}
	}
	return p.secrets[key]
}

// decryptChange decrypts the payload of a change. The caller holds p.mu.
func (p *Phone) decryptChange(c *change, use string, payload encryptedPayload, into proto.Message) error {
	key := p.secretOf(c.target)
	if key == nil {
		return fmt.Errorf("%s of message %s, whose secret the phone has not", c.kind, c.target.id)
	}
	by, known := p.server.Owner(c.by)
	author, authorKnown := p.server.Owner(types.NewJID(c.target.sender, types.HiddenUserServer))
	if !known || !authorKnown {
		return fmt.Errorf("%s of message %s: its sender is unknown", c.kind, c.target.id)
	}
	plain, err := decryptWithSecret(key, use, c.target.id, author, by, payload)
	if err != nil {
		return fmt.Errorf("%s of message %s: %w", c.kind, c.target.id, err)
	}
	return proto.Unmarshal(plain, into)
}
