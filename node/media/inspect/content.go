package inspect

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/gabriel-vasile/mimetype"
)

// content describes what a file contains, regardless of its name.
type content struct {
	mimetype      string // without parameters, except for Ogg Opus
	extension     string // with its dot, or ""
	width, height int
	duration      time.Duration
	animated      bool
	picture       *picture // nil unless the file is an image that can be decoded
	opus          *opusStream
}

// opusType is the only mimetype with which phones play a voice note.
const opusType = "audio/ogg; codecs=opus"

// mimetypeAliases maps detected mimetypes to the names that WhatsApp uses.
var mimetypeAliases = map[string]string{"audio/x-m4a": "audio/mp4", "video/x-m4v": "video/mp4", "image/apng": "image/png"}

// readContent parses the headers of a file.
func readContent(in *io.SectionReader, found *mimetype.MIME) content {
	kind, _, _ := strings.Cut(found.String(), ";")
	if name := mimetypeAliases[kind]; name != "" {
		kind = name
	}
	c := content{mimetype: kind, extension: found.Extension()}
	switch kind {
	case "image/jpeg", "image/png", "image/gif", "image/webp":
		if p, err := readPicture(in, kind); err == nil {
			c.picture = &p
			c.width, c.height = p.displaySize()
		}
		c.animated = kind == "image/webp" && animatedWebP(in)
	case "video/mp4", "video/3gpp", "audio/mp4", "video/quicktime":
		m := readMovie(in)
		c.width, c.height, c.duration = m.width, m.height, m.duration
		if m.audioOnly && kind != "video/quicktime" { // phone recorders write M4A with a video brand
			c.mimetype, c.extension = "audio/mp4", ".m4a"
		}
	case "audio/ogg", "video/ogg", "application/ogg":
		if s, err := readOpus(in); err == nil {
			c.mimetype, c.extension, c.opus, c.duration = opusType, ".ogg", &s, s.duration()
		}
	}
	return c
}

// supportedMimetypes lists the mimetypes that phones display, by type.
var supportedMimetypes = map[Type][]string{
	Image:     {"image/jpeg", "image/png"},
	Video:     {"video/mp4", "video/3gpp"},
	GIF:       {"video/mp4"},
	VideoNote: {"video/mp4"},
	Audio:     {"audio/mpeg", "audio/mp4", "audio/aac", "audio/amr", opusType},
	Voice:     {opusType},
	Sticker:   {"image/webp"},
}

// formatHints describes the supported formats of each type for error messages.
var formatHints = map[Type]string{
	Image:     "an image must be JPEG or PNG",
	Video:     "a video must be MP4 or 3GPP",
	GIF:       "a GIF must be sent as an MP4 video",
	VideoNote: "a video note must be a square MP4 of at most 60 seconds",
	Audio:     "audio must be MP3, M4A, AAC, AMR or Ogg with Opus",
	Voice:     "a voice note must be Ogg with Opus, ideally 16 kHz mono",
	Sticker:   "a sticker must be a 512x512 WebP of at most 100 KB, or 500 KB if it is animated",
}

// Maximum sizes of stickers in bytes. Phones show larger ones as empty bubbles.
const (
	maxSticker  = 100 << 10
	maxAnimated = 500_000
)

// maxImagePixels is far above what any camera produces. Larger images are made to exhaust the memory of a viewer.
const maxImagePixels = 500_000_000

func (c content) hasTooManyPixels() bool { return int64(c.width)*int64(c.height) > maxImagePixels }

// MaxVideoNote is the maximum duration of a video note.
const MaxVideoNote = time.Minute

// CheckVideoNote returns a RejectedError if a video is too long for a video note. It tolerates the padding that encoders add.
func CheckVideoNote(duration time.Duration) error {
	if seconds := duration.Round(time.Second); seconds > MaxVideoNote {
		return RejectedError("the video is longer than 60 seconds, the limit for a video note. Shorten it, or send it as a video")
	}
	return nil
}

func (c content) isSticker(size int64) bool {
	limit := int64(maxSticker)
	if c.animated {
		limit = maxAnimated
	}
	return c.mimetype == "image/webp" && c.width == 512 && c.height == 512 && size <= limit
}

// defaultType chooses the type of a file whose sender specified none.
func (c content) defaultType(size int64) Type {
	if size > MaxInlineSize || c.picture != nil && c.hasTooManyPixels() {
		return Document
	}
	if c.isSticker(size) {
		return Sticker
	}
	for _, t := range []Type{Image, Video, Audio} {
		if slices.Contains(supportedMimetypes[t], c.mimetype) {
			return t
		}
	}
	return Document
}

// checkType returns a RejectedError if phones can't display the file as t.
func (c content) checkType(t Type, size int64) error {
	switch {
	case t == Document:
		return nil
	case supportedMimetypes[t] == nil:
		return RejectedError(fmt.Sprintf("unknown type %q; use image, video, gif, video_note, document, sticker, audio or voice", t))
	case c.mimetype == "text/html" || c.mimetype == "application/json":
		return RejectedError(fmt.Sprintf("the file is %s, probably a login page or an error message. Check how it is downloaded", c.mimetype))
	case !slices.Contains(supportedMimetypes[t], c.mimetype):
		return RejectedError(fmt.Sprintf("the file is %s; without conversion, %s. Any file can be sent as a document",
			c.mimetype, formatHints[t]))
	case t == Sticker && !c.isSticker(size):
		return RejectedError(fmt.Sprintf("the file has %dx%d pixels and %d bytes; %s", c.width, c.height, size, formatHints[t]))
	case t == Image && c.hasTooManyPixels():
		return RejectedError(fmt.Sprintf("the image is too large at %dx%d pixels. Any file can be sent as a document", c.width, c.height))
	case t == VideoNote && c.width != c.height:
		return RejectedError(fmt.Sprintf("the video has %dx%d pixels; %s", c.width, c.height, formatHints[t]))
	case t == VideoNote:
		return CheckVideoNote(c.duration)
	}
	return nil
}
