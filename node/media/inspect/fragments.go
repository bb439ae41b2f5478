package inspect

import (
	"bufio"
	"encoding/binary"
	"io"
	"math/bits"
	"time"

	"github.com/abema/go-mp4"
)

// fragments computes the duration of a fragmented MP4, such as a browser recording, whose header was written before the
// duration was known. Each fragment belongs to one track and specifies its start time and the durations of its samples.
type fragments struct {
	timescales       map[uint32]uint32 // time units per second, by track
	defaultDurations map[uint32]uint32 // default sample duration by track, which a fragment may override
	end              time.Duration

	track          uint32 // the current track
	sampleDuration uint32 // sample duration in the current fragment, in time units
	at             uint64 // current position, in time units
}

func (f *fragments) read(box any) {
	switch b := box.(type) {
	case *mp4.Tkhd:
		f.track = b.TrackID
	case *mp4.Mdhd:
		f.timescales[f.track] = b.Timescale
	case *mp4.Trex:
		f.defaultDurations[b.TrackID] = b.DefaultSampleDuration
	case *mp4.Tfhd:
		f.track, f.sampleDuration = b.TrackID, f.defaultDurations[b.TrackID]
		if b.GetFlags()&mp4.TfhdDefaultSampleDurationPresent != 0 {
			f.sampleDuration = b.DefaultSampleDuration
		}
	case *mp4.Tfdt:
		f.at = b.GetBaseMediaDecodeTime()
	case trackRun:
		f.at += b.length + uint64(b.samples)*uint64(f.sampleDuration)
		f.end = max(f.end, toDuration(f.at, f.timescales[f.track]))
	}
}

// trackRun summarizes a trun box: a run of samples.
type trackRun struct {
	samples uint32 // number of samples with the default duration
	length  uint64 // total duration of the other samples, in time units
}

// Flags of a trun box that mark optional fields.
const (
	runOffset    = 0x1
	runFirst     = 0x4
	runDurations = 0x100
	runEntries   = 0xf00 // each of these bits adds 4 bytes per sample
)

// readRun parses a trun box. It avoids mp4.Trun, which allocates as many entries as the box claims to have.
func readRun(in io.Reader) (r trackRun) {
	from := bufio.NewReaderSize(in, 512) // a file may have thousands of short runs
	var head [8]byte
	if _, err := io.ReadFull(from, head[:]); err != nil {
		return trackRun{}
	}
	flags, samples := binary.BigEndian.Uint32(head[:]), binary.BigEndian.Uint32(head[4:])
	if flags&runDurations == 0 {
		return trackRun{samples: samples}
	}
	_, _ = from.Discard(4 * bits.OnesCount32(flags&(runOffset|runFirst)))
	var entry [16]byte
	for size := 4 * bits.OnesCount32(flags&runEntries); samples > 0; samples-- {
		if _, err := io.ReadFull(from, entry[:size]); err != nil {
			break
		}
		r.length += uint64(binary.BigEndian.Uint32(entry[:]))
	}
	return r
}
