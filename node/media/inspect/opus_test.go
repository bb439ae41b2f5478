package inspect

import (
	"bytes"
	"encoding/binary"
	"testing"
	"time"

	made "session-manager/bench/testkit/samples"
)

// oggPages writes each packet to a page of its own, with its granule.
func oggPages(serial uint32, packets [][]byte, granules []int64) []byte {
	var out []byte
	for i, packet := range packets {
		flags := byte(0)
		if i == 0 {
			flags = 2
		} else if i == len(packets)-1 {
			flags = 4
		}
		out = made.AppendPage(out, serial, uint32(i), flags, granules[i], packet)
	}
	return out
}

func TestDurationOfOpusIsExact(t *testing.T) {
	whole := made.OggOpus(500, 312)
	trimmed := made.AppendPage(made.OggOpus(50, 0), 7, 99, 4, 50*960+100, []byte{31 << 3})
	shifted := made.AppendPage(nil, 7, 0, 2, 0, made.OpusHead(0))
	shifted = made.AppendPage(shifted, 7, 1, 0, 0, made.OpusTags)
	shifted = made.AppendPage(shifted, 7, 2, 0, 1e9+960, []byte{31 << 3})
	shifted = made.AppendPage(shifted, 7, 3, 4, 1e9+2*960, []byte{31 << 3})
	badGranule := made.AppendPage(made.OggOpus(50, 0), 7, 99, 4, 1<<60, []byte{31 << 3})
	others := made.AppendPage(nil, 7, 0, 2, 0, made.OpusHead(0))
	others = made.AppendPage(others, 8, 0, 2, 0, []byte("another stream"))
	others = append(others, made.OggOpus(50, 0)[len(made.AppendPage(nil, 7, 0, 2, 0, made.OpusHead(0))):]...)
	for name, c := range map[string]struct {
		file []byte
		want int64 // samples at 48 kHz
	}{
		"whole":                {whole, 500*960 - 312},
		"cut in its last page": {whole[:len(whole)-5], 490*960 - 312},
		"ends inside a packet": {trimmed, 50*960 + 100},
		"begins late":          {shifted, 2 * 960},
		"lies":                 {badGranule, 51 * 960},
		"beside another":       {others, 50 * 960},
	} {
		if info := inspect(t, c.file, Options{Type: Voice}); info.Duration != time.Duration(c.want)*time.Second/48000 {
			t.Errorf("%s: got %v, want %d samples", name, info.Duration, c.want)
		}
	}
}

// Some programs embed a cover image in a recording's tags, which then span several pages.
func TestOpusWithLongTags(t *testing.T) {
	plain := made.OggOpus(50, 0)
	head := made.AppendPage(nil, 7, 0, 2, 0, made.OpusHead(0))
	file := bytes.Clone(head)
	for i := range 3 {
		page := append([]byte("OggS\x00\x00"), bytes.Repeat([]byte{255}, 8)...) // no packet ends here
		page = append(binary.LittleEndian.AppendUint32(page, 7), 0, 0, 0, 0, 0, 0, 0, 0)
		page = append(append(page, 255), bytes.Repeat([]byte{255}, 255)...)
		page[5] = byte(min(i, 1)) // the later pages continue the packet
		file = append(append(file, page...), make([]byte, 255*255)...)
	}
	file = append(file, made.AppendPage(nil, 7, 4, 1, 0, []byte("the end"))...)
	file = append(file, plain[len(head)+len(made.AppendPage(nil, 7, 1, 0, 0, made.OpusTags)):]...)
	if info := inspect(t, file, Options{Type: Voice}); info.Duration != time.Second || info.Mimetype != opusType {
		t.Errorf("%v, %s", info.Duration, info.Mimetype)
	}
}

func TestPacketLengths(t *testing.T) {
	for _, c := range []struct {
		packet []byte
		ms     float64
	}{
		{[]byte{9 << 3}, 20}, {[]byte{9<<3 | 3, 3}, 60}, {[]byte{11 << 3}, 60}, {[]byte{15 << 3}, 20},
		{[]byte{14<<3 | 1}, 20}, {[]byte{16 << 3}, 2.5},
		{[]byte{31<<3 | 2}, 40}, {[]byte{31<<3 | 3, 6}, 120}, {[]byte{31<<3 | 3, 7}, 0}, {[]byte{3}, 0}, {nil, 0},
	} {
		if got := samples(c.packet); float64(got) != c.ms*48 {
			t.Errorf("%v: %d samples", c.packet, got)
		}
	}
}

// A waveform has 64 bars, even for a long recording that is only sampled.
func TestWaveform(t *testing.T) {
	for _, n := range []int{20, 500, 6000} {
		levels := inspect(t, made.OggOpus(n, 312), Options{Type: Voice}).Waveform
		if len(levels) != 64 {
			t.Fatalf("%d packets: %d bars", n, len(levels))
		}
		loud, silent, peak := 0, 0, byte(0)
		for i, v := range levels {
			peak = max(peak, v)
			if i < 32 && v > 10 {
				loud++
			}
			if i > 33 && v < 5 {
				silent++
			}
		}
		if loud < 30 || silent < 29 || peak != 100 {
			t.Errorf("%d packets: %v", n, levels)
		}
	}
}
