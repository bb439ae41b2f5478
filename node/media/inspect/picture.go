package inspect

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/gif"
	"image/jpeg"
	"image/png"
	"io"
	"time"

	"golang.org/x/image/draw"
	"golang.org/x/image/webp"
	"golang.org/x/sync/semaphore"
)

// Limits on decoding for a thumbnail. A few kinds of images reach the memory limit before the pixel limit: a
// progressive JPEG without chroma subsampling at 21 megapixels, and a PNG with 16 bits per channel at 26.
const (
	maxPixels         = 40_000_000
	maxSide           = 1 << 16       // longer strips would make the scaler's buffer large
	maxMemory         = 8 * maxPixels // bytes for all images that are decoded concurrently
	thumbnailSide     = 72            // pixels of a thumbnail's longer side
	maxThumbnailBytes = 5<<10 - 1     // the thumbnail is part of the message, which is encrypted once per device

	// decodeTimeout stops decoding that could take hours: a JPEG may have any number of tiny scans that each cover the
	// whole image.
	decodeTimeout = 20 * time.Second
)

var decodeMemory = semaphore.NewWeighted(maxMemory)

// picture holds information from the header of an image.
type picture struct {
	width, height int // as stored
	orientation   orientation
	cost          int64 // upper bound on the memory for decoding, in bytes
	decode        func(io.Reader) (image.Image, error)
}

// readPicture reads the header of a JPEG, PNG, GIF or WebP image.
func readPicture(in *io.SectionReader, kind string) (picture, error) {
	config, p := jpeg.DecodeConfig, picture{orientation: upright, decode: decodeJPEG}
	memory := 8.0 // bytes per pixel; PNG's interlace passes and WebP's alpha channel need temporary images
	switch kind {
	case "image/jpeg":
		h := readJPEG(in)
		p.orientation, memory = h.orientation, h.memory
	case "image/png":
		config, p.decode = png.DecodeConfig, png.Decode
	case "image/gif":
		config, p.decode = gif.DecodeConfig, gif.Decode
	case "image/webp":
		config, p.decode = webp.DecodeConfig, webp.Decode
	}
	c, err := config(bufio.NewReader(io.NewSectionReader(in, 0, in.Size())))
	if err != nil {
		return picture{}, err
	}
	switch {
	case c.ColorModel == color.RGBA64Model || c.ColorModel == color.NRGBA64Model: // PNG with 16 bits per channel
		memory = 12
	// The decoder makes a converted copy.
	case kind == "image/jpeg" && (c.ColorModel == color.CMYKModel || c.ColorModel == color.RGBAModel):
		memory += 4
	}
	p.width, p.height, p.cost = c.Width, c.Height, int64(memory*float64(c.Width)*float64(c.Height))
	return p, nil
}

// decodeJPEG also decodes a complete image that lacks only its end marker, as phones do.
func decodeJPEG(r io.Reader) (image.Image, error) {
	return jpeg.Decode(io.MultiReader(r, bytes.NewReader([]byte{0xff, endOfImage})))
}

// displaySize returns the width and height after the orientation is applied.
func (p picture) displaySize() (width, height int) {
	if p.orientation.swapsAxes() {
		return p.height, p.width
	}
	return p.width, p.height
}

// tooLarge reports whether the image exceeds the limits on decoding.
func (p picture) tooLarge() bool {
	return p.width <= 0 || p.height <= 0 || p.width > maxSide || p.height > maxSide || p.width*p.height > maxPixels || p.cost > maxMemory
}

// thumbnail returns a small JPEG of the picture, or nil if it is too large or does not decode.
func (p picture) thumbnail(ctx context.Context, in *io.SectionReader) []byte {
	if p.tooLarge() || decodeMemory.Acquire(ctx, p.cost) != nil {
		return nil
	}
	defer decodeMemory.Release(p.cost)
	ctx, cancel := context.WithTimeout(ctx, decodeTimeout)
	defer cancel()
	small, err := p.scale(ctx, in)
	if err != nil {
		return nil
	}
	small = p.orientation.apply(small)
	for _, quality := range []int{50, 30, 10} {
		var b bytes.Buffer
		if err := jpeg.Encode(&b, small, &jpeg.Options{Quality: quality}); err == nil && b.Len() <= maxThumbnailBytes {
			return b.Bytes()
		}
	}
	return nil
}

// scale decodes the image and scales it to thumbnail size.
func (p picture) scale(ctx context.Context, in *io.SectionReader) (small *image.RGBA, err error) {
	return p.render(ctx, in, func(whole image.Rectangle) (part image.Rectangle, width, height int) {
		longer := max(whole.Dx(), whole.Dy(), thumbnailSide) // small images aren't enlarged
		return whole, max(1, whole.Dx()*thumbnailSide/longer), max(1, whole.Dy()*thumbnailSide/longer)
	})
}

// render decodes the image and scales the part that choose selects onto a white background.
func (p picture) render(
	ctx context.Context, in *io.SectionReader, choose func(whole image.Rectangle) (part image.Rectangle, width, height int),
) (to *image.RGBA, err error) {
	defer recoverDecoder(&err)
	whole, err := p.decode(contextReader{ctx, bufio.NewReaderSize(io.NewSectionReader(in, 0, in.Size()), 64<<10)})
	if err != nil {
		return nil, err
	}
	if whole.Bounds().Empty() {
		return nil, errors.New("the picture is empty")
	}
	part, width, height := choose(whole.Bounds())
	to = image.NewRGBA(image.Rect(0, 0, width, height))
	draw.Draw(to, to.Bounds(), image.NewUniform(color.White), image.Point{}, draw.Src)
	draw.BiLinear.Scale(to, to.Bounds(), whole, part, draw.Over, nil)
	return to, nil
}

// contextReader fails once its context ends, even if the underlying reader has buffered data.
type contextReader struct {
	ctx context.Context
	io.Reader
}

func (r contextReader) Read(b []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.Reader.Read(b)
}

// recoverDecoder converts a decoder's panic to an error. An untrusted file must not end the process, and with it all
// its accounts.
func recoverDecoder(err *error) {
	if r := recover(); r != nil {
		*err = fmt.Errorf("the decoder failed: %v", r)
	}
}

// animatedWebP reports whether the extended header announces an animation.
func animatedWebP(in io.ReaderAt) bool {
	var head [21]byte // RIFF, size, WEBP, VP8X, size, flags
	_, err := in.ReadAt(head[:], 0)
	return err == nil && string(head[12:16]) == "VP8X" && head[20]&2 != 0
}
