package convert

import (
	"context"
	"io"

	"session-manager/node/media/inspect"
)

// maxChosenVideo is the size in bytes up to which a recording counts as a video. It exceeds the limit of other media, because phones
// record that much in seconds, and a document would keep its GPS position.
const maxChosenVideo = 64 << 20

// For returns the programs that may convert a file in a mode.
func (p Programs) For(mode Mode) Programs {
	if mode == Never {
		return Programs{}
	}
	return p
}

// ChooseType returns the type that suits a file's content. A file is a document if it is large or damaged, or if it needs a conversion
// that these programs can't do. ChooseType runs no program. The error is the context's, or a read error.
func (p Programs) ChooseType(ctx context.Context, content *io.SectionReader, hasCaption bool) (inspect.Type, error) {
	if content.Size() > maxChosenVideo {
		return inspect.Document, nil
	}

	from, err := identify(ctx, content)
	if isRejected(err) && from.Type == inspect.Image { // phones show a picture that lacks only its end marker
		_, err = inspect.File(ctx, content, content.Size(), inspect.Options{Type: inspect.Image})
	}
	if isRejected(err) {
		return inspect.Document, nil
	}

	chosen := p.choose(from, hasCaption)
	if content.Size() > inspect.MaxInlineSize && chosen != inspect.Video {
		chosen = inspect.Document
	}
	return chosen, err
}

// ChooseTypeByName is like ChooseType, for a file whose content isn't available yet.
func (p Programs) ChooseTypeByName(opts inspect.Options, hasCaption bool) inspect.Type {
	id := inspect.IdentifyByName(opts)
	return p.choose(source{id, formats[id.Mimetype]}, hasCaption)
}

// choose avoids audio and stickers for a file with a caption, because phones wouldn't show it.
func (p Programs) choose(from source, hasCaption bool) inspect.Type {
	t := from.Type
	if t == inspect.Document || t == inspect.Sticker && hasCaption {
		t = p.typeAfterConversion(from)
	}

	if t == inspect.Audio && hasCaption {
		return inspect.Document
	}
	return t
}

func (p Programs) typeAfterConversion(from source) inspect.Type {
	switch {
	case from.demuxer == "", p.FFmpeg == "", from.demuxer == heif && p.HEIF == "", from.check(inspect.Image) != nil:
		return inspect.Document
	case from.Mimetype == "image/tiff": // usually a scan, which would lose all pages but the first
		return inspect.Document
	case from.kind == sound || from.AudioOnly:
		return inspect.Audio
	case from.kind == movie:
		return inspect.Video
	case from.Animated:
		return inspect.GIF
	}
	return inspect.Image
}
