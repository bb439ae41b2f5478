package probe

import (
	"bytes"
	"encoding/binary"
	"regexp"
)

// maxMetadata is how much of a top-level metadata box is searched, in bytes.
const maxMetadata = 1 << 20

// iso6709 matches a position as videos store it, such as "-34.6037-058.3816/".
var iso6709 = regexp.MustCompile(`[+-]\d{1,6}\.\d+[+-]\d{1,7}\.\d+`)

// boxHasGPS reports whether an MP4 box holds a position. Padding counts, because a box that was only renamed still reveals its content.
func boxHasGPS(kind string, content []byte) bool {
	switch kind {
	case "moov", "trak":
		for kind, child := range boxes(content) {
			if kind != "moov" && boxHasGPS(kind, child) {
				return true
			}
		}
	case "udta", "meta", "uuid", "free", "skip":
		return findBox(content, "loci") != nil || xmpHasGPS(content) || iso6709.Match(content)
	}
	return false
}

func xmpHasGPS(data []byte) bool { return bytes.Contains(data, []byte("GPSLatitude")) }

// pictureHasGPS reports whether a picture has a position in EXIF or in uncompressed XMP. It searches the whole file, which works for
// every format and includes the secondary pictures that phones append.
func pictureHasGPS(data []byte) bool {
	for magic, order := range map[string]binary.ByteOrder{"II*\x00": binary.LittleEndian, "MM\x00*": binary.BigEndian} {
		for rest := data; ; rest = rest[len(magic):] {
			at := bytes.Index(rest, []byte(magic))
			if at < 0 {
				break
			}
			if rest = rest[at:]; exifHasGPS(rest, order) {
				return true
			}
		}
	}
	return xmpHasGPS(data)
}

// exifHasGPS reports whether a TIFF structure has a GPS directory with a latitude.
func exifHasGPS(tiff []byte, order binary.ByteOrder) bool {
	const gpsDirectory, latitude, entrySize = 0x8825, 2, 12
	// find returns the value of a tag in the directory that pointer refers to, or nil.
	find := func(pointer []byte, tag uint16) []byte {
		if len(pointer) < 4 || int64(order.Uint32(pointer))+2 > int64(len(tiff)) {
			return nil
		}
		directory := tiff[order.Uint32(pointer):]
		for n, entry := order.Uint16(directory), directory[2:]; n > 0 && len(entry) >= entrySize; n, entry = n-1, entry[entrySize:] {
			if order.Uint16(entry) == tag {
				return entry[8:entrySize]
			}
		}
		return nil
	}
	return find(find(tiff[4:], gpsDirectory), latitude) != nil
}
