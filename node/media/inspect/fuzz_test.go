package inspect

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
	"testing"

	made "session-manager/bench/testkit/samples"
)

// Any non-empty file is accepted as a document. As any other type, it is either accepted or rejected with a
// RejectedError.
func FuzzFile(f *testing.F) {
	picture := halves(40, 20)
	for _, file := range [][]byte{asJPEG(f, picture), asPNG(f, picture), asGIF(f, picture),
		made.OggOpus(20, 312), made.WebP(512, 512, true, 200),
		mp4File(f, 64, 36, 2500, true, "vide", "soun"), bomb(9000, 9000), withOrientation(asJPEG(f, picture), 6, binary.BigEndian),
		frames(3, 417, 0xff, 0xfb, 0x90, 0x44), frames(3, 20, 0xff, 0xf1, 0x50, 0x80, 20>>3, 0x9f, 0xfc),
		append([]byte("#!AMR\n"), frames(3, 32, 7<<3)...)} {
		f.Add(file)
	}
	fragment := box("moof", box("traf", box("tfhd", 8, 0, 9), box("tfdt", 0, 9), box("trun", 0x100, 1, 9)))
	f.Add(slices.Concat(mp4File(f, 64, 36, 0, true, "vide"), fragment))
	f.Fuzz(func(t *testing.T, file []byte) {
		for _, as := range []Type{"", Document, Image, Video, Sticker, Audio, Voice} {
			info, err := File(t.Context(), bytes.NewReader(file), int64(len(file)), Options{Type: as})
			var why RejectedError
			if err != nil && (!errors.As(err, &why) || as == Document && len(file) > 0) {
				t.Fatalf("as %q: %v", as, err)
			}
			if len(info.Thumbnail) >= 5<<10 || len(info.Waveform) != 0 && len(info.Waveform) != 64 ||
				info.Duration < 0 || info.Width < 0 || info.Height < 0 {
				t.Fatalf("as %q: %+v", as, info)
			}
		}
	})
}
