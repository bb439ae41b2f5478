package outbox

import (
	"encoding/json"
	"fmt"
	"slices"

	"session-manager/node/account"
)

// storedMessage is the format of the column message. The JSON of an account.Message leaves out the fields that must not affect a
// request's hash, so those are stored beside it. The contents of files are in outbox_files.
type storedMessage struct {
	Message      account.Message      `json:"message"`
	LinkPreview  *account.LinkPreview `json:"link_preview,omitempty"`
	Files        []storedFile         `json:"files,omitempty"`          // in the order of Message.Files
	NameFromCard []bool               `json:"name_from_card,omitempty"` // in the order of Message.Contacts
	QuoteOwnOnly bool                 `json:"quote_own_only,omitempty"`
}

type storedFile struct {
	Disposition []byte `json:"disposition,omitempty"` // a header, which need not be UTF-8
	OwnOnly     bool   `json:"own_only,omitempty"`
}

func encodeMessage(m *account.Message) ([]byte, error) {
	s := storedMessage{Message: *m, LinkPreview: m.LinkPreview, QuoteOwnOnly: m.ReplyTo != nil && m.ReplyTo.OwnOnly}
	for f := range m.Files() {
		s.Files = append(s.Files, storedFile{[]byte(f.Disposition), f.OwnOnly})
	}
	for _, card := range m.Contacts {
		s.NameFromCard = append(s.NameFromCard, card.NameFromCard)
	}
	return json.Marshal(&s)
}

func decodeMessage(data []byte) (account.Message, error) {
	var s storedMessage
	err := json.Unmarshal(data, &s)
	m, files := &s.Message, slices.Collect(s.Message.Files())
	if err != nil || len(files) != len(s.Files) || len(m.Contacts) != len(s.NameFromCard) {
		return account.Message{}, fmt.Errorf("an outbox item has an invalid message: %v", err)
	}
	m.LinkPreview = s.LinkPreview
	for i, f := range files {
		f.Disposition, f.OwnOnly = string(s.Files[i].Disposition), s.Files[i].OwnOnly
	}
	for i := range m.Contacts {
		m.Contacts[i].NameFromCard = s.NameFromCard[i]
	}
	if m.ReplyTo != nil {
		m.ReplyTo.OwnOnly = s.QuoteOwnOnly
	}
	return *m, nil
}
