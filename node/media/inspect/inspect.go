// Package inspect extracts the metadata that WhatsApp needs for an outgoing file: its type, mimetype, dimensions,
// duration, thumbnail and waveform. Start at File.
//
// Files are untrusted, so memory use is bounded whatever their headers claim. A truncated image or video can only be
// sent as a document. A complete file that doesn't decode is sent without the missing details.
package inspect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"
)

// Type is how a file is shown in a chat.
type Type string

// The types that callers can ask for.
const (
	Image     Type = "image"
	Video     Type = "video"
	Document  Type = "document"
	Sticker   Type = "sticker"
	Audio     Type = "audio"
	Voice     Type = "voice"      // a recording, shown with its waveform
	GIF       Type = "gif"        // a video that loops without sound
	VideoNote Type = "video_note" // a short square video, shown in a circle
)

// IsVideo reports whether files of this type are videos.
func (t Type) IsVideo() bool { return t == Video || t == GIF || t == VideoNote }

// IsAudio reports whether files of this type hold only sound.
func (t Type) IsAudio() bool { return t == Audio || t == Voice }

// Options holds what the caller has declared about a file.
type Options struct {
	Type     Type   // "" selects the type by content
	Mimetype string // used only for documents; other types are detected from the content
	Filename string // used only for documents

	// SourceName and SourceType come with the file itself: from a multipart part, a web server or an earlier message.
	SourceName, SourceType string
}

// Info is the metadata that WhatsApp needs for a file.
type Info struct {
	Type          Type
	Mimetype      string
	Filename      string        // set for documents; never empty, and without directories or line breaks
	Width, Height int           // display size in pixels; 0 if unknown
	Duration      time.Duration // 0 if unknown
	Thumbnail     []byte        // JPEG, below 5 KB; nil: none
	Waveform      []byte        // 64 values from 0 to 100, for Ogg Opus; nil: none
	Animated      bool          // for stickers
	Pages         int           // for PDF documents; 0 if unknown
}

// RejectedError explains why a file can't be sent as the requested type, and which formats are accepted. Its text is
// meant for API callers.
type RejectedError string

func (r RejectedError) Error() string { return string(r) }

// MaxInlineSize is the size in bytes above which WhatsApp's own clients send any file as a document.
const MaxInlineSize = 16 << 20

// File inspects size bytes of f. The error is a RejectedError, the context's error, or a read error of f.
func File(ctx context.Context, f io.ReaderAt, size int64, opts Options) (Info, error) {
	in := io.NewSectionReader(contextReaderAt{ctx, f}, 0, size)
	head, err := readHead(in)
	if err != nil {
		return Info{}, err
	}
	detected := detect(in, head)
	c := readContent(in, detected)
	t := opts.Type
	if t == "" {
		t = c.defaultType(size)
	}
	if err := c.checkType(t, size); err != nil {
		return Info{}, err
	}
	info := Info{Type: t, Mimetype: c.mimetype, Width: c.width, Height: c.height, Duration: c.duration, Animated: c.animated}
	if c.picture != nil && t != Sticker {
		info.Thumbnail = c.picture.thumbnail(ctx, in)
	}
	var rejection error
	if t == Document {
		info.Filename, info.Mimetype, rejection = labelDocument(in, formatOfContent(in, head, detected, c), opts)
		if c.mimetype == "application/pdf" {
			info.Pages = pdfPages(ctx, in)
		}
	} else if info.Thumbnail == nil { // an image that decodes is intact
		if rejection = c.checkIntact(in); rejection != nil && opts.Type == "" {
			opts.Type = Document // the only way to send a broken file
			return File(ctx, f, size, opts)
		}
	}
	if t == Audio && info.Duration == 0 {
		info.Duration, _ = audioDuration(in, c.mimetype)
	}
	if c.opus != nil && t != Document {
		info.Waveform = c.opus.waveform(in)
	}
	if err := cmp.Or(ctx.Err(), rejection); err != nil { // after the context ends, every file looks truncated
		return Info{}, err
	}
	return info, nil
}

// readHead returns as much of a file as package mimetype examines.
func readHead(in *io.SectionReader) ([]byte, error) {
	if in.Size() <= 0 {
		return nil, RejectedError("the file is empty")
	}
	head := make([]byte, min(in.Size(), 3072))
	if _, err := in.ReadAt(head, 0); err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("reading the file: %w", err)
	}
	return head, nil
}

// contextReaderAt fails once its context ends, which is the only way to stop a decoder.
type contextReaderAt struct {
	ctx context.Context
	io.ReaderAt
}

func (r contextReaderAt) ReadAt(b []byte, at int64) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.ReaderAt.ReadAt(b, at)
}
