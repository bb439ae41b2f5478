package convert

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"session-manager/node/media/inspect"
)

// format describes a file format that can be converted.
type format struct {
	demuxer string // ffmpeg's name for it, or heif
	kind    kind
}

// kind is what the files of a format can contain.
type kind int

const (
	sound     kind = iota + 1
	still          // one picture
	animation      // one or more pictures, possibly transparent
	movie          // video, sound or both
)

// heif stands for the formats that heif-convert decodes.
const heif = "heif"

// formats lists the convertible formats by mimetype. It must not include a format that refers to other files, such as a playlist.
var formats = map[string]format{
	"audio/mpeg": {"mp3", sound}, "audio/aac": {"aac", sound}, "audio/amr": {"amr", sound}, "audio/mp4": {"mov", sound},
	"audio/wav": {"wav", sound}, "audio/flac": {"flac", sound}, "audio/aiff": {"aiff", sound},
	"audio/ogg": {"ogg", sound}, "audio/ogg; codecs=opus": {"ogg", sound},

	"image/jpeg": {"jpeg_pipe", still}, "image/png": {"png_pipe", still}, "image/webp": {"webp_pipe", still},
	"image/bmp": {"bmp_pipe", still}, "image/tiff": {"tiff_pipe", still},
	"image/heic": {heif, still}, "image/heif": {heif, still}, "image/avif": {heif, still},

	"image/gif": {"gif", animation},

	"video/mp4": {"mov", movie}, "video/quicktime": {"mov", movie}, "video/3gpp": {"mov", movie}, "video/3gpp2": {"mov", movie},
	"video/webm": {"matroska", movie}, "video/x-matroska": {"matroska", movie}, "video/matroska": {"matroska", movie},
	"video/x-msvideo": {"avi", movie}, "video/ogg": {"ogg", movie},
}

// sourceKinds lists what each type can be made from.
var sourceKinds = map[inspect.Type][]kind{
	inspect.Image: {still, animation}, inspect.Sticker: {still, animation, movie},
	inspect.Audio: {sound, movie}, inspect.Voice: {sound, movie},
	inspect.Video: {animation, movie}, inspect.GIF: {animation, movie}, inspect.VideoNote: {animation, movie},
}

// IsOtherPicture reports whether a mimetype is that of a picture that must be converted to become an image.
func IsOtherPicture(mimetype string) bool {
	return mimetype != "image/jpeg" && mimetype != "image/png" && slices.Contains(sourceKinds[inspect.Image], formats[mimetype].kind)
}

// source is a file to convert.
type source struct {
	inspect.Identity
	format
}

// identify describes a file. It returns the errors of inspect.Identify, along with what is known about the file.
func identify(ctx context.Context, content *io.SectionReader) (source, error) {
	id, err := inspect.Identify(ctx, content, content.Size())
	return source{id, formats[id.Mimetype]}, err
}

// suggestions names formats for each type that work on every node.
var suggestions = map[inspect.Type]string{
	inspect.Image: "JPEG or PNG", inspect.Sticker: "a 512x512 WebP", inspect.Audio: "MP3", inspect.Voice: "Ogg with Opus",
	inspect.Video: "MP4", inspect.GIF: "MP4", inspect.VideoNote: "a square MP4",
}

// convertible describes a file that inspect.File has rejected as a t. It returns a RejectedError if no program could convert the file.
func convertible(ctx context.Context, content *io.SectionReader, t inspect.Type, rejection error) (source, error) {
	from, err := identify(ctx, content)
	switch {
	case ctx.Err() != nil:
		return from, ctx.Err()
	case from.convertsTo(t):
		return from, cmp.Or(err, from.check(t))
	case sourceKinds[t] == nil || slices.Contains([]string{"", "text/html", "application/json"}, from.Mimetype):
		return from, rejection // it names the cause, such as an empty file or a login page
	}
	return from, rejectf("the file is %s, which can't be converted to the type %s. Use a format such as %s, or send it as a document",
		from.Mimetype, t, suggestions[t])
}

func (s source) convertsTo(t inspect.Type) bool { return slices.Contains(sourceKinds[t], s.kind) }

// maxPixels is the size of the largest picture or frame that is decoded. It covers phones' cameras of 64 megapixels.
const maxPixels = 70_000_000

// check returns a RejectedError if a file's headers show that it can't become a t.
func (s source) check(t inspect.Type) error {
	switch {
	case int64(s.Width)*int64(s.Height) > maxPixels:
		return rejectf("the picture is too large at %dx%d pixels. Any file can be sent as a document", s.Width, s.Height)
	case s.Variant != "": // ffmpeg reports success, but produces a blank picture or only the preview
		return rejectf("the file is %s, which can't be converted. Export it as a JPEG, or send it as a document", s.Variant)
	case s.Animated && s.kind == still:
		return rejectf("an animated WebP can't be converted. It can be sent as a sticker if it has 512x512 pixels and at most 500 KB, " +
			"and otherwise as a document")
	case t == inspect.VideoNote:
		return inspect.CheckVideoNote(s.Duration)
	}
	return nil
}

func rejectf(format string, args ...any) error {
	return inspect.RejectedError(fmt.Sprintf(format, args...))
}
