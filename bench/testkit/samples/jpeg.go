package samples

import (
	"bytes"
	"image"
	"image/jpeg"
	"slices"
)

// JPEG returns a picture of one shade of gray, where 0 is black.
func JPEG(width, height int, shade byte) []byte {
	picture := image.NewGray(image.Rect(0, 0, width, height))
	for i := range picture.Pix {
		picture.Pix[i] = shade
	}
	var out bytes.Buffer
	_ = jpeg.Encode(&out, picture, nil) // writing to a buffer can't fail
	return out.Bytes()
}

// WithGPS returns a copy of a JPEG with a latitude in its EXIF metadata.
func WithGPS(picture []byte) []byte {
	const long, rational = 4, 5 // TIFF types
	directory := func(tag, kind, count, value uint32) []byte {
		return slices.Concat([]byte{0, 1}, number(tag<<16|kind), number(count), number(value), number(0))
	}
	exif := slices.Concat([]byte("Exif\x00\x00MM\x00*"), number(8),
		directory(0x8825, long, 1, 26), // the offset of the GPS directory
		directory(2, rational, 3, 44),  // the offset of the degrees, minutes and seconds
		number(34), number(1), number(36), number(1), number(13), number(1))
	return slices.Concat(picture[:2], []byte{0xff, 0xe1, 0, byte(2 + len(exif))}, exif, picture[2:])
}
