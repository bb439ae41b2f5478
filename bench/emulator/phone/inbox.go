package phone

import (
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
)

// accept displays a decrypted message. Like a real phone, it silently drops a message whose ID it has already seen.
// Messages from the account's own devices are listed as sent. The caller holds p.mu.
func (p *Phone) accept(n *node, key messageKey, sender types.JID, message *waE2E.Message) {
	delete(p.retries, key)

	if stanza.JID(n, "from") == types.StatusBroadcastJID {
		p.acceptStatus(n, key, sender, message)
		return
	}
	inGroup := stanza.JID(n, "from").Server == types.GroupServer
	own := sender.User == p.self.LID.User && (inGroup || message.GetDeviceSentMessage() != nil)
	if p.seen[key] != nil {
		if !own {
			p.countCopy(key, sender)
		}
		p.checkCopy(key, message)
		return
	}
	m := &Message{ID: key.id, From: p.numberOf(sender), FromDevice: p.deviceName(sender), Name: stanza.Text(n, "notify"),
		At: p.server.Now(), Copies: 1}
	if inGroup {
		m.Chat = stanza.JID(n, "from").String()
	}
	p.seen[key] = m
	if p.applyTimerMessage(n, sender, message) {
		return
	}
	if reason := whyHidden(n, sender, message, own); reason != "" {
		p.recordEvent(referee.KindHidden, sender, key.id, reason)
		return
	}
	detail, listed := p.read(n, key, sender, message, m)
	m.Reportable = p.checkToken(n, sender, message, &m.Content)
	m.checkWrapper(message)
	switch {
	case !listed:
	case own:
		c := &SentCopy{ID: m.ID, To: m.Chat, FromDevice: m.FromDevice, At: m.At, Content: m.Content}
		if !inGroup {
			c.To = stanza.JID(n, "peer_recipient_pn").User
		}
		p.copies = append(p.copies, c)
		p.show(n, key, &c.Content, message)
	default:
		p.inbox = append(p.inbox, m)
		p.show(n, key, &m.Content, message)
	}
	if !own {
		p.recordEvent(referee.KindInbox, sender, key.id, detail)
	}
}

// read fills in a message's content. listed is false if the message only modifies one that is already displayed.
func (p *Phone) read(n *node, key messageKey, sender types.JID, message *waE2E.Message, into *Message) (detail string, listed bool) {
	c, err := p.readChange(n, sender, message)
	if c == nil {
		into.Content = contentOf(message, p.numberOf)
		if sender.Device != 0 && message.Conversation == nil { // other phones are emulated, and plain text has no defects to check for
			into.validate(n, message, into.Chat != "")
		}
		p.joinAlbum(n, sender, message, &into.Content)
		p.checkTimer(n, sender, key.id, &into.Content)
		return "", true
	}
	detail = c.kind + " of " + c.target.id
	if err != nil {
		p.recordEvent(referee.KindUndecryptable, sender, key.id, err.Error())
	} else {
		isApplied := p.apply(n, key.id, c)
		p.archiveChange(key.id, c)
		if isApplied {
			return detail, false
		}
	}
	into.Content = c.entry(p.numberOf)
	switch {
	case err != nil:
		into.addProblem("the phone can't decrypt this " + c.kind)
	case c.kind == typeVote:
		p.countOwnPollVote(c, into)
	case (c.kind == typePin || c.kind == typeUnpin) && !p.hasSent(c.target):
		into.addProblem("the key of this " + c.kind + " names no message that the phone has")
	}
	if err == nil && p.sent[c.target.id] == nil {
		p.early[c.target] = append(p.early[c.target], c) // the target may still arrive
	}
	return detail, true
}

// show registers a message as a target for changes, and applies those that arrived before it.
func (p *Phone) show(n *node, key messageKey, c *Content, message *waE2E.Message) {
	p.shown[key] = c
	if message.Conversation == nil { // plain text has no file
		p.downloading = true
		p.downloads = append(p.downloads, pendingDownload{key, c, message})
	}
	if s := messageSecret(message); s != nil {
		p.secrets[key] = s
	}
	for _, pending := range p.early[key] {
		p.apply(n, key.id, pending)
	}
	delete(p.early, key)
}

func (p *Phone) countCopy(key messageKey, sender types.JID) {
	p.seen[key].Copies++
	p.recordEvent(referee.KindCopy, sender, key.id, "")
}
