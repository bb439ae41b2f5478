package media

import (
	"context"
	"fmt"
	"io"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/media/cpulimit"
	"session-manager/node/media/inspect"
	"session-manager/node/media/transfer"
)

// BuildPost uploads a file unencrypted, and builds the message that shows it in a channel. The post must be sent with the returned handle.
// f must have content or a URL. The upload isn't cached, because a file is rarely posted twice.
func (s *Service) BuildPost(
	ctx context.Context, client *whatsmeow.Client, f *account.File, caption string,
) (m *waE2E.Message, handle string, err error) {
	u, err := s.withFile(ctx, f, caption, func(ctx context.Context, f *account.File, opts inspect.Options) (upload, error) {
		prepared, err := s.prepare(ctx, f, opts)
		if err != nil {
			return upload{}, err
		}
		defer prepared.Close()
		file, err := forChannel(ctx, uploadKinds[prepared.Info.Type], prepared.Content)
		if err != nil {
			return upload{}, fmt.Errorf("%w: %v", account.ErrUploadFailed, err)
		}
		sent, err := s.sendToHosts(ctx, client, file)
		return upload{info: prepared.Info, file: sent}, err
	})
	if err != nil {
		return nil, "", err
	}
	m = fileMessage(&u.info, &u.file)
	fields := attachmentOf(m).(proto.Message).ProtoReflect()
	fields.Clear(fields.Descriptor().Fields().ByName("mediaKeyTimestamp")) // there is no key
	return Wrap(m, caption, nil), u.file.Handle, nil
}

func forChannel(ctx context.Context, kind transfer.Kind, f *io.SectionReader) (*transfer.EncryptedFile, error) {
	plain := cpulimit.Reader{R: io.NewSectionReader(f, 0, f.Size()), Holder: fair.HolderOf(ctx)}
	defer plain.Close()
	return transfer.ForChannel(ctx, kind, &plain, f)
}

// AddPostPreview is like AddPreview, for a text in a channel. The preview has only the small, embedded picture, because the large one is
// encrypted.
func (s *Service) AddPostPreview(ctx context.Context, client *whatsmeow.Client, p *account.LinkPreview, m *waE2E.ExtendedTextMessage) {
	s.AddPreview(ctx, client, p, m)
	m.ThumbnailDirectPath, m.ThumbnailSHA256, m.ThumbnailEncSHA256 = nil, nil, nil
	m.MediaKey, m.MediaKeyTimestamp, m.ThumbnailWidth, m.ThumbnailHeight = nil, nil, nil, nil
}
