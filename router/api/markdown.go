package api

import (
	"slices"

	"session-manager/node/account"
	"session-manager/router/internal/markdown"
)

// convertMarkdown converts a message's text and captions to WhatsApp's formatting.
func convertMarkdown(m *account.Message) {
	for _, text := range textsOf(m) {
		m.HashedTexts = append(m.HashedTexts, markdown.ForHash(*text))
		*text = markdown.ToWhatsApp(*text)
	}
}

// withHashedTexts returns a copy of a message that has its HashedTexts in place.
func withHashedTexts(m account.Message) *account.Message {
	m.Album = slices.Clone(m.Album)
	for i, text := range textsOf(&m) {
		*text = m.HashedTexts[i]
	}
	return &m
}

func textsOf(m *account.Message) []*string {
	texts := []*string{&m.Text}
	for i := range m.Album {
		texts = append(texts, &m.Album[i].Caption)
	}
	return texts
}
