package inspect

import (
	"context"
	"io"
)

// The limits of a thumbnail.
const (
	ThumbnailSide     = 72        // pixels of a thumbnail's longer side
	MaxThumbnailBytes = 5<<10 - 1 // the thumbnail is part of the message, which is encrypted once per device
)

// thumbnail returns a small JPEG of the picture, or nil if it is too large or does not decode.
func (p picture) thumbnail(ctx context.Context, in *io.SectionReader) []byte {
	if p.tooLarge() {
		return nil
	}
	small, err := p.render(ctx, in, fitWithin(ThumbnailSide))
	if err != nil {
		return nil
	}
	for _, quality := range []int{50, 30, 10} {
		if b, err := encodeJPEG(small, quality); err == nil && len(b) <= MaxThumbnailBytes {
			return b
		}
	}
	return nil
}
