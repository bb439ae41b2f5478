package phone

import (
	"cmp"
	"slices"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/proto/waWeb"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
)

// This file implements HistoryPolicy.Details. Without it, a phone keeps none of them, because a benchmark causes millions of receipts.

// detailed returns the archived message to add details to, or nil.
func (a *archive) detailed(key messageKey) *archived {
	if !a.history.Details {
		return nil
	}

	for i := range slices.Backward(a.messages) {
		if m := &a.messages[i]; (messageKey{m.author, m.id}) == key {
			m.details = cmp.Or(m.details, new(waWeb.WebMessageInfo))
			return m
		}
	}
	return nil
}

// archiveChange keeps a person's latest vote or reaction, or the ID of a deletion. The caller holds p.mu.
func (p *Phone) archiveChange(id string, c *change) {
	m := p.archive.detailed(c.target)
	if m == nil {
		return
	}

	key := &waCommon.MessageKey{RemoteJID: new(m.chat.String()), FromMe: new(c.by.User == p.self.LID.User), ID: &id}
	if m.chat.Server == types.GroupServer && !key.GetFromMe() {
		key.Participant = new(c.by.ToNonAD().String())
	}
	replaces := func(k *waCommon.MessageKey) bool {
		return k.GetFromMe() == key.GetFromMe() && k.GetParticipant() == key.GetParticipant()
	}
	now := p.server.Now()

	switch d := m.details; {
	case m.isRevoked && c.kind == typeRevoke:
		m.details = &waWeb.WebMessageInfo{
			Key: &waCommon.MessageKey{ID: &id}, MessageStubParameters: []string{m.id}, RevokeMessageTimestamp: new(uint64(now.Unix())),
		}
	case c.kind == typeReaction:
		d.Reactions = slices.DeleteFunc(d.Reactions, func(r *waWeb.Reaction) bool { return replaces(r.Key) })
		if c.emoji != "" {
			d.Reactions = append(d.Reactions, &waWeb.Reaction{Key: key, Text: &c.emoji, SenderTimestampMS: new(now.UnixMilli())})
		}
	case c.kind == typeVote:
		d.PollUpdates = slices.DeleteFunc(d.PollUpdates, func(u *waWeb.PollUpdate) bool { return replaces(u.PollUpdateMessageKey) })
		d.PollUpdates = append(d.PollUpdates, &waWeb.PollUpdate{
			PollUpdateMessageKey: key, Vote: &waE2E.PollVoteMessage{SelectedOptions: c.chosen}, SenderTimestampMS: new(now.UnixMilli()),
		})
	}
}

// archiveReceipt keeps another person's receipt for the account's messages, or that a linked device has read theirs.
func (p *Phone) archiveReceipt(n *node) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.archive.history.Details {
		return
	}

	kind := stanza.Text(n, "type")
	by := cmp.Or(stanza.JID(n, "participant"), stanza.JID(n, "from")).ToNonAD()
	for _, id := range server.ReceiptIDs(n) {
		if by == p.self.LID {
			if m := p.seen[messageKey{stanza.JID(n, "recipient").User, id}]; m != nil && kind != "" {
				m.isRead = true
			}
		} else if m := p.archive.detailed(messageKey{p.self.LID.User, id}); m != nil {
			m.addReceipt(by, kind, p.server.Now().Unix())
		}
	}
}

// addReceipt records a person's receipt. Only a message in a direct chat gets a status.
func (m *archived) addReceipt(by types.JID, kind string, at int64) {
	d := m.details
	i := slices.IndexFunc(d.UserReceipt, func(r *waWeb.UserReceipt) bool { return r.GetUserJID() == by.String() })
	if i < 0 {
		i = len(d.UserReceipt)
		d.UserReceipt = append(d.UserReceipt, &waWeb.UserReceipt{UserJID: new(by.String()), ReceiptTimestamp: &at})
	}

	status := waWeb.WebMessageInfo_DELIVERY_ACK
	switch r := d.UserReceipt[i]; kind {
	case receiptRead:
		status = waWeb.WebMessageInfo_READ
		r.ReadTimestamp = cmp.Or(r.ReadTimestamp, &at)
	case receiptPlayed:
		status = waWeb.WebMessageInfo_PLAYED
		r.PlayedTimestamp = cmp.Or(r.PlayedTimestamp, &at)
	}
	if m.chat.Server != types.GroupServer {
		d.Status = max(d.GetStatus(), status).Enum()
	}
}

// addDetails copies the details into a message of the history.
func (m *archived) addDetails(info *waWeb.WebMessageInfo) {
	if m.details != nil {
		info.Key = proto.CloneOf(info.Key) // an edit shares it
		proto.Merge(info, m.details)
	}
}

// countUnanswered sets each chat's unread count to the number of messages since the account last read or answered it. The caller holds
// p.mu.
func (p *Phone) countUnanswered(chats map[string]*waHistorySync.Conversation) {
	for _, m := range p.archive.messages {
		chat := chats[m.chat.String()]
		switch shown := p.seen[messageKey{m.author, m.id}]; {
		case m.isOld, m.isChange, m.isGreeting:
		case m.author == p.self.LID.User, shown != nil && shown.isRead:
			chat.UnreadCount = new(uint32(0))
		default:
			chat.UnreadCount = new(chat.GetUnreadCount() + 1)
		}
	}
}
