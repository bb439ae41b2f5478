package payload

import (
	"strings"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
)

// publicMediaHost serves the unencrypted files of channels to anyone who has their signed path.
const publicMediaHost = "https://mmg.whatsapp.net"

// PublicURL returns the URL of an unencrypted file, or "" if its path is invalid. The URL is always on WhatsApp's media host, whatever the
// author has put into the path.
func PublicURL(directPath string) string {
	if !strings.HasPrefix(directPath, "/") {
		return ""
	}
	return publicMediaHost + directPath
}

// post holds the fields that a channel's post has both in an event and in a list.
type post struct {
	ID       string `json:"id"`
	ServerID int    `json:"server_id"`
	Chat     string `json:"chat"`
	Content
	FileURL *string `json:"file_url"`
	At      string  `json:"timestamp"`
}

// readContent fills in the content of a post, and reports whether phones show it.
func (p *post) readContent(m *waE2E.Message) bool {
	if p.Mentions = []string{}; m == nil {
		return false
	}
	p.read(m, People{})
	if p.Media == nil {
		return p.Type != ""
	}
	p.Media.Thumbnail = false // thumbnails are served from file records, which posts don't have
	if f, ok := Classify(p.file).body.(interface{ GetMediaKey() []byte }); ok && len(f.GetMediaKey()) == 0 {
		p.FileURL = textOrNil(PublicURL(p.Media.path))
	}
	return true
}

// ChannelMessage returns the payload of channel.message, or nil if the post has nothing to show.
func ChannelMessage(e *events.Message, offline bool) []byte {
	p := post{ID: e.Info.ID, ServerID: e.Info.ServerID, Chat: e.Info.Chat.String(), At: Time(e.Info.Timestamp)}
	if !p.readContent(e.Message) {
		return nil
	}
	return encode(struct {
		post
		Edited  bool `json:"edited"`
		Offline bool `json:"offline"`
	}{p, e.Info.Edit == types.EditAttributeAdminEdit, offline})
}

// ListedPost returns a post as GET /channels/{id}/messages shows it, or nil if it was deleted or has nothing to show.
func ListedPost(channel types.JID, m *types.NewsletterMessage) []byte {
	p := post{ID: m.MessageID, ServerID: m.MessageServerID, Chat: channel.String(), At: Time(m.Timestamp)}
	if !p.readContent(m.Message) {
		return nil
	}
	reactions := m.ReactionCounts
	if reactions == nil {
		reactions = map[string]int{}
	}
	return encode(struct {
		post
		Views     int            `json:"views"`
		Reactions map[string]int `json:"reactions"`
	}{p, m.ViewsCount, reactions})
}
