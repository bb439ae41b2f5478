package inspect

import (
	"encoding/binary"
	"image"
	"io"
)

// orientation is the value of the EXIF orientation tag, 1 to 8. It specifies how to rotate or flip an image for
// display.
type orientation uint16

const upright orientation = 1

func (o orientation) swapsAxes() bool { return o >= 5 }

// apply returns the image in its display orientation.
func (o orientation) apply(from *image.RGBA) *image.RGBA {
	if o == upright {
		return from
	}
	w, h := from.Rect.Dx(), from.Rect.Dy()
	to := image.NewRGBA(image.Rect(0, 0, w, h))
	if o.swapsAxes() {
		to = image.NewRGBA(image.Rect(0, 0, h, w))
	}
	for y := range to.Rect.Dy() {
		for x := range to.Rect.Dx() {
			a, b := x, y // the source pixel
			if o.swapsAxes() {
				a, b = y, x
			}
			if o == 2 || o == 3 || o == 7 || o == 8 {
				a = w - 1 - a
			}
			if o == 3 || o == 4 || o == 6 || o == 7 {
				b = h - 1 - b
			}
			to.SetRGBA(x, y, from.RGBAAt(a, b))
		}
	}
	return to
}

// tiffTags holds the tags in the first directory of a TIFF file or of EXIF data. A value is meaningful only if it is a single integer.
type tiffTags map[uint16]uint32

// readTIFF returns the tags that can be read.
func readTIFF(in io.ReaderAt) tiffTags {
	const entrySize, maxEntries, short = 12, 512, 3

	var head [8]byte
	if _, err := in.ReadAt(head[:], 0); err != nil {
		return nil
	}
	var order binary.ByteOrder = binary.BigEndian
	if string(head[:2]) == "II" {
		order = binary.LittleEndian
	}

	directory := make([]byte, 2+maxEntries*entrySize)
	n, _ := in.ReadAt(directory, int64(order.Uint32(head[4:])))

	tags := tiffTags{}
	for i := range min(int(order.Uint16(directory)), (n-2)/entrySize) {
		entry := directory[2+i*entrySize:]
		value := order.Uint32(entry[8:])
		if order.Uint16(entry[2:]) == short {
			value = uint32(order.Uint16(entry[8:]))
		}
		tags[order.Uint16(entry)] = value
	}
	return tags
}

func (t tiffTags) orientation() orientation {
	const tag = 0x0112
	if t[tag] < 1 || t[tag] > 8 {
		return upright
	}
	return orientation(t[tag])
}

// variant returns Identity.Variant for a TIFF file.
func (t tiffTags) variant() string {
	const subfileType, compression, dngVersion = 0x00fe, 0x0103, 0xc612
	const isPreview, oldJPEG, newJPEG = 1, 6, 7

	switch {
	case t[dngVersion] != 0 || t[subfileType]&isPreview != 0:
		return "a raw photo"
	case t[compression] == oldJPEG || t[compression] == newJPEG:
		return "a TIFF with JPEG compression"
	}
	return ""
}

// webpOrientation reads the EXIF chunk of a still WebP.
func webpOrientation(in io.ReaderAt) orientation {
	const maxChunks, prefix = 16, "Exif\x00\x00"

	at := int64(12)
	for range maxChunks {
		var head [8 + len(prefix)]byte // the name and the length, and a prefix that only some programs write
		if _, err := in.ReadAt(head[:], at); err != nil {
			break
		}
		length := int64(binary.LittleEndian.Uint32(head[4:]))
		at += 8

		if string(head[:4]) == "EXIF" {
			if string(head[8:]) == prefix {
				at += int64(len(prefix))
			}
			return readTIFF(io.NewSectionReader(in, at, length)).orientation()
		}
		at += length + length%2
	}
	return upright
}
