package payload

import (
	"cmp"
	"encoding/hex"
	"net/url"

	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/node/account"
)

// MaxThumbnail is the size of the largest thumbnail that is kept, in bytes. Phones' own are smaller.
const MaxThumbnail = 5 << 10

// Media describes a file on WhatsApp's servers. Fields that the sender omitted are zero.
type Media struct {
	Type      string  `json:"type,omitempty"` // image, video, document, ...; only where that isn't the type of the message
	Mimetype  string  `json:"mimetype"`
	Filename  *string `json:"filename"`
	Size      uint64  `json:"size"`   // bytes
	SHA256    string  `json:"sha256"` // of the file, hexadecimal
	URL       *string `json:"url"`    // null if the file can't be downloaded through the API
	Seconds   uint32  `json:"seconds,omitempty"`
	Width     uint32  `json:"width,omitempty"` // pixels
	Height    uint32  `json:"height,omitempty"`
	Animated  bool    `json:"animated,omitempty"`   // a GIF, which is a video, or an animated sticker
	VideoNote bool    `json:"video_note,omitempty"` // a round video
	Voice     bool    `json:"voice,omitempty"`
	ViewOnce  bool    `json:"view_once,omitempty"`
	Thumbnail bool    `json:"thumbnail,omitempty"` // a thumbnail is available at URL with thumbnail=1

	path string // path on WhatsApp's media hosts
}

// file is implemented by all kinds of media.
type file interface {
	GetMimetype() string
	GetFileLength() uint64
	GetFileSHA256() []byte
	GetDirectPath() string
}

// attach makes f the file of the message.
func (c *Content) attach(f file) {
	c.Media = mediaOf(f)
	switch f := f.(type) {
	case *waE2E.ImageMessage:
		c.Media.Type, c.file = "image", &waE2E.Message{ImageMessage: f}
	case *waE2E.VideoMessage:
		c.Media.Type, c.file = "video", &waE2E.Message{VideoMessage: f}
	case *waE2E.StickerMessage:
		c.Media.Type, c.file = "sticker", &waE2E.Message{StickerMessage: f}
	case *waE2E.DocumentMessage:
		c.Media.Type, c.file = "document", &waE2E.Message{DocumentMessage: f}
		c.Media.Filename = textOrNil(cmp.Or(f.GetFileName(), f.GetTitle()))
	case *waE2E.AudioMessage:
		c.Media.Type, c.file = "audio", &waE2E.Message{AudioMessage: f}
		if f.GetPTT() {
			c.Media.Type = "voice"
		}
	}
}

func mediaOf(f file) *Media {
	m := &Media{Mimetype: f.GetMimetype(), Size: f.GetFileLength(), SHA256: hex.EncodeToString(f.GetFileSHA256()), path: f.GetDirectPath()}
	if f, ok := f.(interface{ GetSeconds() uint32 }); ok {
		m.Seconds = f.GetSeconds()
	}
	if f, ok := f.(interface {
		GetWidth() uint32
		GetHeight() uint32
	}); ok {
		m.Width, m.Height = f.GetWidth(), f.GetHeight()
	}
	if f, ok := f.(interface{ GetViewOnce() bool }); ok {
		m.ViewOnce = f.GetViewOnce()
	}
	if f, ok := f.(interface{ GetJPEGThumbnail() []byte }); ok {
		m.Thumbnail = len(f.GetJPEGThumbnail()) > 0 && len(f.GetJPEGThumbnail()) <= MaxThumbnail
	}
	switch f := f.(type) {
	case *waE2E.VideoMessage:
		m.Animated = f.GetGifPlayback()
	case *waE2E.StickerMessage:
		m.Animated = f.GetIsAnimated()
	case *waE2E.AudioMessage:
		m.Voice = f.GetPTT()
	}
	return m
}

// setMediaURL sets the download URL of the message's file. The URL includes the sender because another person may
// choose the same ID.
func (m *Message) setMediaURL() {
	if m.Media == nil || m.Media.path == "" || !account.IsMessageID(m.ID) {
		return
	}
	at := m.people.BaseURL + "/messages/" + m.ID + "/media?sender=" + url.QueryEscape(m.From)
	m.Media.URL = &at
}
