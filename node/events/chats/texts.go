package chats

import (
	"slices"
	"strings"

	"go.mau.fi/util/ptr"

	"session-manager/node/lib/contactcard"
)

// Texts returns the texts that a phone shows of the message. A quotation belongs to another message, and isn't included.
func (m *Message) Texts() []string {
	if m.state.IsDeleted() {
		return nil
	}

	c := &m.state.Content
	place := ptr.Val(c.Location)
	poll := ptr.Val(c.Poll)
	texts := []string{m.Text, m.Caption, m.Filename, ptr.Val(place.Name), ptr.Val(place.Address), poll.Name}
	texts = append(texts, poll.Options...)

	product := ptr.Val(c.Product)
	event := ptr.Val(c.Event)
	ad := ptr.Val(c.Referral)
	texts = append(texts, ptr.Val(c.Order).Title, product.Title, product.Description, event.Name, event.Description)
	texts = append(texts, ptr.Val(c.Invite).Name, ad.Title, ad.Body)

	for _, contact := range c.Contacts {
		card := contactcard.First(contact.VCard)
		texts = append(texts, contact.Name, ptr.Val(contact.Phone))
		texts = append(texts, card.Texts()...)
	}
	for _, b := range c.Buttons {
		texts = append(texts, b.Title, b.Description, b.Section, b.Phone)
	}

	if p := c.LinkPreview; p != nil && strings.Contains(m.Text, p.URL) { // phones show no preview of a link that the text lacks
		texts = append(texts, p.Title, p.Description)
	}
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}
