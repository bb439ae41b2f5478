package baileys

import (
	"bytes"
	"encoding/binary"
	"image"
	"image/jpeg"
	"slices"

	"session-manager/bench/testkit/samples"
)

// sampleFiles returns a small file of each type that the product inspects before sending.
func sampleFiles() (map[string][]byte, error) {
	var picture bytes.Buffer
	if err := jpeg.Encode(&picture, image.NewGray(image.Rect(0, 0, 64, 48)), nil); err != nil {
		return nil, err
	}
	return map[string][]byte{
		"image": picture.Bytes(), "video": blankMP4(2000), "voice": samples.OggOpus(100, 312), "sticker": samples.WebP(512, 512, false, 9000),
	}, nil
}

// blankMP4 returns an MP4 without tracks that declares a duration of ms milliseconds.
func blankMP4(ms uint32) []byte {
	box := func(name string, payload []byte) []byte {
		return append(append(binary.BigEndian.AppendUint32(nil, uint32(8+len(payload))), name...), payload...)
	}
	header := make([]byte, 100)
	binary.BigEndian.PutUint32(header[12:], 1000) // timescale, in units per second
	binary.BigEndian.PutUint32(header[16:], ms)
	return slices.Concat(box("ftyp", []byte("mp42\x00\x00\x00\x00isom")), box("moov", box("mvhd", header)), box("mdat", make([]byte, 8<<10)))
}
