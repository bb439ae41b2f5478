package media

import (
	"context"
	"errors"
	"fmt"
	"io"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/node/account"
	"session-manager/node/media/cpulimit"
	"session-manager/node/media/inspect"
	"session-manager/node/media/spool"
	"session-manager/node/media/transfer"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
)

// kinds are the kinds of files to the media hosts.
var kinds = map[inspect.Type]transfer.Kind{
	inspect.Image: transfer.Image, inspect.Sticker: transfer.Image, inspect.Video: transfer.Video,
	inspect.Audio: transfer.Audio, inspect.Voice: transfer.Audio, inspect.Document: transfer.Document,
}

// BuildMessage uploads a file, and builds the message that shows it. It ends when the session stops: the next owner does it then.
func (s *Service) BuildMessage(
	ctx context.Context, client *whatsmeow.Client, f *account.File, caption string, about *waE2E.ContextInfo,
) (*waE2E.Message, error) {
	if f.Of != nil {
		return s.buildFromMessage(ctx, addr.People(ctx, client), f, caption, about)
	}
	if f.MediaID != "" {
		return s.buildFromMediaID(ctx, client, f, caption, about)
	}
	u, err := s.transfer(ctx, func(ctx context.Context) (upload, error) {
		if f.URL == "" {
			return s.uploadOnce(ctx, client, f, askedOf(f))
		}
		local, err := s.shared.fetch(ctx, f.URL, s.conn.Hold.Cliente().String())
		if err != nil {
			return upload{}, err
		}
		defer local.Close()
		fetched := *f
		fetched.Content, fetched.Size, fetched.SHA256 = local, local.Size(), local.sum
		asked := askedOf(f)
		asked.SourceName, asked.SourceType = local.name, local.mimetype
		return s.uploadOnce(ctx, client, &fetched, asked)
	})
	if err != nil {
		return nil, err
	}
	return Wrap(fileMessage(&u.info, &u.file), caption, about), nil
}

// transfer waits for its turn, and carries a transfer out. It ends when the session stops.
func (s *Service) transfer(ctx context.Context, carryOut func(ctx context.Context) (upload, error)) (upload, error) {
	ctx, end := s.conn.UntilStop(ctx)
	defer end()
	done, err := s.shared.uploads.take(ctx, s.conn.Hold.Cliente())
	if err != nil {
		return upload{}, s.conn.OrStopped(ctx, account.ErrMediaBusy)
	}
	defer done()
	u, err := carryOut(ctx)
	if err != nil {
		return upload{}, s.conn.OrStopped(ctx, err)
	}
	return u, nil
}

// uploadOnce uploads a file, unless that was done lately.
func (s *Service) uploadOnce(ctx context.Context, client *whatsmeow.Client, f *account.File, asked inspect.Asked) (upload, error) {
	return s.shared.uploaded.do(ctx, s.uploadKey(f, asked), func() (upload, error) { return s.upload(ctx, client, f, asked) })
}

func (s *Service) uploadKey(f *account.File, asked inspect.Asked) uploadKey {
	return uploadKey{s.conn.Hold.Cliente(), f.SHA256, asked}
}

// upload brings a file to WhatsApp's media hosts.
func (s *Service) upload(ctx context.Context, client *whatsmeow.Client, f *account.File, asked inspect.Asked) (upload, error) {
	info, err := inspectFile(ctx, f.Content, f.Size, asked)
	if err != nil {
		return upload{}, err
	}
	encrypted, err := s.shared.Config.Spool.Open(s.conn.Hold.Cliente().String())
	if err != nil {
		return upload{}, fmt.Errorf("%w: %v", account.ErrMediaBusy, err)
	}
	defer encrypted.Close()
	sealed, err := encrypt(ctx, kinds[info.Type], f, encrypted)
	if errors.Is(err, spool.ErrFull) {
		return upload{}, fmt.Errorf("%w: %v", account.ErrMediaBusy, err)
	} else if err != nil {
		return upload{}, fmt.Errorf("%w: %v", account.ErrUploadFailed, err)
	}
	to := transfer.Client{HTTP: s.conn.HTTP}
	sent, err := to.Upload(ctx, s.connectMedia(client), sealed)
	switch {
	case errors.Is(err, transfer.ErrTooLarge):
		return upload{}, account.ErrFileTooLarge
	case conn.IsDisconnect(err):
		return upload{}, err
	case err != nil:
		return upload{}, fmt.Errorf("%w: %v", account.ErrUploadFailed, err)
	}
	return upload{info: info, file: sent}, nil
}

func encrypt(ctx context.Context, kind transfer.Kind, f *account.File, to transfer.Storage) (*transfer.Sealed, error) {
	plain := cpulimit.Reader{R: io.NewSectionReader(f.Content, 0, f.Size)}
	defer plain.Close()
	return transfer.Encrypt(ctx, kind, &plain, to)
}

// connectMedia returns the function that asks WhatsApp where the account may upload.
func (s *Service) connectMedia(client *whatsmeow.Client) transfer.Connect {
	return func(ctx context.Context, renew bool) (to transfer.Connection, err error) {
		err = s.conn.SafeCall(func() (err error) {
			to, err = conn.MediaHosts(ctx, client, renew)
			return err
		})
		return to, err
	}
}
