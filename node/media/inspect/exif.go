package inspect

import (
	"encoding/binary"
	"image"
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

// readOrientation looks for the tag in the first IFD of the EXIF data.
func readOrientation(tiff []byte) orientation {
	if len(tiff) < 8 {
		return upright
	}
	var order binary.ByteOrder = binary.BigEndian
	if string(tiff[:2]) == "II" {
		order = binary.LittleEndian
	}
	at := int64(order.Uint32(tiff[4:]))
	if at+2 > int64(len(tiff)) {
		return upright
	}
	entries := tiff[at+2:]
	for range order.Uint16(tiff[at:]) {
		if len(entries) < 12 {
			break
		}
		const tag, short = 0x0112, 3
		if value := order.Uint16(entries[8:]); order.Uint16(entries) == tag && order.Uint16(entries[2:]) == short && value >= 1 && value <= 8 {
			return orientation(value)
		}
		entries = entries[12:]
	}
	return upright
}
