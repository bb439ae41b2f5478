// Package scrub removes the location and other private metadata from photos and videos, without decoding or copying them. Start at
// Metadata.
//
// Every camera maker has its own place for private data, so wherever a format allows it, this package lists what to keep instead of what
// to remove.
package scrub

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// Metadata returns a view of a JPEG, PNG, WebP, MP4 or MOV file without its private metadata. The view reads from in, and keeps whatever
// affects rendering: the orientation, the color profile and a sticker's pack data. A picture becomes shorter; a video keeps its size.
//
// A file without such metadata, or in another format, is returned byte for byte. So is the part of a malformed file that can't be parsed.
// The only errors are read errors of in.
func Metadata(in io.ReaderAt, size int64) (*io.SectionReader, error) {
	f := &file{source: source{in: in, size: size}}
	switch head := string(f.read(0, 12)); {
	case len(head) < 12:
	case strings.HasPrefix(head, jpegSignature):
		scrubJPEG(f)
	case strings.HasPrefix(head, pngSignature):
		scrubPNG(f)
	case head[:4] == "RIFF" && head[8:] == "WEBP":
		scrubWebP(f)
	case slices.Contains(firstBoxes, head[4:8]):
		scrubMP4(f)
	}
	if f.err != nil {
		return nil, fmt.Errorf("reading the file's metadata: %w", f.err)
	}
	return f.view(), nil
}
