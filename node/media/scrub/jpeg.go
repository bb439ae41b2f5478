package scrub

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
)

const jpegSignature = "\xff\xd8\xff"

// JPEG markers.
const (
	startOfFrame = 0xc0 // the lowest marker
	firstRestart = 0xd0
	startOfImage = 0xd8
	endOfImage   = 0xd9
	startOfScan  = 0xda
	app0         = 0xe0
	app1         = 0xe1
	app2         = 0xe2
	app14        = 0xee
	app15        = 0xef
	comment      = 0xfe
)

// keptSegments holds the identifiers of the application segments that decoders need, by marker.
var keptSegments = map[byte]string{app0: "JFIF\x00", app2: "ICC_PROFILE\x00", app14: "Adobe"}

// scrubJPEG removes comments, application segments, and everything after the image. That is where phones append further pictures and the
// video of a motion photo, each with its own location.
func scrubJPEG(f *file) {
	hasScan := false
	nested := 0 // a thumbnail shows up as a nested image if the length of its segment is wrong
	for at := int64(2); !f.isFull(); {
		start, marker, ok := nextMarker(f, at)
		if !ok {
			return
		}
		at = start + 2
		switch {
		case marker == startOfImage:
			nested++
		case marker == endOfImage && nested > 0:
			nested--
		case marker == endOfImage && hasScan:
			f.remove(at, f.size)
			return
		case marker != endOfImage:
			hasScan = hasScan || marker == startOfScan && nested == 0
			length := f.read(at, 2)
			if len(length) < 2 {
				return
			}
			if at += max(2, int64(binary.BigEndian.Uint16(length))); at > f.size {
				return
			}
			scrubSegment(f, marker, start, at)
		}
	}
}

// nextMarker finds the first marker at or after an offset. It skips image data, restart markers and padding.
func nextMarker(f *file, at int64) (start int64, marker byte, ok bool) {
	for {
		b := f.readAtLeast(at, 2)
		if len(b) < 2 {
			return 0, 0, false
		}
		i := bytes.IndexByte(b[:len(b)-1], 0xff)
		if i < 0 {
			at += int64(len(b) - 1)
			continue
		}
		if m := b[i+1]; m >= startOfFrame && m != 0xff && (m < firstRestart || m >= startOfImage) {
			return at + int64(i), m, true
		}
		at += int64(i + 1)
	}
}

// scrubSegment edits the segment from start up to end, which includes its marker and length.
func scrubSegment(f *file, marker byte, start, end int64) {
	if marker != comment && (marker < app0 || marker > app15) {
		return
	}
	body := start + 4
	head := string(f.read(body, min(end-body, 16)))
	if identifier, ok := keptSegments[marker]; ok && strings.HasPrefix(head, identifier) {
		return
	}
	if marker != app1 || !strings.HasPrefix(head, exifPrefix) {
		f.remove(start, end)
		return
	}
	if exif, changed := f.scrubEXIF(body, end); exif == nil {
		f.remove(start, end)
	} else if changed {
		f.replace(start+2, end, slices.Concat(binary.BigEndian.AppendUint16(nil, uint16(2+len(exif))), exif))
	}
}
