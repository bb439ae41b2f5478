package inspect

import (
	"bufio"
	"bytes"
	"image"
	"image/color"
	"image/gif"
	"image/jpeg"
	"image/png"
	"io"

	"golang.org/x/image/webp"
)

// Limits on decoding. Only an ordinary JPEG reaches the pixel limit. Other images reach the memory limit first: a PNG, GIF or WebP at 40
// megapixels, a PNG with 16 bits per channel at 26, and a progressive JPEG at 42, or at 21 without chroma subsampling.
const (
	maxPixels = 70_000_000  // enough for a phone's 64-megapixel camera
	maxSide   = 1 << 16     // longer strips would make the scaler's buffer large
	maxMemory = 320_000_000 // bytes for all images that are decoded concurrently
)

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
		p.orientation = webpOrientation(in)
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
	return jpeg.Decode(io.MultiReader(&scanLimiter{from: r}, bytes.NewReader([]byte{0xff, endOfImage})))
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

// animatedWebP reports whether the extended header announces an animation.
func animatedWebP(in io.ReaderAt) bool {
	var head [21]byte // RIFF, size, WEBP, VP8X, size, flags
	_, err := in.ReadAt(head[:], 0)
	return err == nil && string(head[12:16]) == "VP8X" && head[20]&2 != 0
}

// animatedGIF reports whether a GIF has at least two of the blocks that hold a frame's delay.
func animatedGIF(in *io.SectionReader) bool {
	r := bufio.NewReaderSize(io.NewSectionReader(in, 0, in.Size()), 64<<10)
	for frames := 0; frames < 2; {
		if _, err := r.ReadSlice('!'); err != nil && err != bufio.ErrBufferFull {
			return false
		}
		if b, err := r.Peek(8); err == nil && string(b[:2]) == "\xf9\x04" && b[6] == 0 && (b[7] == ',' || b[7] == '!') {
			frames++
		}
	}
	return true
}
