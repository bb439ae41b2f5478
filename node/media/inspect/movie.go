package inspect

import (
	"io"
	"time"

	"github.com/abema/go-mp4"
)

// movie holds information from the headers of an MP4 file or a related format.
type movie struct {
	width, height int // display size; 0 without a video track
	duration      time.Duration
	audioOnly     bool
}

// Limits on parsing untrusted headers.
const (
	maxBox   = 64 << 10 // size of a box that is parsed; the relevant ones have a few hundred bytes
	maxBoxes = 20_000   // number of boxes visited; enough for an hour of fragments
)

// readMovie parses as much as it can, and leaves the other fields zero.
func readMovie(in *io.SectionReader) movie {
	var m movie
	var hasAudio, hasVideo bool
	clock := fragments{timescales: map[uint32]uint32{}, defaultDurations: map[uint32]uint32{}}
	left := maxBoxes
	r := io.NewSectionReader(in, 0, in.Size())
	walk(r, 0, in.Size(), &left, 0, func(box any) {
		clock.read(box)
		switch b := box.(type) {
		case *mp4.Mvhd:
			m.duration = toDuration(b.GetDuration(), b.Timescale)
		case *mp4.Tkhd:
			w, h := int(b.Width>>16), int(b.Height>>16)
			if b.Matrix[0] == 0 && b.Matrix[4] == 0 { // phones store portrait video rotated by 90 degrees
				w, h = h, w
			}
			if w*h > m.width*m.height {
				m.width, m.height = w, h
			}
		case *mp4.Hdlr:
			hasAudio = hasAudio || string(b.HandlerType[:]) == "soun"
			hasVideo = hasVideo || string(b.HandlerType[:]) == "vide"
		}
	})
	m.audioOnly = hasAudio && !hasVideo
	if m.duration == 0 && left > 0 {
		m.duration = clock.end
	}
	return m
}

// maxSeconds bounds a plausible duration: 30 days. Files store an unknown duration as the largest integer.
const maxSeconds = 30 * 24 * 3600

// toDuration converts units of a timescale to a duration. It returns 0 if the duration is unknown.
func toDuration(units uint64, timescale uint32) time.Duration {
	if timescale == 0 || float64(units)/float64(timescale) >= maxSeconds {
		return 0
	}
	return time.Duration(float64(units) / float64(timescale) * float64(time.Second))
}

// maxDepth limits the nesting of boxes. The deepest relevant path is moov/trak/mdia/hdlr.
const maxDepth = 4

// walk visits the boxes between two offsets that describe the movie or a track. It skips other boxes by their length,
// so it never loads a sample table into memory.
func walk(r *io.SectionReader, at, end int64, left *int, depth int, visit func(any)) {
	for at+8 <= end && *left > 0 && depth <= maxDepth {
		*left--
		if _, err := r.Seek(at, io.SeekStart); err != nil {
			return
		}
		info, err := mp4.ReadBoxInfo(r)
		if err != nil || info.Size < info.HeaderSize || info.Size > uint64(end-at) {
			return
		}
		inside, size := at+int64(info.HeaderSize), info.Size-info.HeaderSize
		next := at + int64(info.Size)
		var box mp4.IBox
		switch info.Type.String() {
		case "moov", "trak", "mdia", "mvex", "moof", "traf":
			walk(r, inside, next, left, depth+1, visit)
		case "mvhd":
			box = &mp4.Mvhd{}
		case "tkhd":
			box = &mp4.Tkhd{}
		case "hdlr":
			box = &mp4.Hdlr{}
		case "mdhd":
			box = &mp4.Mdhd{}
		case "trex":
			box = &mp4.Trex{}
		case "tfhd":
			box = &mp4.Tfhd{}
		case "tfdt":
			box = &mp4.Tfdt{}
		case "trun":
			visit(readRun(io.NewSectionReader(r, inside, int64(size))))
		}
		if box != nil && size <= maxBox {
			if _, err := r.Seek(inside, io.SeekStart); err != nil {
				return
			}
			if _, err := mp4.Unmarshal(r, size, box, info.Context); err == nil {
				visit(box)
			}
		}
		at = next
	}
}
