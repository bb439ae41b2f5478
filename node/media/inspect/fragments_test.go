package inspect

import (
	"bytes"
	"encoding/binary"
	"testing"
	"time"
)

// box returns an MP4 box. It encodes ints with 32 bits.
func box(name string, inside ...any) []byte {
	var body bytes.Buffer
	for _, part := range inside {
		if n, ok := part.(int); ok {
			part = uint32(n)
		}
		_ = binary.Write(&body, binary.BigEndian, part) // writing to a buffer can't fail
	}
	return append(append(binary.BigEndian.AppendUint32(nil, uint32(8+body.Len())), name...), body.Bytes()...)
}

// A fragmented recording lasts until its last fragment ends, wherever the sample durations are specified.
func TestFragmentedMP4Duration(t *testing.T) {
	track := func(id, timescale int) []byte {
		header := box("tkhd", 0, 0, 0, id, make([]byte, 68))
		return box("trak", header, box("mdia", box("mdhd", 0, 0, 0, timescale, 0, 0), box("hdlr", 0, 0, []byte("vide"), make([]byte, 13))))
	}
	fragment := func(header, begin, run []byte) []byte { return box("moof", box("traf", header, begin, run)) }
	trex := func(id, each int) []byte { return box("trex", 0, id, 1, each, 0, 0) }
	video := func(fragments ...[]byte) []byte {
		header := box("mvhd", 0, 0, 0, 1000, 0, make([]byte, 80))
		moov := box("moov", header, track(1, 1000), track(2, 48000), box("mvex", trex(1, 40), trex(2, 1024)))
		return append(append(box("ftyp", []byte("mp42\x00\x00\x00\x00isom")), moov...), bytes.Join(fragments, nil)...)
	}
	first := fragment(box("tfhd", 0, 1), box("tfdt", 0, 0), box("trun", 0, 25))
	for name, c := range map[string]struct {
		file []byte
		want time.Duration
	}{
		"by the track":     {video(first), time.Second},
		"by the fragment":  {video(first, fragment(box("tfhd", 8, 1, 100), box("tfdt", 0, 1000), box("trun", 5, 10, 0, 0))), 2 * time.Second},
		"in another track": {video(first, fragment(box("tfhd", 0, 2), box("tfdt", 1<<24, 0, 96000), box("trun", 0, 0))), 2 * time.Second},
		"by each sample": {video(first, fragment(box("tfhd", 0, 1), box("tfdt", 0, 5000), box("trun", 0x301, 2, 0, 200, 9, 300, 9))),
			5500 * time.Millisecond},
		"fewer samples than claimed": {video(fragment(box("tfhd", 0, 1), box("tfdt", 0, 0), box("trun", 0x100, 1<<31, 700))),
			700 * time.Millisecond},
		"too many samples": {video(fragment(box("tfhd", 0, 1), box("tfdt", 0, 0), box("trun", 0, 1<<31))), 0},
		"unknown track":    {video(fragment(box("tfhd", 0, 3), box("tfdt", 0, 9), box("trun", 0, 9))), 0},
		"none":             {video(), 0},
	} {
		if got := inspect(t, c.file, Options{Type: Video}).Duration; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
