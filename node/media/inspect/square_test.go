package inspect

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"image"
	"image/jpeg"
	"strings"
	"testing"
)

// A group picture is the center of a photo, in display orientation. halves is red on the left and blue on the right.
func TestSquareCropsCenter(t *testing.T) {
	const side = 64
	for name, c := range map[string]struct {
		file        []byte
		first, last string // colors of the top left and bottom right corners
	}{
		"wide":        {asPNG(t, halves(600, 200)), "red", "blue"},
		"high":        {asJPEG(t, halves(200, 600)), "red", "blue"},
		"small":       {asPNG(t, halves(10, 10)), "red", "blue"},
		"rotated":     {withOrientation(asJPEG(t, halves(300, 200)), 8, binary.BigEndian), "blue", "red"},
		"transparent": {asPNG(t, image.NewNRGBA(image.Rect(0, 0, 80, 80))), "white", "white"},
	} {
		square, err := Square(t.Context(), bytes.NewReader(c.file), int64(len(c.file)), side)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		m, err := jpeg.Decode(bytes.NewReader(square))
		if err != nil || m.Bounds() != image.Rect(0, 0, side, side) {
			t.Fatalf("%s: %v %v", name, m, err)
		}
		if first, last := colorName(m.At(1, 1)), colorName(m.At(side-2, side-2)); first != c.first || last != c.last {
			t.Errorf("%s: from %s to %s, want %s to %s", name, first, last, c.first, c.last)
		}
	}
}

// Invalid and oversized images are rejected with an explanation.
func TestSquareRejectsInvalidImages(t *testing.T) {
	for name, c := range map[string]struct {
		file    []byte
		wantErr string
	}{
		"a text":              {[]byte("hola"), "text/plain"},
		"nothing":             {nil, "must be a JPEG or PNG"},
		"400 megapixels":      {bomb(20_000, 20_000), "20000 x 20000 pixels"},
		"a header alone":      {asJPEG(t, halves(40, 30))[:20], "can't be decoded"},
		"a picture cut short": {asPNG(t, halves(400, 300))[:200], "can't be decoded"},
	} {
		_, err := Square(t.Context(), bytes.NewReader(c.file), int64(len(c.file)), 64)
		if rejected, ok := errors.AsType[RejectedError](err); !ok || !strings.Contains(rejected.Error(), c.wantErr) {
			t.Errorf("%s: %v", name, err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	file := asPNG(t, halves(40, 30))
	if _, err := Square(ctx, bytes.NewReader(file), int64(len(file)), 64); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}
