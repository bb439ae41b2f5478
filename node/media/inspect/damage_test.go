package inspect

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"testing"

	made "session-manager/bench/testkit/samples"
)

func TestTruncatedMediaIsRejected(t *testing.T) {
	photo := asJPEG(t, halves(64, 48))
	withThumbnail := slices.Concat(photo[:2], binary.BigEndian.AppendUint16([]byte{0xff, 0xe1}, uint16(len(photo)+2)), photo, photo[2:])
	for name, c := range map[string]struct {
		file []byte
		as   Type
	}{
		"JPEG":                     {photo, Image},
		"JPEG with a thumbnail":    {withThumbnail, Image},
		"PNG":                      {asPNG(t, halves(400, 300)), Image},
		"WebP":                     {made.WebP(512, 512, true, 900), Sticker},
		"MP4 with its index last":  {mp4File(t, 640, 360, 2500, false, "vide"), Video},
		"MP4 with its index first": {made.MP4(640, 360, 2500), Video},
	} {
		for size := 32; size < len(c.file)-8; size += 1 + len(c.file)/64 {
			if why := rejection(t, c.file[:size], Options{Type: c.as}); !strings.Contains(why, "truncated") {
				t.Fatalf("%s, %d of %d bytes: %s", name, size, len(c.file), why)
			}
		}
		for _, as := range []Type{Document, ""} {
			if got := inspect(t, c.file[:len(c.file)/2], Options{Type: as}); got.Type != Document || got.Filename == "" {
				t.Errorf("half of a %s with type %q: %+v", name, as, got)
			}
		}
		inspect(t, append(c.file, "data that a camera appends"...), Options{Type: c.as})
	}
	if info := inspect(t, photo[:len(photo)-2], Options{Type: Image}); info.Thumbnail == nil {
		t.Error("a JPEG that lacks only its end marker has no thumbnail")
	}
}

func TestMediaWithoutUsableContentIsRejected(t *testing.T) {
	flipped := bytes.Clone(asPNG(t, halves(400, 300)))
	flipped[len(flipped)/2] ^= 1
	for name, c := range map[string]struct {
		file []byte
		as   Type
		want string
	}{
		"PNG with a wrong bit":  {flipped, Image, "checksum"},
		"JPEG signature":        {[]byte{0xff, 0xd8, 0xff}, Image, "truncated"},
		"JPEG without an image": {[]byte{0xff, 0xd8, 0xff, 0xd9}, Image, "no image"},
		"empty recording":       {made.OggOpus(0, 312), Voice, "no audio"},
		"recording cut in tags": {made.OggOpus(50, 312)[:60], Voice, "no audio"},
		"MP3 cut in its cover":  {append([]byte("ID3\x04\x00\x00\x00\x00\x02\x01"), make([]byte, 100)...), Audio, "truncated"},
	} {
		if why := rejection(t, c.file, Options{Type: c.as}); !strings.Contains(why, c.want) {
			t.Errorf("%s: %s", name, why)
		}
	}
}

func TestPagesSentAsMediaAreExplained(t *testing.T) {
	for _, file := range [][]byte{loginPage, []byte(`{"error":"token expired"}`)} {
		if why := rejection(t, file, Options{Type: Image}); !strings.Contains(why, "login page") || strings.Contains(why, "as a document") {
			t.Errorf("%s: %s", file, why)
		}
	}
}
