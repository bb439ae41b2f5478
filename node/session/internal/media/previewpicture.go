package media

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/media/inspect"
	"session-manager/node/media/transfer"
)

const (
	maxPreviewImageSize = 10e6 // bytes that are fetched
	maxPreviewSide      = 1024 // pixels of the uploaded picture's longer side
	minBannerWidth      = 300  // pixels; a narrower picture is an icon, which looks better beside the title than above it
)

// previewPicture is the picture of a link preview. The zero value is no picture.
type previewPicture struct {
	thumbnail []byte

	// The fields below are set if the picture was uploaded.
	file          *transfer.File
	width, height uint32
	uploadedAt    int64 // Unix time
}

func (p previewPicture) addTo(m *waE2E.ExtendedTextMessage) {
	m.JPEGThumbnail = p.thumbnail
	if p.file == nil {
		return
	}
	m.ThumbnailDirectPath, m.ThumbnailSHA256, m.ThumbnailEncSHA256 = &p.file.DirectPath, p.file.SHA256, p.file.EncSHA256
	m.MediaKey, m.MediaKeyTimestamp = p.file.Key, &p.uploadedAt
	m.ThumbnailWidth, m.ThumbnailHeight = &p.width, &p.height
}

// previewPicture returns the picture for an image, from the cache if possible. If only the upload fails, it returns the thumbnail along
// with the error.
func (s *Service) previewPicture(ctx context.Context, client *whatsmeow.Client, image *account.File) (previewPicture, error) {
	previews, key := s.shared.Previews, previewKey{s.conn.Hold.Cliente(), image.SHA256}
	if image.URL != "" {
		key.sum = sha256.Sum256([]byte(image.URL))
	}
	return previews.pictures.do(ctx, key, func() (previewPicture, error) {
		release, err := acquire(ctx, previews.slots)
		if err != nil {
			return previewPicture{}, err
		}
		defer release()
		return s.loadPreviewPicture(ctx, client, image)
	})
}

func (s *Service) loadPreviewPicture(ctx context.Context, client *whatsmeow.Client, image *account.File) (p previewPicture, err error) {
	content, size := image.Content, image.Size
	if image.URL != "" {
		local, err := s.shared.fetchUpTo(ctx, image.URL, min(maxPreviewImageSize, s.shared.Config.MaxSize))
		if err != nil {
			return p, err
		}
		defer local.Close()
		content, size = local, local.Size()
	}
	jpeg, width, height, err := inspect.Preview(ctx, content, size, maxPreviewSide)
	if err != nil {
		return p, err
	}
	if p.thumbnail, err = inlineThumbnail(ctx, jpeg); err != nil || width < minBannerWidth {
		return p, err
	}
	file, err := s.uploadPreviewPicture(ctx, client, jpeg)
	if err != nil {
		return p, err
	}
	p.file, p.width, p.height, p.uploadedAt = &file, uint32(width), uint32(height), time.Now().Unix()
	return p, nil
}

// inlineThumbnail returns the largest thumbnail of a JPEG that fits into the message. It is all that phones show of an icon.
func inlineThumbnail(ctx context.Context, jpeg []byte) ([]byte, error) {
	for _, side := range []int{140, 96, 64} {
		thumbnail, _, _, err := inspect.Preview(ctx, bytes.NewReader(jpeg), int64(len(jpeg)), side)
		if err != nil || len(thumbnail) <= inspect.MaxThumbnailBytes {
			return thumbnail, err
		}
	}
	return nil, errors.New("the thumbnail is too large")
}

func (s *Service) uploadPreviewPicture(ctx context.Context, client *whatsmeow.Client, jpeg []byte) (transfer.File, error) {
	storage, err := s.shared.Config.Spool.Open(fair.HolderOf(ctx))
	if err != nil {
		return transfer.File{}, account.MediaBusy(err)
	}
	defer storage.Close()
	encrypted, err := transfer.Encrypt(ctx, transfer.LinkPreview, bytes.NewReader(jpeg), storage)
	if err != nil {
		return transfer.File{}, err
	}
	uploader := transfer.Client{HTTP: s.conn.HTTP}
	return uploader.Upload(ctx, s.connectMedia(client), encrypted)
}
