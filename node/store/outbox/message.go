package outbox

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"session-manager/node/account"
)

// storedMessage is the format of the column message. The JSON of an account.Message leaves out the fields that must not affect a
// request's hash, so those are stored beside it. The contents of files are in outbox_files.
type storedMessage struct {
	Message      account.Message      `json:"message"`
	LinkPreview  *account.LinkPreview `json:"link_preview,omitempty"`
	Files        []storedFile         `json:"files,omitempty"`          // in the order of filesOf
	NameFromCard []bool               `json:"name_from_card,omitempty"` // in the order of Message.Contacts
	QuoteOwnOnly bool                 `json:"quote_own_only,omitempty"`
	QuoteGroups  []string             `json:"quote_groups,omitempty"`
	Origin       account.Origin       `json:"origin,omitempty"`
}

type storedFile struct {
	Disposition []byte `json:"disposition,omitempty"` // a header, which need not be UTF-8
	OwnOnly     bool   `json:"own_only,omitempty"`
	AutoType    bool   `json:"auto_type,omitempty"`
}

// filesOf returns the files of a message, followed by the image of its link preview.
func filesOf(m *account.Message) []*account.File {
	files := slices.Collect(m.Files())
	if m.LinkPreview != nil && m.LinkPreview.Image != nil {
		files = append(files, m.LinkPreview.Image)
	}
	return files
}

func encodeMessage(m *account.Message) ([]byte, error) {
	s := storedMessage{Message: *m, LinkPreview: m.LinkPreview, Origin: m.Origin}
	if m.ReplyTo != nil {
		s.QuoteOwnOnly = m.ReplyTo.OwnOnly
		s.QuoteGroups = m.ReplyTo.ReadableGroups
	}
	for _, f := range filesOf(m) {
		s.Files = append(s.Files, storedFile{[]byte(f.Disposition), f.OwnOnly, f.AutoType})
	}
	for _, card := range m.Contacts {
		s.NameFromCard = append(s.NameFromCard, card.NameFromCard)
	}
	return json.Marshal(&s)
}

// DecodeContent returns the content of a value of the column message.
func DecodeContent(data []byte) (account.Content, error) {
	m, err := decodeMessage(data)
	content := m.Content()
	content.CallbackData = m.CallbackData
	return content, err
}

func decodeMessage(data []byte) (account.Message, error) {
	var s storedMessage
	if err := json.Unmarshal(data, &s); err != nil {
		return account.Message{}, fmt.Errorf("decode the message of an outbox item: %w", err)
	}
	m := &s.Message
	m.LinkPreview = s.LinkPreview
	m.Origin = s.Origin
	files := filesOf(m)
	if len(files) != len(s.Files) || len(m.Contacts) != len(s.NameFromCard) {
		return account.Message{}, errors.New("the message of an outbox item doesn't match the details of its files or cards")
	}
	for i, f := range files {
		f.Disposition, f.OwnOnly = string(s.Files[i].Disposition), s.Files[i].OwnOnly
		f.AutoType = s.Files[i].AutoType
	}
	for i := range m.Contacts {
		m.Contacts[i].NameFromCard = s.NameFromCard[i]
	}
	if m.ReplyTo != nil {
		m.ReplyTo.OwnOnly = s.QuoteOwnOnly
		m.ReplyTo.ReadableGroups = s.QuoteGroups
	}
	return *m, nil
}
