package inspect

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"io"
	"math/bits"
	"time"
)

// Identity describes a file in any format, whether or not phones can show it.
type Identity struct {
	Mimetype      string
	Type          Type          // what the file can be sent as without conversion, provided that it is intact
	Width, Height int           // in pixels; 0 if unknown
	Duration      time.Duration // of MP4, MOV, Ogg Opus, MP3, AAC and AMR; otherwise 0
	Animated      bool          // for WebP and GIF
	Streamable    bool          // an MP4 that has one complete index, before its media data
	AudioOnly     bool          // a MOV, WebM or Matroska file without video
	Channels      int           // of Ogg Opus; otherwise 0
	Joined        bool          // several MP3 or Ogg Opus files in one, for which players show the length of the first
	Orientation   int           // the EXIF orientation of WebP and TIFF, 1 to 8; otherwise 0
	Variant       string        // describes a TIFF whose first image isn't an ordinary bitmap, such as "a raw photo"
}

// Identify describes size bytes of f. It returns a RejectedError if the file is truncated or corrupt, the context's error, or a read
// error of f.
func Identify(ctx context.Context, f io.ReaderAt, size int64) (Identity, error) {
	in := io.NewSectionReader(contextReaderAt{ctx, f}, 0, size)
	head, err := readHead(in)
	if err != nil {
		return Identity{}, err
	}
	c := readContent(in, detect(in, head))
	id := Identity{Mimetype: c.mimetype, Width: c.width, Height: c.height, Duration: c.duration, Animated: c.animated}
	id.Type = c.defaultType(size)
	if id.Duration == 0 {
		id.Duration, id.Joined = audioDuration(in, c.mimetype)
	}

	rejection, isTruncated := c.checkIntact(in), false
	switch c.mimetype {
	case "video/mp4", "video/3gpp":
		id.Streamable = isStreamable(in)
	case "video/quicktime":
		isTruncated = mp4Problem(in, c.duration > 0) != ""
		id.AudioOnly = readMovie(in).audioOnly
	case "video/webm", "video/x-matroska", "video/matroska":
		isTruncated = matroskaSize(head) > uint64(size)
		id.AudioOnly = hasMatroskaCodec(head, "A_") && !hasMatroskaCodec(head, "V_")
	case opusType:
		id.Channels = c.opus.channels
		id.Joined = c.opus.chained
	case "image/gif":
		id.Animated = animatedGIF(in)
	case "image/webp":
		id.Orientation = int(webpOrientation(in))
	case "image/tiff":
		tags := readTIFF(in)
		id.Orientation = int(tags.orientation())
		id.Variant = tags.variant()
	}

	if isTruncated {
		rejection = RejectedError("the file is truncated: it ends before the recording is complete. Create or download the file again")
	}
	return id, cmp.Or(ctx.Err(), rejection)
}

// IdentifyByName describes a file whose content isn't available, according to its declared type or its name.
func IdentifyByName(opts Options) Identity {
	c := claimsOf(opts)
	if len(c.formats) == 0 {
		return Identity{Type: Document}
	}

	claimed := c.formats[0].mimetype
	if claimed == "audio/ogg" {
		claimed = opusType
	}
	return Identity{Mimetype: claimed, Type: content{mimetype: claimed}.defaultType(0), Animated: claimed == "image/gif"}
}

// hasMatroskaCodec reports whether the beginning of a Matroska or WebM file has a track whose codec's name starts with prefix.
func hasMatroskaCodec(head []byte, prefix string) bool {
	const codecID = 0x86 // followed by one byte of length
	for at := range len(head) - 2 {
		if head[at] == codecID && bytes.HasPrefix(head[at+2:], []byte(prefix)) {
			return true
		}
	}
	return false
}

// isStreamable reports whether an MP4's index precedes its media data, and the file isn't fragmented.
func isStreamable(in *io.SectionReader) bool {
	hasIndex := false
	for at, left := int64(0), maxBoxes; left > 0; left-- {
		var head [8]byte
		if _, err := in.ReadAt(head[:], at); err != nil {
			break
		}
		switch string(head[4:]) {
		case "moov":
			hasIndex = true
		case "mdat":
			return hasIndex
		case "moof":
			return false
		}
		at += max(8, int64(binary.BigEndian.Uint32(head[:]))) // only media data needs a size of 64 bits
	}
	return false
}

// matroskaSize returns the size that a Matroska or WebM file declares for its first two elements, the header and the segment. It returns
// 0 if the size is unknown, as in a browser's recording.
func matroskaSize(head []byte) uint64 {
	const idSize = 4
	var end uint64
	for range 2 {
		if end+idSize+8 > uint64(len(head)) {
			return 0
		}
		// The leading zeros give the length of the size field, which has 7 bits of value for each byte. All ones mean unknown.
		field := binary.BigEndian.Uint64(head[end+idSize:])
		length := min(bits.LeadingZeros64(field)+1, 8)
		unknown := uint64(1)<<(7*length) - 1
		size := field >> (64 - 8*length) & unknown
		if size == unknown {
			return 0
		}
		end += idSize + uint64(length) + size
	}
	return end
}
