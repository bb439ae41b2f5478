// Package probe reads the format, codecs and metadata of media files, as a phone does before it plays them. It decodes no frames or
// samples. Start with File.
package probe

import (
	"bytes"
	"io"
	"time"
)

// Formats.
const (
	MP4       = "mp4" // including 3GP and M4A
	QuickTime = "mov"
	Ogg       = "ogg"
	JPEG      = "jpeg"
	PNG       = "png"
	WebP      = "webp"
	WAV       = "wav"
	FLAC      = "flac"
	Matroska  = "matroska" // including WebM
)

// Info describes a file. Fields that the file doesn't reveal are zero.
type Info struct {
	Format                 string
	VideoCodec, AudioCodec string
	GPS                    bool // the metadata holds a position

	// Fields of MP4 and QuickTime files.
	Width, Height int // pixels
	Duration      time.Duration
	IndexLast     bool   // the media data precedes the index, so that playback can't start during the download
	Chroma        string // subsampling of H.264, such as "4:2:0"
	BitDepth      int    // of H.264

	// OpusFrames is the most common number of frames in a packet of Opus in Ogg.
	OpusFrames int
}

// maxRead is the most that is read into memory at once, in bytes.
const maxRead = 64 << 20

// File describes a file. It returns an error, with the fields that it could read, if an MP4 or Ogg container is damaged.
func File(r *io.SectionReader) (Info, error) {
	head := read(r, 0, 12)
	has := func(at int, magic string) bool { return bytes.HasPrefix(skip(head, at), []byte(magic)) }
	picture := func(format string) (Info, error) {
		return Info{Format: format, GPS: pictureHasGPS(read(r, 0, r.Size()))}, nil
	}
	switch {
	case has(4, "ftypqt  "):
		return readMP4(r, QuickTime)
	case has(4, "ftyp"):
		return readMP4(r, MP4)
	case has(0, "OggS"):
		return readOgg(r)
	case has(0, "\xff\xd8\xff"):
		return picture(JPEG)
	case has(0, "\x89PNG"):
		return picture(PNG)
	case has(0, "RIFF") && has(8, "WEBP"):
		return picture(WebP)
	case has(0, "RIFF") && has(8, "WAVE"):
		return Info{Format: WAV}, nil
	case has(0, "fLaC"):
		return Info{Format: FLAC, AudioCodec: "flac"}, nil
	case has(0, "\x1a\x45\xdf\xa3"):
		return Info{Format: Matroska}, nil
	case has(0, "#!AMR"):
		return Info{AudioCodec: "amr"}, nil
	case has(0, "\xff\xf1"), has(0, "\xff\xf9"):
		return Info{AudioCodec: "aac"}, nil
	case has(0, "ID3") && len(head) >= 10: // a tag can precede any format
		end := 10 + int64(head[6])<<21 + int64(head[7])<<14 + int64(head[8])<<7 + int64(head[9])
		if info, err := File(io.NewSectionReader(r, end, max(0, r.Size()-end))); info.Format != "" || info.AudioCodec != "" {
			return info, err
		}
		return Info{AudioCodec: "mp3"}, nil
	case has(0, "\xff\xfb"), has(0, "\xff\xf3"), has(0, "\xff\xe3"):
		return Info{AudioCodec: "mp3"}, nil
	}
	return Info{}, nil
}

// read returns up to size bytes at an offset.
func read(r io.ReaderAt, offset, size int64) []byte {
	data := make([]byte, min(size, maxRead))
	n, _ := r.ReadAt(data, offset) // callers treat a short read as a short file
	return data[:n]
}

// skip returns data without its first n bytes, or nothing if it is shorter.
func skip(data []byte, n int) []byte { return data[min(n, len(data)):] }

// bigEndian returns the number of size bytes at an offset, or 0 if data ends before it.
func bigEndian(data []byte, offset, size int) (n uint64) {
	if offset+size > len(data) {
		return 0
	}
	for _, b := range data[offset : offset+size] {
		n = n<<8 | uint64(b)
	}
	return n
}
