package media

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"mime"
	"path"

	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/node/account"
	"session-manager/node/media/inspect"
)

// inspectOptions returns the type and the names that a request specifies for its file.
func inspectOptions(f *account.File) inspect.Options {
	opts := inspect.Options{
		Type: inspect.Type(f.Type), Mimetype: f.Mimetype, Filename: f.Filename, SourceName: inspect.NameInDisposition(f.Disposition),
	}
	// Unless the caller named the file in a field, Filename is the base name that mime/multipart took from the part.
	// Forwarding between nodes replaces invalid UTF-8 in it, and so does the conversion to runes.
	_, parameters, _ := mime.ParseMediaType(f.Disposition)
	if string([]rune(f.Filename)) == string([]rune(path.Base(parameters["filename"]))) {
		opts.Filename = ""
	}
	return opts
}

// storedInspectOptions is like inspectOptions for the file of an earlier message, which supplies the defaults.
func storedInspectOptions(f *account.File, stored attachment) inspect.Options {
	return inspect.Options{
		Type: inspect.Type(f.Type), Mimetype: cmp.Or(f.Mimetype, stored.GetMimetype()), Filename: f.Filename,
		SourceName: nameOf(stored), SourceType: stored.GetMimetype(),
	}
}

// relabel sets the name and the media type of a document that is sent again without an upload. It does nothing for other messages. It
// downloads the document only if the known names and types are inconclusive.
func (s *Service) relabel(ctx context.Context, m *waE2E.Message, f *account.File, record account.FileRecord) error {
	d := m.DocumentMessage
	if d == nil {
		return nil
	}
	opts := storedInspectOptions(f, d)
	name, mimetype, isCertain := inspect.Label(opts)
	if !isCertain {
		u, err := s.withUploadSlot(ctx, func(ctx context.Context) (u upload, err error) {
			content, err := s.shared.Fetch(ctx, s.conn.Hold.Cliente(), s.conn.Settings(), record.Message)
			if err != nil {
				return u, err
			}
			defer content.Close()
			u.info, err = inspect.File(ctx, content, content.Size, opts)
			return u, fileError(err)
		})
		switch {
		case err == nil:
			name, mimetype = u.info.Filename, u.info.Mimetype
		case errors.Is(err, account.ErrFileTooLarge): // this node can't download it, but the recipient can
		default:
			return err
		}
	}
	d.FileName, d.Title, d.Mimetype = &name, &name, &mimetype
	return nil
}

// nameOf returns the name of a message's file without directories, or "" if it has none.
func nameOf(att attachment) string {
	document, _ := att.(*waE2E.DocumentMessage)
	return inspect.CleanName(cmp.Or(document.GetFileName(), document.GetTitle()))
}

// downloadName returns the name under which a message's file is downloaded. Only documents have names of their own. Other files get one
// such as voice-1a2b3c4d.ogg, because many programs, including transcription services, recognize a file by its extension.
func downloadName(att attachment) string {
	kind, usualType := inspect.Document, ""
	switch v := att.(type) {
	case *waE2E.ImageMessage:
		kind, usualType = inspect.Image, "image/jpeg"
	case *waE2E.VideoMessage:
		kind, usualType = inspect.Video, "video/mp4"
	case *waE2E.StickerMessage:
		kind, usualType = inspect.Sticker, "image/webp"
	case *waE2E.AudioMessage:
		if kind = inspect.Audio; v.GetPTT() {
			kind, usualType = inspect.Voice, "audio/ogg"
		}
	}
	name := cmp.Or(nameOf(att), generatedName(string(kind), att.GetFileSHA256()))
	return inspect.DownloadName(inspect.DownloadName(name, att.GetMimetype()), usualType) // the second call helps if the type is unknown
}

// generatedName returns a name without an extension that differs between files.
func generatedName(kind string, sum []byte) string {
	return kind + "-" + hex.EncodeToString(sum[:min(len(sum), 4)])
}
