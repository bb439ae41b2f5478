package inspect

import (
	"context"
	"io"
)

const (
	thumbnailSide     = 72        // pixels of a thumbnail's longer side
	maxThumbnailBytes = 5<<10 - 1 // the thumbnail is part of the message, which is encrypted once per device
)

// thumbnail returns a small JPEG of the picture, or nil if it is too large or does not decode.
func (p picture) thumbnail(ctx context.Context, in *io.SectionReader) []byte {
	if p.tooLarge() {
		return nil
	}
	small, err := p.render(ctx, in, fitWithin(thumbnailSide))
	if err != nil {
		return nil
	}
	for _, quality := range []int{50, 30, 10} {
		if b, err := encodeJPEG(small, quality); err == nil && len(b) <= maxThumbnailBytes {
			return b
		}
	}
	return nil
}
