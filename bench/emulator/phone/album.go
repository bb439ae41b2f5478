package phone

import (
	"cmp"
	"fmt"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/server"
)

// AlbumItems compares the items that an album announces with those that have arrived.
type AlbumItems struct {
	ExpectedImages int `json:"expected_images"`
	ExpectedVideos int `json:"expected_videos"`
	Images         int `json:"images"`
	Videos         int `json:"videos"`
}

// newAlbum returns the message that announces an album. The items are sent separately.
func newAlbum(items []SendRequest, info *waE2E.ContextInfo) (*waE2E.AlbumMessage, error) {
	images, videos := uint32(0), uint32(0)
	for _, item := range items {
		switch {
		case item.Type == "image" && item.File != nil:
			images++
		case item.Type == "video" && item.File != nil:
			videos++
		default:
			return nil, fmt.Errorf("%w: items of an album are images and videos, with a file", server.ErrBadInput)
		}
	}
	if len(items) < 2 {
		return nil, fmt.Errorf("%w: an album of %d items: want 2 or more", server.ErrBadInput, len(items))
	}
	return &waE2E.AlbumMessage{ExpectedImageCount: &images, ExpectedVideoCount: &videos, ContextInfo: info}, nil
}

// sendAlbumItems sends each item of an album as its own message.
func (p *Phone) sendAlbumItems(album outgoing, items []SendRequest) error {
	parent := &waCommon.MessageKey{RemoteJID: proto.String(album.to.String()), FromMe: proto.Bool(true), ID: &album.id}
	for i, item := range items {
		msg := outgoing{id: newMessageID(), to: album.to}
		if err := p.compose(&msg, item); err != nil {
			return err
		}
		msg.message.MessageContextInfo.MessageAssociation = &waE2E.MessageAssociation{
			AssociationType: waE2E.MessageAssociation_MEDIA_ALBUM.Enum(), ParentMessageKey: parent, MessageIndex: proto.Int32(int32(i)),
		}
		if err := p.send(msg); err != nil {
			return err
		}
	}
	return nil
}

// albumKey returns the key of the album that a message belongs to, or nil.
func albumKey(m *waE2E.Message) *waCommon.MessageKey {
	for ; m != nil; m = wrapped(m) {
		if in := m.GetMessageContextInfo().GetMessageAssociation(); in.GetAssociationType() == waE2E.MessageAssociation_MEDIA_ALBUM {
			return cmp.Or(in.GetParentMessageKey(), &waCommon.MessageKey{})
		}
	}
	return nil
}

// joinAlbum counts a message for the album that it names, which may arrive later. The caller holds p.mu.
func (p *Phone) joinAlbum(n *node, sender types.JID, m *waE2E.Message, c *Content) {
	key := albumKey(m)
	if key == nil {
		return
	}
	if key.GetID() == "" || p.target(n, sender, key).sender != sender.User || !p.isChatOf(n, sender, key.GetRemoteJID()) {
		c.Album = ""
		c.addProblem("an album item whose parentMessageKey isn't the key of its sender's message in this chat")
		return
	}
	album := messageKey{sender.User, key.GetID()}
	arrived := p.albums[album]
	switch c.Type {
	case "image":
		arrived.images++
	case "video", "gif":
		arrived.videos++
	default:
		c.addProblem("an album item of type " + c.Type + ": want an image or a video")
	}
	p.albums[album] = arrived
}

// albumCount holds the number of an album's items that have arrived.
type albumCount struct{ images, videos int }

// isChatOf reports whether jid names a stanza's chat from its sender's point of view.
func (p *Phone) isChatOf(n *node, sender types.JID, jid string) bool {
	chat := p.chatOf(n, sender)
	if chat.Server != types.GroupServer && sender.User != p.self.LID.User {
		chat = p.self.LID
	}
	named, err := types.ParseJID(jid)
	if person, ok := p.server.Owner(named); ok {
		named = person.LID
	}
	return err == nil && named == chat
}

// checkAlbum adds the current state of an album to a copy of its entry, or of an item's entry. An album's messages arrive one by one,
// so its problems can disappear. author is a phone number. The caller holds p.mu.
func (p *Phone) checkAlbum(author, id string, c *Content) {
	if c.Album != "" {
		if parent := p.shown[messageKey{server.LIDOf(author), c.Album}]; parent == nil || parent.Type != typeAlbum {
			c.addProblem("an item of an album that the phone doesn't have")
		}
	}
	if c.AlbumItems == nil {
		return
	}
	items, arrived := *c.AlbumItems, p.albums[messageKey{server.LIDOf(author), id}]
	items.Images, items.Videos = arrived.images, arrived.videos
	c.AlbumItems = &items
	if items.Images != items.ExpectedImages || items.Videos != items.ExpectedVideos {
		c.addProblem(fmt.Sprintf("an album of %d images and %d videos that announces %d and %d",
			items.Images, items.Videos, items.ExpectedImages, items.ExpectedVideos))
	}
}
