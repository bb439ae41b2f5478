package inspect

import (
	"context"
	"image"
	"io"
)

// squareQuality is the JPEG quality that Square uses. It yields about 100 KB for a 640 by 640 photograph.
const squareQuality = 85

var squareFormats = pictureFormats{[]string{"image/jpeg", "image/png"}, "JPEG or PNG"}

// Square crops a JPEG or PNG of size bytes to its central square, and returns that as a JPEG of side by side pixels.
// The error is a RejectedError, the context's error, or a read error of f.
func Square(ctx context.Context, f io.ReaderAt, size int64, side int) ([]byte, error) {
	square, err := renderFile(ctx, f, size, squareFormats, func(whole image.Rectangle) (part image.Rectangle, width, height int) {
		length := min(whole.Dx(), whole.Dy())
		from := whole.Min.Add(image.Pt((whole.Dx()-length)/2, (whole.Dy()-length)/2))
		return image.Rectangle{Min: from, Max: from.Add(image.Pt(length, length))}, side, side
	})
	if err != nil {
		return nil, err
	}
	return encodeJPEG(square, squareQuality)
}
