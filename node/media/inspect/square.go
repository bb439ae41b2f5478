package inspect

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	"io"

	"github.com/gabriel-vasile/mimetype"
)

// squareQuality is the JPEG quality that Square uses. It yields about 100 KB for a 640 by 640 photograph.
const squareQuality = 85

// Square crops a JPEG or PNG of size bytes to its central square, and returns that as a JPEG of side by side pixels.
// The error is a RejectedError, the context's error, or a read error of f.
func Square(ctx context.Context, f io.ReaderAt, size int64, side int) ([]byte, error) {
	in := io.NewSectionReader(contextReaderAt{ctx, f}, 0, size)
	head := make([]byte, min(size, 3072))
	if _, err := in.ReadAt(head, 0); err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("reading the picture: %w", err)
	}
	kind := mimetype.Detect(head).String()
	if kind != "image/jpeg" && kind != "image/png" {
		return nil, RejectedError("the picture must be a JPEG or PNG, and this file is " + kind)
	}
	p, err := readPicture(in, kind)
	if err == nil && p.tooLarge() {
		return nil, RejectedError(fmt.Sprintf("the picture is too large at %d x %d pixels; the limit is %d pixels", p.width, p.height, maxPixels))
	}
	var square *image.RGBA
	if err == nil {
		square, err = p.cropCenter(ctx, in, side)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if err != nil {
		return nil, RejectedError("the picture can't be decoded: " + err.Error())
	}
	var b bytes.Buffer
	err = jpeg.Encode(&b, square, &jpeg.Options{Quality: squareQuality})
	return b.Bytes(), err
}

// cropCenter decodes the image and returns its largest central square, scaled and in display orientation.
func (p picture) cropCenter(ctx context.Context, in *io.SectionReader, side int) (*image.RGBA, error) {
	if err := decodeMemory.Acquire(ctx, p.cost); err != nil {
		return nil, err
	}
	defer decodeMemory.Release(p.cost)
	ctx, cancel := context.WithTimeout(ctx, decodeTimeout)
	defer cancel()
	square, err := p.render(ctx, in, func(whole image.Rectangle) (part image.Rectangle, width, height int) {
		length := min(whole.Dx(), whole.Dy())
		from := whole.Min.Add(image.Pt((whole.Dx()-length)/2, (whole.Dy()-length)/2))
		return image.Rectangle{Min: from, Max: from.Add(image.Pt(length, length))}, side, side
	})
	if err != nil {
		return nil, err
	}
	return p.orientation.apply(square), nil
}
