package media

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/media/inspect"
)

// Callers of the Cloud API routes upload a file first and send it later by its media ID, possibly as another type.
// Received files have media IDs too.

// Upload uploads a file to WhatsApp's media hosts and stores its keys. It returns the errors of BuildMessage and of the
// store.
func (s *Service) Upload(ctx context.Context, c *account.Upload) error {
	if err := s.conn.Admit(); err != nil {
		return err
	}
	defer s.conn.Leave()
	current := s.conn.Current()
	client, own := current.Client, current.Own
	if client == nil || len(own) == 0 {
		return account.ErrNotReady
	}
	u, err := s.withUploadSlot(ctx, func(ctx context.Context) (upload, error) {
		return s.uploadOriginal(ctx, client, c.File)
	})
	if err != nil {
		return s.conn.CheckError(err)
	}
	f, ok := newRecord(&types.MessageInfo{
		ID: c.ID, Timestamp: time.Now(), MessageSource: types.MessageSource{Sender: own[0].ToNonAD(), IsFromMe: true},
	}, fileMessage(&u.info, &u.file))
	if !ok {
		return fmt.Errorf("%w: the media host returned no location", account.ErrUploadFailed)
	}
	return s.store.PutFile(ctx, f)
}

// uploadOriginal uploads a file unchanged, because it may be sent as a document later. If it would have to be changed to be sent as a
// picture or a video, it is uploaded as a document, so that buildFromMediaID doesn't reuse the upload for those types.
func (s *Service) uploadOriginal(ctx context.Context, client *whatsmeow.Client, f account.File) (upload, error) {
	opts := inspectOptions(&f)
	wouldChange, err := s.shared.converter.WouldChange(ctx, s.convertRequest(ctx, &f, opts))
	if err != nil {
		return upload{}, fileError(err)
	}
	if wouldChange {
		opts.Type = inspect.Document
	}
	f.Convert = new(false)
	return s.uploadOnce(ctx, client, &f, opts)
}

// buildFromMediaID builds a message with the file of a media ID. It uploads the file again if the type differs, or if
// WhatsApp may delete it soon.
func (s *Service) buildFromMediaID(
	ctx context.Context, client *whatsmeow.Client, f *account.File, caption string, info *waE2E.ContextInfo,
) (*waE2E.Message, error) {
	id, ok := cloudapi.ParseMediaID(f.MediaID)
	if !ok || id.Cliente != s.conn.Hold.Cliente() {
		return nil, account.ErrNoFile
	}
	source, err := s.store.ResolveMediaID(ctx, id)
	if err != nil {
		return nil, err
	}
	record, err := s.findRecord(ctx, source.MessageID, source.Sender)
	if err != nil {
		return nil, err
	}
	m := new(waE2E.Message)
	if id.IsUpload && !record.Mine || proto.Unmarshal(record.Message, m) != nil || attachmentOf(m) == nil {
		return nil, account.ErrNoFile
	}
	if err := checkFileAccess(f, record); err != nil {
		return nil, err
	}
	if reused := reuseAs(m, inspect.Type(f.Type)); reused != nil && time.Since(uploadedAt(m, record.At)) <= MaxReuseAge {
		if err := s.relabel(ctx, reused, f, record); err != nil {
			return nil, err
		}
		return Wrap(reused, caption, info), nil
	}
	u, err := s.uploadStored(ctx, client, f, attachmentOf(m), record, id.IsUpload)
	if err != nil {
		return nil, err
	}
	return Wrap(fileMessage(&u.info, &u.file), caption, info), nil
}

// uploadStored downloads a recorded file and uploads it again as f specifies. See fetchStored for isUpload.
func (s *Service) uploadStored(
	ctx context.Context, client *whatsmeow.Client, f *account.File, stored attachment, record account.FileRecord, isUpload bool,
) (upload, error) {
	file, opts := account.File{Convert: f.Convert}, storedInspectOptions(f, stored)
	copy(file.SHA256[:], stored.GetFileSHA256())
	return s.withUploadSlot(ctx, func(ctx context.Context) (upload, error) {
		return s.shared.uploaded.do(ctx, s.uploadKey(&file, opts), func() (upload, error) {
			content, err := s.fetchStored(ctx, record, isUpload)
			if err != nil {
				return upload{}, err
			}
			defer content.Close()
			file.Content, file.Size = content, content.Size
			return s.upload(ctx, client, &file, opts)
		})
	})
}

// fetchStored downloads a recorded file. If WhatsApp has deleted it, fetchStored requests it from the phone, unless it
// came from Upload, in which case the phone never had it.
func (s *Service) fetchStored(ctx context.Context, f account.FileRecord, isUpload bool) (*account.ReceivedFile, error) {
	content, err := s.shared.Fetch(ctx, s.conn.Hold.Cliente(), s.conn.Settings(), f.Message)
	gone, ok := errors.AsType[*account.GoneError](err)
	if !ok || isUpload {
		return content, err
	}
	if err := s.Reupload(ctx, &account.Reupload{MessageID: f.MessageID, Sender: f.Sender, Path: gone.Command.Path}); err != nil {
		return nil, err
	}
	if f, err = s.findRecord(ctx, f.MessageID, f.Sender); err != nil {
		return nil, err
	}
	return s.shared.Fetch(ctx, s.conn.Hold.Cliente(), s.conn.Settings(), f.Message)
}

// checkFileAccess returns ErrReceivedFile if the caller may use only the account's own files, and another person sent this one.
func checkFileAccess(f *account.File, record account.FileRecord) error {
	if f.OwnOnly && !record.Mine {
		return account.ErrReceivedFile
	}
	return nil
}
