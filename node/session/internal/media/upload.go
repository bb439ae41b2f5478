package media

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/media/convert"
	"session-manager/node/media/cpulimit"
	"session-manager/node/media/inspect"
	"session-manager/node/media/spool"
	"session-manager/node/media/transfer"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
)

// uploadKinds maps file types to the kinds that the media hosts distinguish.
var uploadKinds = map[inspect.Type]transfer.Kind{
	inspect.Image: transfer.Image, inspect.Sticker: transfer.Image,
	inspect.Video: transfer.Video, inspect.GIF: transfer.Video, inspect.VideoNote: transfer.Video,
	inspect.Audio: transfer.Audio, inspect.Voice: transfer.Audio, inspect.Document: transfer.Document,
}

// BuildMessage uploads a file if necessary, and builds the message for it. It is canceled when the session stops, so
// that the next owner can retry.
func (s *Service) BuildMessage(
	ctx context.Context, client *whatsmeow.Client, f *account.File, caption string, info *waE2E.ContextInfo,
) (*waE2E.Message, error) {
	if f.Of != nil {
		return s.buildFromMessage(ctx, addr.People(ctx, client), f, caption, info)
	}
	if f.MediaID != "" {
		return s.buildFromMediaID(ctx, client, f, caption, info)
	}
	u, err := s.withFile(ctx, f, caption, func(ctx context.Context, f *account.File, opts inspect.Options) (upload, error) {
		return s.uploadOnce(ctx, client, f, opts)
	})
	if err != nil {
		return nil, err
	}
	return Wrap(fileMessage(&u.info, &u.file), caption, info), nil
}

// uploadOnce uploads a file, unless the cache has a recent upload of it.
func (s *Service) uploadOnce(ctx context.Context, client *whatsmeow.Client, f *account.File, opts inspect.Options) (upload, error) {
	return s.shared.uploaded.do(ctx, s.uploadKey(f, opts), func() (upload, error) { return s.upload(ctx, client, f, opts) })
}

func (s *Service) uploadKey(f *account.File, opts inspect.Options) uploadKey {
	return uploadKey{s.conn.Hold.Cliente(), f.SHA256, opts, convert.ModeOf(f.Convert)}
}

// upload prepares and encrypts a file, and uploads it to WhatsApp's media hosts. ctx must come from withSlots.
func (s *Service) upload(ctx context.Context, client *whatsmeow.Client, f *account.File, opts inspect.Options) (upload, error) {
	prepared, err := s.prepare(ctx, f, opts)
	if err != nil {
		return upload{}, err
	}
	defer prepared.Close()
	encrypted, err := s.shared.Config.Spool.Open(fair.HolderOf(ctx))
	if err != nil {
		return upload{}, account.MediaBusy(err)
	}
	defer encrypted.Close()
	encrypted.AllowTotal(f.Size + prepared.Content.Size() + transfer.Overhead)
	file, err := encrypt(ctx, uploadKinds[prepared.Info.Type], prepared.Content, encrypted)
	if errors.Is(err, spool.ErrFull) {
		return upload{}, account.MediaBusy(err)
	} else if err != nil {
		return upload{}, fmt.Errorf("%w: %v", account.ErrUploadFailed, err)
	}
	sent, err := s.sendToHosts(ctx, client, file)
	if err != nil {
		return upload{}, err
	}
	return upload{info: prepared.Info, file: sent, isMakeshift: isOverload(prepared.Skipped)}, nil
}

// sendToHosts uploads a file that is ready. It fails with ErrFileTooLarge, ErrUploadFailed or the error of a broken connection.
func (s *Service) sendToHosts(ctx context.Context, client *whatsmeow.Client, file *transfer.EncryptedFile) (transfer.File, error) {
	uploader := transfer.Client{HTTP: s.conn.HTTP}
	start := time.Now()
	sent, err := uploader.Upload(ctx, s.connectMedia(client), file)
	s.shared.countTransfer(s.conn.Settings(), start, err)

	switch {
	case errors.Is(err, transfer.ErrTooLarge):
		return sent, account.ErrFileTooLarge
	case err != nil && !conn.IsDisconnect(err):
		return sent, fmt.Errorf("%w: %s", account.ErrUploadFailed, s.shared.reportFailure("uploading a file to WhatsApp failed", err.Error()))
	}
	return sent, err
}

func encrypt(ctx context.Context, kind transfer.Kind, f *io.SectionReader, to transfer.Storage) (*transfer.EncryptedFile, error) {
	plain := cpulimit.Reader{R: io.NewSectionReader(f, 0, f.Size()), Holder: fair.HolderOf(ctx)}
	defer plain.Close()
	return transfer.Encrypt(ctx, kind, &plain, to)
}

// connectMedia returns the function that asks WhatsApp where the account may upload.
func (s *Service) connectMedia(client *whatsmeow.Client) transfer.Connect {
	return func(ctx context.Context, renew bool) (hosts transfer.Connection, err error) {
		err = s.conn.SafeCall(func() (err error) {
			hosts, err = conn.MediaHosts(ctx, client, renew)
			return err
		})
		return hosts, err
	}
}
