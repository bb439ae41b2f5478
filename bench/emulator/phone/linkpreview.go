package phone

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"image/jpeg"
	"io"
	"strings"

	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/bench/emulator/server"
)

// LinkPreview is the card that a phone shows above a text with a link. Its small picture is Content.Thumbnail.
type LinkPreview struct {
	URL         string `json:"url"` // as it occurs in the text
	Title       string `json:"title"`
	Description string `json:"description,omitempty"`
	// Image is the large picture, if the phone could download it. Its Width and Height are what the message declares.
	Image *File `json:"image,omitempty"`
}

// linkPreviewOf returns the preview that a phone shows for a text, or nil.
func linkPreviewOf(m *waE2E.ExtendedTextMessage) *LinkPreview {
	if m.GetTitle() == "" || m.GetMatchedText() == "" || !strings.Contains(m.GetText(), m.GetMatchedText()) {
		return nil
	}
	return &LinkPreview{URL: m.GetMatchedText(), Title: m.GetTitle(), Description: m.GetDescription()}
}

// linkPreviewProblems returns the defects of a text's preview, apart from those in its large picture's file.
func linkPreviewProblems(m *waE2E.ExtendedTextMessage) (out problems) {
	large := m.GetThumbnailDirectPath() != ""
	if m.GetMatchedText()+m.GetTitle()+m.GetDescription() == "" && !large {
		return nil
	}
	out.addIf(m.GetMatchedText() == "", "a link preview without matchedText")
	out.addIf(!strings.Contains(m.GetText(), m.GetMatchedText()), "a link preview whose matchedText isn't in the text")
	out.addIf(m.GetTitle() == "", "a link preview without a title")
	out.addIf(isBlack(bytes.NewReader(m.GetJPEGThumbnail())), blackThumbnail)
	out.addIf(large && len(m.GetJPEGThumbnail()) == 0, "a link preview with a large picture and no jpegThumbnail")
	return out
}

// downloadLinkImage downloads and checks the large picture of a link preview. The caller doesn't hold p.mu.
func (p *Phone) downloadLinkImage(shown *Content, m *waE2E.ExtendedTextMessage) {
	picture := &File{Mimetype: "image/jpeg", Width: int(m.GetThumbnailWidth()), Height: int(m.GetThumbnailHeight())}
	var defects problems
	ref := mediaRef{m.GetThumbnailDirectPath(), m.GetMediaKey(), m.GetThumbnailSHA256(), m.GetThumbnailEncSHA256(), linkKeys}
	found, err := p.download(ref, func(_ decryptedFile, content *io.SectionReader) {
		size, err := jpeg.DecodeConfig(content)
		defects.addIf(err != nil, "it is no JPEG")
		defects.addIf(err == nil && (size.Width != picture.Width || size.Height != picture.Height),
			"it has %d by %d pixels, and declares %d by %d", size.Width, size.Height, picture.Width, picture.Height)
	})
	defects.addIf(err != nil, "%v", err)
	picture.Size, picture.SHA256 = found.size, hex.EncodeToString(found.hash)

	p.mu.Lock()
	defer p.mu.Unlock()
	for _, defect := range defects {
		shown.addProblem("the picture of the link: " + defect)
	}
	if err == nil && shown.LinkPreview != nil {
		updated := *shown.LinkPreview // callers hold copies of the entry
		updated.Image = picture
		shown.LinkPreview = &updated
	}
}

// addLinkPreview adds a preview with a small picture to a text.
func (msg *outgoing) addLinkPreview(preview *LinkPreview) error {
	m := msg.message.GetExtendedTextMessage()
	if preview.URL == "" || preview.Title == "" || !strings.Contains(m.GetText(), preview.URL) {
		return fmt.Errorf("%w: link_preview needs a title, and a url that occurs in the text", server.ErrBadInput)
	}
	m.MatchedText, m.Title, m.Description, m.JPEGThumbnail = &preview.URL, &preview.Title, &preview.Description, thumbnail()
	msg.kind, msg.media = "media", "url"
	return nil
}
