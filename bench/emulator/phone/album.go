package phone

import (
	"fmt"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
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

// albumID returns the ID of the album that a message belongs to, or "".
func albumID(m *waE2E.Message) string {
	for ; m != nil; m = wrapped(m) {
		if in := m.GetMessageContextInfo().GetMessageAssociation(); in.GetAssociationType() == waE2E.MessageAssociation_MEDIA_ALBUM {
			return in.GetParentMessageKey().GetID()
		}
	}
	return ""
}

// isViewOnce reports whether m is a view-once message.
func isViewOnce(m *waE2E.Message) bool {
	for ; m != nil; m = wrapped(m) {
		if m.ViewOnceMessage != nil || m.ViewOnceMessageV2 != nil || m.ViewOnceMessageV2Extension != nil {
			return true
		}
	}
	return false
}
