package phone

import (
	"cmp"
	"fmt"
	"strings"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/server"
)

// outgoing is a message that a phone sends to a person or group.
type outgoing struct {
	id       string
	to       types.JID // a person's LID or a group JID
	message  *waE2E.Message
	kind     string // the stanza's type; empty means text
	edit     string // the stanza's edit attribute
	media    string // mediatype attribute of the ciphertexts
	poll     string // polltype attribute: "creation" or "vote"
	viewOnce bool
	target   messageKey // the message that this one modifies

	unreadable string // Unavailable, Damaged or empty
	isGreeting bool
	change     *change // what a vote, reaction or deletion does to the target
}

// Values of a stanza's edit attribute (types.EditAttribute in whatsmeow).
const (
	editMessage      = "1"
	editPin          = "2"
	editSenderRevoke = "7"
	editAdminRevoke  = "8" // by a group admin
)

func (msg *outgoing) inGroup() bool { return msg.to.Server == types.GroupServer }

// stanza returns the message's stanza without the ciphertexts.
func (msg *outgoing) stanza() *node {
	n := &node{Tag: "message", Attrs: attrs{"id": msg.id, "to": msg.to, "type": cmp.Or(msg.kind, "text")}}
	if msg.edit != "" {
		n.Attrs["edit"] = msg.edit
	}
	if msg.inGroup() {
		n.Attrs["addressing_mode"] = "lid"
	}
	return n
}

// annotate sets the attributes of a ciphertext. Reactions, edits, pins and votes are marked so that a device shows no
// placeholder if it can't decrypt them.
func (msg *outgoing) annotate(enc *node) {
	if msg.kind == "reaction" || msg.edit == editMessage || msg.edit == editPin || msg.poll == "vote" {
		enc.Attrs["decrypt-fail"] = "hide"
	}
	if msg.media != "" {
		enc.Attrs["mediatype"] = msg.media
	}
}

// meta returns the unencrypted nodes that accompany the ciphertexts.
func (msg *outgoing) meta() []node {
	switch {
	case msg.poll != "":
		return []node{{Tag: "meta", Attrs: attrs{"polltype": msg.poll}}}
	case msg.viewOnce:
		return []node{{Tag: "meta", Attrs: attrs{"view_once": "true"}}}
	}
	return nil
}

// newOutgoing starts a message to a chat.
func (p *Phone) newOutgoing(chat string) (outgoing, error) {
	if chat == "" {
		return outgoing{}, fmt.Errorf("%w: to is missing: a number, or a group's JID", server.ErrBadInput)
	}
	if strings.HasSuffix(chat, "@"+types.GroupServer) {
		group, err := p.server.FindGroup(chat)
		return outgoing{to: group}, err
	}
	target, err := p.server.Find(chat)
	return outgoing{to: target.LID}, err
}

// newChange starts a message that modifies another one. It also returns the target's key from the phone's point of
// view.
func (ps *Phones) newChange(number string, w SendRequest) (*Phone, outgoing, *waCommon.MessageKey, error) {
	if err := checkMessageID(w.ID); err != nil {
		return nil, outgoing{}, nil, err
	}
	p, err := ps.find(number)
	if err != nil {
		return nil, outgoing{}, nil, err
	}
	original, known := p.find(w.ID, w.Sender)
	chat := cmp.Or(w.To, w.Chat, original.chat)
	if !known && chat == "" {
		return nil, outgoing{}, nil, fmt.Errorf("%w: phone %s knows no message %s: say in which chat it is (to)",
			server.ErrNotFound, number, w.ID)
	}
	msg, err := p.newOutgoing(chat)
	if err != nil {
		return nil, outgoing{}, nil, err
	}
	author := original.author
	if !known {
		if author, err = p.authorOf(msg, w.Sender); err != nil {
			return nil, outgoing{}, nil, err
		}
	}
	msg.id, msg.target = newMessageID(), messageKey{author.User, w.ID}
	own := author == p.self.LID
	key := &waCommon.MessageKey{RemoteJID: proto.String(msg.to.String()), FromMe: proto.Bool(own), ID: proto.String(w.ID)}
	if msg.inGroup() && !own {
		key.Participant = proto.String(author.String())
	}
	return p, msg, key, nil
}

// authorOf returns the author of a message that the phone doesn't have.
func (p *Phone) authorOf(msg outgoing, sender string) (types.JID, error) {
	switch {
	case sender != "":
		person, err := p.server.Find(sender)
		return person.LID, err
	case msg.inGroup():
		return types.EmptyJID, fmt.Errorf("%w: the phone knows no such message in the group: say whose it is (sender)", server.ErrBadInput)
	}
	return msg.to, nil
}

// knownMessage identifies the chat and author of a message that the phone has.
type knownMessage struct {
	chat   string    // phone number or group JID
	author types.JID // LID without a device number
	text   string    // text or caption
}

// find looks up a message by ID among those sent by the phone, sent by its linked devices, and received, newest first.
// sender is a phone number, or empty for any sender.
func (p *Phone) find(id, sender string) (knownMessage, bool) {
	p.mail.waitProcessed()
	p.mu.Lock()
	defer p.mu.Unlock()
	own := sender == "" || sender == p.self.Number
	if m := p.sent[id]; m != nil && own && !m.peer {
		content := contentOf(m.message, p.numberOf)
		return knownMessage{chat: m.to.String(), author: p.self.LID, text: content.Text + content.Caption}, true
	}
	for i := len(p.copies) - 1; i >= 0 && own; i-- {
		if c := p.copies[i]; c.ID == id {
			return knownMessage{chat: c.To, author: p.self.LID, text: c.Text + c.Caption}, true
		}
	}
	for i := len(p.inbox) - 1; i >= 0; i-- {
		if m := p.inbox[i]; m.ID == id && (sender == "" || sender == m.From) {
			author := types.NewJID(server.LIDOf(m.From), types.HiddenUserServer)
			return knownMessage{chat: cmp.Or(m.Chat, m.From), author: author, text: m.Text + m.Caption}, true
		}
	}
	return knownMessage{}, false
}

// maxMessageID is the maximum length of a message ID. Clients use 16 to 32 characters.
const maxMessageID = 128

func checkMessageID(id string) error {
	if id == "" || len(id) > maxMessageID || strings.ContainsFunc(id, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return fmt.Errorf("%w: id %q: want 1 to %d visible ASCII characters", server.ErrBadInput, id, maxMessageID)
	}
	return nil
}
