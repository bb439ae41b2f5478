package inspect

import (
	"bytes"
	"slices"
	"testing"
	"time"
)

// frames returns n frames of the given size that start with head and are padded with zeros.
func frames(n, size int, head ...byte) []byte {
	return bytes.Repeat(append(head, make([]byte, size-len(head))...), n)
}

func TestAudioDuration(t *testing.T) {
	tag := append([]byte("ID3\x04\x00\x00\x00\x00\x02\x01"), make([]byte, 257)...)
	mp3 := frames(100, 417, 0xff, 0xfb, 0x90, 0x44) // 128 kbit/s, 44,100 Hz
	for name, c := range map[string]struct {
		file []byte
		want time.Duration
		kind string
	}{
		"mp3":             {mp3, 100 * 1152 * time.Second / 44100, "audio/mpeg"},
		"mp3 with tags":   {append(append(tag, mp3...), "TAG and 125 bytes more"...), 100 * 1152 * time.Second / 44100, "audio/mpeg"},
		"joined mp3s":     {slices.Concat(tag, mp3, frames(1, 128, 'T', 'A', 'G'), tag, mp3), 200 * 1152 * time.Second / 44100, "audio/mpeg"},
		"mp3 at 16 kHz":   {frames(100, 144, 0xff, 0xf3, 0x48, 0xc4), 100 * 576 * time.Second / 16000, "audio/mpeg"},
		"mp3 with a hole": {append(append(bytes.Clone(mp3), make([]byte, 1000)...), mp3...), 0, "audio/mpeg"},
		"truncated mp3":   {mp3[:len(mp3)-9], 100 * 1152 * time.Second / 44100, "audio/mpeg"},
		"aac":             {frames(50, 200, 0xff, 0xf1, 0x50, 0x80, 200>>3, 0x1f, 0xfc), 50 * 1024 * time.Second / 44100, "audio/aac"},
		"amr":             {append([]byte("#!AMR\n"), frames(500, 32, 7<<3|4)...), 10 * time.Second, "audio/amr"},
		"wideband amr":    {append([]byte("#!AMR-WB\n"), frames(500, 61, 8<<3|4)...), 10 * time.Second, "audio/amr"},
	} {
		info := inspect(t, c.file, Options{Type: Audio})
		if diff := info.Duration - c.want; diff < -time.Millisecond || diff > time.Millisecond || info.Mimetype != c.kind {
			t.Errorf("%s: %v, %s, want %v", name, info.Duration, info.Mimetype, c.want)
		}
	}
}

func TestID3TagDoesNotHideTheFormat(t *testing.T) {
	cover := frames(1, 10+1<<14, []byte("ID3\x03\x00\x00\x00\x01\x00\x00")...)
	withFooter := []byte("ID3\x04\x00\x10\x00\x00\x00\x003DI\x04\x00\x10\x00\x00\x00\x00")
	for kind, file := range map[string][]byte{
		"audio/mpeg": frames(100, 417, 0xff, 0xfb, 0x90, 0x44),
		"audio/aac":  frames(100, 200, 0xff, 0xf1, 0x50, 0x80, 200>>3, 0x1f, 0xfc),
		"audio/flac": frames(1, 100, []byte("fLaC\x00\x00\x00\x22")...),
	} {
		want, _ := Identify(t.Context(), bytes.NewReader(file), int64(len(file)))
		for _, tags := range [][]byte{cover, withFooter, slices.Concat(cover, cover)} {
			tagged := slices.Concat(tags, file)
			got, err := Identify(t.Context(), bytes.NewReader(tagged), int64(len(tagged)))
			if sent := inspect(t, tagged, Options{}); err != nil || got != want || sent.Mimetype != kind {
				t.Errorf("after %d bytes of tags: got %+v, sent as %s, %v; want %+v", len(tags), got, sent.Mimetype, err, want)
			}
		}
	}
}
