package send

import (
	"context"
	"fmt"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"golang.org/x/sync/errgroup"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/resolve"
)

// An album is a parent message that announces the number of images and videos, followed by one message for each. The parent is stored
// under the request's key. Each item has a key and an ID that derive from the parent's ID and its position, so a retry on any node sends
// only what is missing.

// albumConcurrency is how many files of an album are prepared at a time.
const albumConcurrency = 4

// albumParent returns the message that opens an album.
func albumParent(items []account.AlbumItem, info *waE2E.ContextInfo) *waE2E.Message {
	var images, videos uint32
	for _, item := range items {
		if item.File.Type == "video" {
			videos++
		} else {
			images++
		}
	}
	return &waE2E.Message{AlbumMessage: &waE2E.AlbumMessage{ExpectedImageCount: &images, ExpectedVideoCount: &videos, ContextInfo: info}}
}

// buildItems uploads all files of an album, so that a bad file fails the request before anything is sent. The first item carries the
// album's quotation and mentions.
func (b *builder) buildItems(ctx context.Context, client *whatsmeow.Client, to types.JID, m *account.Message) ([]*waE2E.Message, error) {
	items := make([]*waE2E.Message, len(m.Album))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(albumConcurrency)
	for i, item := range m.Album {
		single := account.Message{File: &item.File, Text: item.Caption, Expires: m.Expires}
		if i == 0 {
			single.ReplyTo, single.Mentions = m.ReplyTo, m.Mentions
		}
		group.Go(func() error {
			err := b.conn.SafeCall(func() (err error) {
				items[i], err = b.build(ctx, client, to, &single)
				return err
			})
			if err != nil {
				return fmt.Errorf("items[%d]: %w", i, err)
			}
			return nil
		})
	}
	return items, group.Wait()
}

// itemSend returns the record of an album's item.
func (s *Sender) itemSend(m *account.Message, parentID string, index int) account.Send {
	return s.newSend(account.AlbumItemKey(parentID, index), m)
}

// checkNotAlbum rejects the ID of an album's parent. Phones show only the items, so changing the parent has no visible effect.
func (b *builder) checkNotAlbum(ctx context.Context, id string) error {
	_, isAlbum, err := b.sends.StoredSend(ctx, account.AlbumItemKey(id, 0))
	if err == nil && isAlbum {
		return fmt.Errorf("%w: %s is the ID of an album: use the IDs of its items, from message_ids", account.ErrInvalidMessage, id)
	}
	return err
}

// sendItems sends the items of an album whose parent has been acknowledged. The caller holds the send lock, so that no other message
// splits the album.
func (s *Sender) sendItems(
	ctx context.Context, to types.JID, m *account.Message, sent account.Sent, items []*waE2E.Message,
) (account.Sent, error) {
	client, err := s.conn.CurrentClient()
	if err != nil {
		return account.Sent{}, incompleteAlbum(err)
	}
	chat := to
	if to.Server != types.GroupServer {
		chat = addr.Convert(addr.People(ctx, client), to, resolve.UsesPhoneNumbers(client, to))
	}
	association := &waE2E.MessageAssociation{
		AssociationType:  waE2E.MessageAssociation_MEDIA_ALBUM.Enum(),
		ParentMessageKey: client.BuildMessageKey(chat, types.EmptyJID, sent.MessageID),
	}
	for i, content := range items {
		content.MessageContextInfo = &waE2E.MessageContextInfo{MessageAssociation: association}
		d := delivery{sender: s, to: to, content: content, send: s.itemSend(m, sent.MessageID, i)}
		var item account.Sent
		err := d.recordFile(ctx)
		if err == nil {
			item, err = d.run(ctx)
		}
		if err != nil {
			d.recordFailure(ctx, err)
			d.pauseNewChats()
			return account.Sent{}, incompleteAlbum(fmt.Errorf("items[%d]: %w", i, err))
		}
		sent.ItemIDs, sent.Replayed = append(sent.ItemIDs, item.MessageID), sent.Replayed && item.Replayed
	}
	return sent, nil
}

// recallAlbum reports how far an album got whose parent has been acknowledged, and adds the IDs of its items to sent. Items are sent in
// order, so the album is complete if its last item is.
func (s *Sender) recallAlbum(ctx context.Context, m *account.Message, sent *account.Sent) (Progress, error) {
	last, _, err := s.store.StoredSend(ctx, account.AlbumItemKey(sent.MessageID, len(m.Album)-1))
	if err != nil {
		return PartlySent, incompleteAlbum(err)
	}
	if !last.Acked {
		return PartlySent, nil
	}

	for i := range m.Album {
		sent.ItemIDs = append(sent.ItemIDs, s.itemSend(m, sent.MessageID, i).MessageID)
	}
	return Complete, nil
}

// incompleteAlbum returns the error for an album that cause has interrupted. It hides cause from errors.Is, because most errors, and a move
// to another owner, promise that nothing was sent.
func incompleteAlbum(cause error) error { return &account.IncompleteAlbumError{Reason: cause.Error()} }
