package phone

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waWeb"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
)

// maxArchived limits the messages that a phone keeps for its linked devices, besides up to maxOld from AddOldMessages.
const (
	maxArchived = 10_000
	maxOld      = 500_000
)

// archive holds the messages that a phone can supply to its linked devices, and their requests for them.
type archive struct {
	messages []archived // oldest first
	requests []Request
	policy   RequestPolicy
	old      int // the number of messages with isOld
	unsent   []fullChunk

	history   HistoryPolicy
	recent    []recentChunk
	isSending bool // a goroutine is about to send the first of recent
}

// archived is a message in an archive.
type archived struct {
	id       string
	chat     types.JID // a person's LID or a group JID
	author   string    // LID user
	at       time.Time
	content  []byte // a waE2E.Message, which is much smaller when encoded
	byDevice bool   // one of the account's linked devices wrote it
	viewOnce bool
	isOld    bool // it comes from AddOldMessages

	isEdited, isRevoked bool

	isGreeting bool
	isChange   bool                  // a vote or reaction that has its own entry in the inbox
	details    *waWeb.WebMessageInfo // the fields that HistoryPolicy.Details adds, or nil
}

// add appends a message. It ignores statuses and channel posts.
func (a *archive) add(m archived, content *waE2E.Message) {
	if m.chat.Server != types.HiddenUserServer && m.chat.Server != types.GroupServer {
		return
	}
	if len(a.messages)-a.old >= maxArchived {
		newer := len(a.messages) - maxArchived/2
		a.messages = append(oldAmong(a.messages[:newer]), a.messages[newer:]...)
	}
	if m.isOld {
		a.old++
	}
	m.content, _ = proto.Marshal(content) // never fails: the message has been encoded before
	m.viewOnce = isViewOnce(content)
	a.messages = append(a.messages, m)
}

// apply applies an edit or a deletion, and ignores other changes.
func (a *archive) apply(c *change) {
	i := slices.IndexFunc(a.messages, func(m archived) bool { return messageKey{m.author, m.id} == c.target })
	switch {
	case i < 0:
	case c.kind == typeRevoke:
		a.messages[i].isRevoked = true
	case c.kind == typeEdit:
		a.messages[i].isEdited = true
		a.messages[i].content, _ = proto.Marshal(c.edited) // never fails, as in add
	}
}

// archiveReceived keeps a message that the phone displays. The caller holds p.mu.
func (p *Phone) archiveReceived(n *node, sender types.JID, message *waE2E.Message) {
	m := archived{id: stanza.Text(n, "id"), chat: stanza.JID(n, "from").ToNonAD(), author: sender.User, at: p.server.Now()}
	m.byDevice = sender.User == p.self.LID.User
	if copied := message.GetDeviceSentMessage(); copied != nil && m.byDevice {
		m.chat, message = stanza.JID(n, "recipient"), copied.GetMessage()
	}
	m.isChange = message.GetReactionMessage() != nil || message.GetEncReactionMessage() != nil || message.GetPollUpdateMessage() != nil

	p.greet(m)
	p.archive.add(m, message)
}

// archiveSent keeps a message that the phone has written, or applies it to the one that it changes. The caller holds p.mu.
func (p *Phone) archiveSent(msg outgoing) {
	switch edited := unwrap(msg.message).GetProtocolMessage().GetEditedMessage(); {
	case edited != nil:
		p.archive.apply(&change{kind: typeEdit, target: msg.target, edited: edited})
	case unwrap(msg.message).GetProtocolMessage() != nil && (msg.edit == editSenderRevoke || msg.edit == editAdminRevoke):
		p.archive.apply(&change{kind: typeRevoke, target: msg.target})
	case msg.target == (messageKey{}) && msg.message.GetProtocolMessage() == nil:
		p.archive.add(archived{id: msg.id, chat: msg.to, author: p.self.LID.User, at: p.server.Now(), isGreeting: msg.isGreeting}, msg.message)
	}

	if msg.change != nil {
		p.archiveChange(msg.id, msg.change)
	}
}

// webMessage returns a message in the form in which a phone passes it to a linked device. That form has neither the sender's phone number
// nor their name.
func (p *Phone) webMessage(m archived) (*waWeb.WebMessageInfo, error) {
	fromMe := m.author == p.self.LID.User
	info := &waWeb.WebMessageInfo{
		Key:     &waCommon.MessageKey{RemoteJID: new(m.chat.String()), FromMe: &fromMe, ID: &m.id},
		Message: &waE2E.Message{}, MessageTimestamp: new(uint64(m.at.Unix())),
	}
	if m.chat.Server == types.GroupServer && !fromMe {
		info.Participant = new(types.NewJID(m.author, types.HiddenUserServer).String())
	}
	if m.isRevoked {
		info.MessageStubType = waWeb.WebMessageInfo_REVOKE.Enum()
	}
	if m.viewOnce || m.isRevoked { // the content never leaves the phone
		info.Message = nil
		return info, nil
	}
	err := proto.Unmarshal(m.content, info.Message)
	info.MessageSecret = messageSecret(info.Message)
	if m.isEdited { // the form that whatsmeow's ParseWebMessage expects
		edit := &waE2E.ProtocolMessage{Type: waE2E.ProtocolMessage_MESSAGE_EDIT.Enum(), Key: info.Key, EditedMessage: info.Message}
		info.Message = &waE2E.Message{EditedMessage: &waE2E.FutureProofMessage{Message: &waE2E.Message{ProtocolMessage: edit}}}
	}
	return info, err
}

// OldChat is a part of a chat that only the phone has, because it is older than what linked devices get.
type OldChat struct {
	Chat     string       `json:"chat"`     // a phone number or a group JID
	Messages []OldMessage `json:"messages"` // oldest first
	// Count, in place of Messages, generates the texts "old 1" and so on. They end a year ago, and seven share each second.
	Count int `json:"count,omitempty"`
}

// OldMessage is a text in an OldChat.
type OldMessage struct {
	ID   string `json:"id,omitempty"`   // generated by default
	From string `json:"from,omitempty"` // the author's phone number; defaults to the other party of a direct chat
	Text string `json:"text"`
	// At defaults to a minute before the next message. For the last one, that is the phone's oldest message, or else the present.
	At time.Time `json:"at,omitzero"`
}

// AddOldMessages gives a phone messages without sending them, and returns their IDs. Linked devices get them only on request, or
// in a full history.
func (ps *Phones) AddOldMessages(number string, old OldChat) ([]string, error) {
	p, err := ps.find(number)
	if err != nil {
		return nil, err
	}
	if len(old.Messages) == 0 && old.Count > 0 && old.Count <= maxOld {
		old.Messages = generateOld(old.Count, p.server.Now().AddDate(-1, 0, 0))
	} else if old.Count != 0 {
		return nil, fmt.Errorf("%w: want either messages or a count of 1 to %d", server.ErrBadInput, maxOld)
	}
	if old.Chat == "" || len(old.Messages) == 0 {
		return nil, fmt.Errorf("%w: want a chat and its messages", server.ErrBadInput)
	}
	target, err := p.newOutgoing(old.Chat)
	if err != nil {
		return nil, err
	}
	var added archive
	ids := make([]string, len(old.Messages))
	for i, m := range old.Messages {
		ids[i] = cmp.Or(m.ID, newMessageID())
		if err := checkMessageID(ids[i]); err != nil {
			return nil, err
		}
		if m.From == "" && target.inGroup() {
			return nil, fmt.Errorf("%w: a message in a group needs from", server.ErrBadInput)
		}
		author, err := p.authorOf(target, m.From)
		if err != nil {
			return nil, err
		}
		text, err := SendRequest{Text: m.Text}.text()
		if err != nil {
			return nil, err
		}
		added.add(archived{id: ids[i], chat: target.to, author: author.User, at: m.At, isOld: true}, text)
	}
	p.mail.waitProcessed()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.archive.old+added.old > maxOld {
		return nil, fmt.Errorf("%w: a phone has at most %d old messages", server.ErrBadInput, maxOld)
	}
	p.archive.old += added.old

	next := p.server.Now()
	if len(p.archive.messages) > 0 {
		next = p.archive.messages[0].at
	}
	for i := range slices.Backward(added.messages) {
		m := &added.messages[i]
		if m.at.IsZero() {
			m.at = next.Add(-time.Minute)
		}
		next = m.at
	}
	p.archive.messages = append(added.messages, p.archive.messages...)
	slices.SortStableFunc(p.archive.messages, func(a, b archived) int { return a.at.Compare(b.at) })
	return ids, nil
}
