package phone

import (
	"bytes"
	"encoding/base64"
	"image"
	"image/color"
	"image/png"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"

	"rsc.io/qr"
)

// Every code must be readable at every size and redundancy that a screen may show. Even a rare miss would make a pairing fail for no
// reason.
func TestQRImagesDecodeAtEverySize(t *testing.T) {
	testbin.Full(t)
	const rounds, budget = 5, 5 * time.Second // a round takes ten times as long under the race detector
	for start, round := time.Now(), 0; round == 0 || round < rounds && time.Since(start) < budget; round++ {
		for _, level := range []qr.Level{qr.L, qr.M, qr.Q} {
			for _, size := range []int{200, 256, 300, 320, 400, 512} {
				text := randomCode()
				wantRead(t, stretched(t, text, level, size), text)
			}
		}
		for _, level := range []qr.Level{qr.L, qr.M, qr.Q} {
			for scale := range 8 {
				text := randomCode()
				picture, err := qr.Encode(text, level)
				if err != nil {
					t.Fatal(err)
				}
				picture.Scale = scale + 2
				wantRead(t, picture.PNG(), text)
			}
		}
	}
}

// stretched returns a PNG of a code whose side is exactly size pixels, so that its modules differ in width.
func stretched(t *testing.T, text string, level qr.Level, size int) []byte {
	t.Helper()
	code, err := qr.Encode(text, level)
	if err != nil {
		t.Fatal(err)
	}
	const quiet = 4 // modules around the code
	module := func(pixel int) int { return pixel*(code.Size+2*quiet)/size - quiet }
	picture := image.NewPaletted(image.Rect(0, 0, size, size), color.Palette{color.White, color.Black})
	for y := range size {
		for x := range size {
			if code.Black(module(x), module(y)) {
				picture.SetColorIndex(x, y, 1)
			}
		}
	}
	var b bytes.Buffer
	if err := png.Encode(&b, picture); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func randomCode() string {
	key := func() string { return base64.StdEncoding.EncodeToString(random(32)) }
	return qrURL + "2@" + base64.RawStdEncoding.EncodeToString(random(48)) + "," + strings.Join([]string{key(), key(), key(), "1"}, ",")
}

func wantRead(t *testing.T, png []byte, text string) {
	t.Helper()
	if got, err := readPicture(png); err != nil || got != text {
		t.Fatalf("reading an image of %d bytes: wrong text or error %v", len(png), err)
	}
	if _, err := readCode(base64.StdEncoding.EncodeToString(png)); err != nil {
		t.Fatalf("reading bare base64: %v", err)
	}
}
