package phone

import (
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
)

// Status is an entry in a phone's list of statuses, which includes those that its own linked devices have posted.
type Status struct {
	Message
	// Background and TextColor are ARGB values such as "#FF128C7E". Font is the name in WhatsApp's protocol, such as "SYSTEM_BOLD".
	Background string `json:"background,omitempty"`
	TextColor  string `json:"text_color,omitempty"`
	Font       string `json:"font,omitempty"`
	// Setting is the audience that the sender has declared: contacts, allowlist, denylist, or empty.
	Setting string `json:"setting,omitempty"`
}

// StatusRequest is a text status that a phone posts.
type StatusRequest struct {
	To   []string `json:"to"` // phone numbers
	Text string   `json:"text"`
}

// Statuses returns the statuses that a phone has received, oldest first. Like Inbox, it waits for pending stanzas.
func (ps *Phones) Statuses(number string) ([]Status, error) {
	return entries(ps, number, func(p *Phone) []*Status { return p.statuses }, func(*Phone, *Status) {})
}

// ViewStatus opens a status on a phone, which sends a read receipt to its author. It returns ErrNotFound if the phone doesn't show the
// status, and ErrConflict if it is the account's own.
func (ps *Phones) ViewStatus(number, id string) error {
	p, err := ps.find(number)
	if err != nil {
		return err
	}
	statuses, err := ps.Statuses(number)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(statuses, func(s Status) bool { return s.ID == id && !s.Revoked })
	switch {
	case i < 0:
		return fmt.Errorf("%w: phone %s shows no status %s", server.ErrNotFound, number, id)
	case statuses[i].From == p.self.Number:
		return fmt.Errorf("%w: status %s is the phone's own", server.ErrConflict, id)
	}
	batch := readBatch{kind: receiptRead, chat: types.StatusBroadcastJID, author: server.LIDOf(statuses[i].From), ids: []string{id}}
	p.server.Receipt(p.self, new(batch.receipt()))
	return nil
}

// PostStatus posts a text status from a phone to the given people and to its own linked devices, and returns its ID.
func (ps *Phones) PostStatus(number string, r StatusRequest) (string, error) {
	p, err := ps.find(number)
	if err != nil {
		return "", err
	}
	if len(r.To) == 0 || r.Text == "" {
		return "", fmt.Errorf("%w: to and text are required", server.ErrBadInput)
	}
	var targets []types.JID
	for _, to := range r.To {
		person, err := p.server.Find(to)
		if err != nil {
			return "", err
		}
		for _, device := range p.targets(person.LID) {
			if !slices.Contains(targets, device) {
				targets = append(targets, device)
			}
		}
	}
	msg := outgoing{id: newMessageID(), to: types.StatusBroadcastJID, message: &waE2E.Message{
		ExtendedTextMessage: &waE2E.ExtendedTextMessage{Text: &r.Text, BackgroundArgb: proto.Uint32(0xFF000000)},
	}}
	bundles := p.lockWithKeys(targets)
	content, err := p.encryptGroup(msg, targets, bundles)
	p.mu.Unlock()
	if err != nil {
		return "", err
	}
	n := msg.stanza()
	n.Content = append(content, node{Tag: "meta", Attrs: attrs{"status_setting": "allowlist"}})
	if code := p.server.Send(p.self, msg.to, n); code != 0 {
		return "", fmt.Errorf("%w: the server rejected the status with %d", server.ErrConflict, code)
	}
	return msg.id, nil
}

// acceptStatus lists a status or applies its deletion. Neither appears in a chat. The caller holds p.mu.
func (p *Phone) acceptStatus(n *node, key messageKey, sender types.JID, message *waE2E.Message) {
	if p.seen[key] != nil {
		p.countCopy(key, sender)
		p.checkCopy(key, message)
		return
	}
	s := &Status{
		Message: Message{
			ID: key.id, From: p.numberOf(sender), FromDevice: p.deviceName(sender), Name: stanza.Text(n, "notify"), At: p.server.Now(), Copies: 1,
		},
		Setting: statusSetting(n),
	}
	p.seen[key] = &s.Message
	if c, _ := p.readChange(n, sender, message); c != nil {
		if c.kind != typeRevoke || s.Setting != "" {
			p.recordEvent(referee.KindClientError, sender, key.id, "a change to a status must be a revoke without status_setting")
		} else if !p.apply(n, key.id, c) {
			p.early[c.target] = append(p.early[c.target], c)
		}
		return
	}
	s.Content = contentOf(message, p.numberOf)
	s.validate(n, message, false)
	if s.Type == "text" {
		s.readStyle(unwrap(message).GetExtendedTextMessage())
	}
	p.statuses = append(p.statuses, s)
	p.show(n, key, &s.Content, message)
}

func statusSetting(n *node) string {
	for _, meta := range n.GetChildrenByTag("meta") {
		if setting := stanza.Text(&meta, "status_setting"); setting != "" {
			return setting
		}
	}
	return ""
}

// readStyle fills in the colors and the font of a text status. text is nil for a plain conversation.
func (s *Status) readStyle(text *waE2E.ExtendedTextMessage) {
	if text.GetBackgroundArgb()>>24 == 0 {
		s.addProblem("a text status without a visible background")
		return
	}
	s.Background, s.Font = fmt.Sprintf("#%08X", text.GetBackgroundArgb()), text.GetFont().String()
	if text.TextArgb != nil {
		s.TextColor = fmt.Sprintf("#%08X", text.GetTextArgb())
	}
}
