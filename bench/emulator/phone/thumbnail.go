package phone

import (
	"bytes"
	"fmt"
	"image"
	"image/jpeg"
	_ "image/png" // phones send and show those too
	"io"
)

const (
	maxThumbnail = 10 << 10   // bytes; it is embedded in each device's copy of the message
	maxDecoded   = 50_000_000 // pixels
	// blackThumbnail is the problem of a thumbnail that shows nothing of its picture or video.
	blackThumbnail = "jpegThumbnail is black"
)

// thumbnail returns a gray JPEG thumbnail.
func thumbnail() []byte {
	picture := image.NewGray(image.Rect(0, 0, 32, 32))
	for i := range picture.Pix {
		picture.Pix[i] = 0x80
	}
	var out bytes.Buffer
	_ = jpeg.Encode(&out, picture, nil) // writing to a buffer can't fail
	return out.Bytes()
}

// thumbnailProblems returns the defects of a thumbnail's format. A missing thumbnail isn't reported.
func thumbnailProblems(picture []byte) (out []string) {
	if len(picture) > 0 && !bytes.HasPrefix(picture, []byte{0xff, 0xd8, 0xff}) {
		out = append(out, "jpegThumbnail is no JPEG")
	}
	if len(picture) > maxThumbnail {
		out = append(out, fmt.Sprintf("jpegThumbnail of %d bytes: want %d at most", len(picture), maxThumbnail))
	}
	return out
}

// isBlack reports whether a JPEG or PNG looks black on a white background.
func isBlack(file interface {
	io.ReaderAt
	Size() int64
}) bool {
	size, _, err := image.DecodeConfig(io.NewSectionReader(file, 0, file.Size()))
	if err != nil || size.Width*size.Height > maxDecoded {
		return false
	}
	picture, _, err := image.Decode(io.NewSectionReader(file, 0, file.Size()))
	if err != nil {
		return false
	}
	const opaque, darkest, samples = 0xffff, 0x1000, 100 // samples is per side
	for y := 0; y < size.Height; y += 1 + size.Height/samples {
		for x := 0; x < size.Width; x += 1 + size.Width/samples {
			if r, g, b, alpha := picture.At(x, y).RGBA(); max(r, g, b)+opaque-alpha > darkest {
				return false
			}
		}
	}
	return true
}
