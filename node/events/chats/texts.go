package chats

import (
	"slices"
	"strings"

	"session-manager/node/lib/contactcard"
)

// parts holds the objects of a payload in which a phone shows words.
type parts struct {
	Location    *part   `json:"location"`
	Poll        *part   `json:"poll"`
	LinkPreview *part   `json:"link_preview"`
	Order       *part   `json:"order"`
	Product     *part   `json:"product"`
	Meeting     *part   `json:"event"`
	Invite      *part   `json:"invite"`
	Referral    *part   `json:"referral"`
	Contacts    []*part `json:"contacts"`
	Buttons     []*part `json:"buttons"`
}

// part has the fields of all those objects.
type part struct {
	Name, Title, Description, Body, Section, Address, Phone string

	Options []string
	VCard   string
	URL     string
}

// Texts returns the texts that a phone shows of the message. A quotation belongs to another message, and isn't included.
func (m *Message) Texts() []string {
	texts := []string{m.Text, m.Caption, m.Filename}
	p := m.parts
	if p == nil {
		return texts
	}

	shown := slices.Concat([]*part{p.Location, p.Poll, p.Order, p.Product, p.Meeting, p.Invite, p.Referral}, p.Contacts, p.Buttons)
	if p.LinkPreview != nil && strings.Contains(m.Text, p.LinkPreview.URL) { // an edit may have removed the link
		shown = append(shown, p.LinkPreview)
	}

	for _, one := range shown {
		if one == nil {
			continue
		}
		texts = append(texts, one.Name, one.Title, one.Description, one.Body, one.Section, one.Address, one.Phone)
		texts = append(texts, one.Options...)
		if one.VCard != "" {
			card := contactcard.First(one.VCard)
			texts = append(texts, card.Texts()...)
		}
	}
	return texts
}
