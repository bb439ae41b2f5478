package inspect

import (
	"context"
	"io"
)

// previewQuality is the JPEG quality that Preview uses.
const previewQuality = 75

var previewFormats = pictureFormats{[]string{"image/jpeg", "image/png", "image/gif", "image/webp"}, "JPEG, PNG, GIF or WebP"}

// Preview scales a JPEG, PNG, GIF or still WebP of size bytes down until no side is longer than maxSide pixels. It returns an upright JPEG
// with a white background, and the JPEG's dimensions. The error is a RejectedError, the context's error, or a read error of f.
func Preview(ctx context.Context, f io.ReaderAt, size int64, maxSide int) (jpeg []byte, width, height int, err error) {
	preview, err := renderFile(ctx, f, size, previewFormats, fitWithin(maxSide))
	if err != nil {
		return nil, 0, 0, err
	}
	jpeg, err = encodeJPEG(preview, previewQuality)
	return jpeg, preview.Rect.Dx(), preview.Rect.Dy(), err
}
