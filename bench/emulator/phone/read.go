package phone

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/server"
)

// ReadRequest lists messages to mark as read or played.
type ReadRequest struct {
	IDs []string `json:"ids"`
	// To is the chat, and Sender is the author's phone number. Both are optional for messages that the phone has. Chat
	// is an alias of To.
	To     string `json:"to,omitempty"`
	Chat   string `json:"chat,omitempty"`
	Sender string `json:"sender,omitempty"`
	// Type is "read", "played" or "read-self", which only the phone's linked devices get, as if read receipts were turned off. If it is
	// empty, all messages are read and voice notes are also played.
	Type string `json:"type,omitempty"`
}

// Receipt types for user actions.
const (
	receiptRead     = "read"
	receiptReadSelf = "read-self"
	receiptPlayed   = "played"
)

// Read marks messages as read on a phone and sends one receipt per chat and sender. It returns ErrConflict for the
// phone's own messages.
func (ps *Phones) Read(number string, r ReadRequest) error {
	if len(r.IDs) == 0 {
		return fmt.Errorf("%w: ids is empty", server.ErrBadInput)
	}
	if r.Type != "" && r.Type != receiptRead && r.Type != receiptReadSelf && r.Type != receiptPlayed {
		return fmt.Errorf("%w: type %q: want read, read-self or played", server.ErrBadInput, r.Type)
	}
	p, err := ps.find(number)
	if err != nil {
		return err
	}
	var receipts []*readBatch
	add := func(kind, id string, msg outgoing) {
		batch := readBatch{kind: kind, chat: msg.to, author: msg.target.sender}
		i := slices.IndexFunc(receipts, func(s *readBatch) bool {
			return s.kind == batch.kind && s.chat == batch.chat && s.author == batch.author
		})
		if i < 0 {
			i, receipts = len(receipts), append(receipts, &batch)
		}
		receipts[i].ids = append(receipts[i].ids, id)
	}
	for _, id := range r.IDs {
		_, msg, key, err := ps.newChange(number, SendRequest{ID: id, To: cmp.Or(r.To, r.Chat), Sender: r.Sender})
		if err != nil {
			return err
		}
		if key.GetFromMe() {
			return fmt.Errorf("%w: message %s is the phone's own", server.ErrConflict, id)
		}
		add(cmp.Or(r.Type, receiptRead), id, msg)
		p.setRead(msg.target)
		if r.Type == "" && p.isVoice(msg.target) {
			add(receiptPlayed, id, msg)
		}
	}
	for _, s := range receipts {
		receipt := s.receipt()
		p.server.Receipt(p.self, &receipt)
	}
	return nil
}

func (p *Phone) setRead(key messageKey) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if m := p.seen[key]; m != nil {
		m.isRead = true
	}
}

func (p *Phone) isVoice(key messageKey) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	shown := p.shown[key]
	return shown != nil && shown.Type == "voice"
}

// readBatch holds the read or played messages of one author in one chat.
type readBatch struct {
	kind   string
	chat   types.JID
	author string // LID user
	ids    []string
}

func (s *readBatch) receipt() node {
	n := node{Tag: "receipt", Attrs: attrs{"id": s.ids[0], "type": s.kind, "to": s.chat, "t": time.Now().Unix()}}
	if s.chat.Server == types.GroupServer || s.chat == types.StatusBroadcastJID {
		n.Attrs["participant"] = types.NewJID(s.author, types.HiddenUserServer)
	}
	if len(s.ids) > 1 {
		var items []node
		for _, id := range s.ids[1:] {
			items = append(items, node{Tag: "item", Attrs: attrs{"id": id}})
		}
		n.Content = []node{{Tag: "list", Content: items}}
	}
	return n
}
