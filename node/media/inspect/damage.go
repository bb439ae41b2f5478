package inspect

import (
	"bufio"
	"encoding/binary"
	"hash/crc32"
	"io"
	"slices"
)

// checkIntact returns a RejectedError if phones can't show or play a file because it is incomplete or corrupt. A
// recording in Ogg, MP3, AAC or AMR that ends early passes, because it plays up to that point.
func (c content) checkIntact(in *io.SectionReader) error {
	var problem string
	switch c.mimetype {
	case "image/jpeg":
		problem = jpegProblem(in)
	case "image/png":
		problem = pngProblem(in)
	case "image/webp":
		problem = webpProblem(in)
	case "video/mp4", "video/3gpp", "audio/mp4":
		problem = mp4Problem(in, c.duration > 0)
	case "audio/mpeg":
		var start [10]byte
		if n, _ := in.ReadAt(start[:], 0); int64(id3Size(start[:n])) >= in.Size() {
			problem = "the MP3 is truncated: it ends before its audio begins"
		}
	case opusType:
		if c.opus.packets == 0 {
			problem = "the Ogg file is truncated or empty: it contains no audio"
		}
	}
	if problem == "" {
		return nil
	}
	return RejectedError(problem + ". Create or download the file again")
}

// JPEG markers.
const (
	startOfScan = 0xda
	endOfImage  = 0xd9
)

// jpegProblem looks for the marker that ends the image. Cameras append other data after it, and embed thumbnails with their own markers.
func jpegProblem(in *io.SectionReader) string {
	const truncated = "the JPEG is truncated: it ends before the image is complete"
	r := bufio.NewReaderSize(io.NewSectionReader(in, 2, in.Size()), 64<<10)
	hasScan := false
	for {
		if _, err := r.ReadSlice(0xff); err == bufio.ErrBufferFull {
			continue
		}
		next, _ := r.Peek(3)
		switch {
		case len(next) > 0 && next[0] == endOfImage && hasScan:
			return ""
		case len(next) > 0 && next[0] == endOfImage:
			return "the JPEG is corrupt: it contains no image"
		case len(next) < 3:
			return truncated
		case next[0] < 0xc0, next[0] >= 0xd0 && next[0] <= 0xd8, next[0] == 0xff: // image data, a marker without a length, or padding
			continue
		}
		hasScan = hasScan || next[0] == startOfScan
		if _, err := r.Discard(1 + int(binary.BigEndian.Uint16(next[1:]))); err != nil {
			return truncated
		}
	}
}

// pngProblem reads the chunks up to the last one, and verifies the checksums of those that decoders need.
func pngProblem(in *io.SectionReader) string {
	const truncated = "the PNG is truncated: it ends before the image is complete"
	r := bufio.NewReaderSize(io.NewSectionReader(in, 8, in.Size()), 64<<10)
	sum := crc32.NewIEEE()
	for hasData := false; ; {
		var head [8]byte // length and name
		if _, err := io.ReadFull(r, head[:]); err != nil {
			return truncated
		}
		name := string(head[4:])
		if name == "IEND" && hasData {
			return ""
		} else if name == "IEND" {
			return "the PNG is corrupt: it contains no image"
		}
		hasData = hasData || name == "IDAT"
		sum.Reset()
		_, _ = sum.Write(head[4:])
		for left := int64(binary.BigEndian.Uint32(head[:])); left > 0; {
			part, err := r.Peek(int(min(left, int64(r.Size()))))
			if err != nil {
				return truncated
			}
			_, _ = sum.Write(part)
			_, _ = r.Discard(len(part))
			left -= int64(len(part))
		}
		if _, err := io.ReadFull(r, head[:4]); err != nil {
			return truncated
		}
		if (name == "IHDR" || name == "IDAT") && binary.BigEndian.Uint32(head[:]) != sum.Sum32() {
			return "the PNG is corrupt: a checksum doesn't match"
		}
	}
}

// webpProblem compares the file's size with the size in its header.
func webpProblem(in *io.SectionReader) string {
	var head [8]byte
	if _, err := in.ReadAt(head[:], 0); err != nil || int64(binary.LittleEndian.Uint32(head[4:]))+8 > in.Size() {
		return "the WebP is truncated: it ends before the image is complete"
	}
	return ""
}

// mp4Problem checks that the boxes with the index and the media data are complete. Some cameras append data that isn't a box.
func mp4Problem(in *io.SectionReader, hasDuration bool) string {
	var hasIndex, hasMedia bool
	for at, left := int64(0), maxBoxes; at+8 <= in.Size(); left-- {
		if left == 0 {
			return ""
		}
		var head [16]byte
		_, _ = in.ReadAt(head[:], at) // the second half is needed only for a size of 64 bits
		size, name, rest := uint64(binary.BigEndian.Uint32(head[:])), string(head[4:8]), uint64(in.Size()-at)
		switch size {
		case 0:
			size = rest
		case 1:
			size = binary.BigEndian.Uint64(head[8:])
		}
		if size > rest && hasIndex && slices.Contains([]string{"mdat", "moof"}, name) {
			return "the MP4 is truncated: it ends within its media data"
		}
		if size < 8 || size > rest {
			break
		}
		hasIndex, hasMedia = hasIndex || name == "moov", hasMedia || name == "mdat" || name == "moof"
		at += int64(size)
	}
	switch {
	case !hasIndex:
		return "the MP4 is truncated or unfinished: its index (the moov box) is missing or incomplete"
	case !hasMedia && hasDuration:
		return "the MP4 is truncated: it ends before its media data"
	}
	return ""
}
