package inspect

import (
	"cmp"
	"context"
	"encoding/binary"
	"io"
	"math/bits"
	"time"

	"github.com/gabriel-vasile/mimetype"
)

// Identity describes a file in any format, whether or not phones can show it.
type Identity struct {
	Mimetype      string
	Width, Height int           // in pixels; 0 if unknown
	Duration      time.Duration // of MP4, MOV, Ogg Opus, MP3, AAC and AMR; otherwise 0
	Animated      bool          // for WebP
	Streamable    bool          // an MP4 that has one complete index, before its media data
}

// Identify describes size bytes of f. It returns a RejectedError if the file is truncated or corrupt, the context's error, or a read
// error of f.
func Identify(ctx context.Context, f io.ReaderAt, size int64) (Identity, error) {
	in := io.NewSectionReader(contextReaderAt{ctx, f}, 0, size)
	head, err := readHead(in)
	if err != nil {
		return Identity{}, err
	}
	c := readContent(in, mimetype.Detect(head))
	id := Identity{Mimetype: c.mimetype, Width: c.width, Height: c.height, Duration: c.duration, Animated: c.animated}
	if id.Duration == 0 {
		id.Duration = audioDuration(in, c.mimetype)
	}
	rejection, isTruncated := c.checkIntact(in), false
	switch c.mimetype {
	case "video/mp4", "video/3gpp":
		id.Streamable = isStreamable(in)
	case "video/quicktime":
		isTruncated = mp4Problem(in, c.duration > 0) != ""
	case "video/webm", "video/x-matroska", "video/matroska":
		isTruncated = matroskaSize(head) > uint64(size)
	}
	if isTruncated {
		rejection = RejectedError("the file is truncated: it ends before the recording is complete. Create or download the file again")
	}
	return id, cmp.Or(ctx.Err(), rejection)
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
