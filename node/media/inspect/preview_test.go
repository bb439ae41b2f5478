package inspect

import (
	"bytes"
	"encoding/binary"
	"errors"
	"image"
	"image/jpeg"
	"testing"
)

func TestPreviewScalesDown(t *testing.T) {
	for name, c := range map[string]struct {
		file    []byte
		size    image.Point
		topLeft string
	}{
		"jpeg":        {asJPEG(t, halves(1200, 600)), image.Pt(100, 50), "red"},
		"gif":         {asGIF(t, halves(200, 400)), image.Pt(50, 100), "red"},
		"small":       {asAPNG(t, halves(40, 20)), image.Pt(40, 20), "red"},
		"rotated":     {withOrientation(asJPEG(t, halves(400, 200)), 8, binary.BigEndian), image.Pt(50, 100), "blue"},
		"transparent": {asPNG(t, image.NewNRGBA(image.Rect(0, 0, 800, 800))), image.Pt(100, 100), "white"},
	} {
		preview, width, height, err := Preview(t.Context(), bytes.NewReader(c.file), int64(len(c.file)), 100)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		m, err := jpeg.Decode(bytes.NewReader(preview))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if m.Bounds().Size() != c.size || image.Pt(width, height) != c.size || colorName(m.At(1, 1)) != c.topLeft {
			t.Errorf("%s: %v, reported as %dx%d, starts with %s", name, m.Bounds(), width, height, colorName(m.At(1, 1)))
		}
	}
}

func TestPreviewRejectsOtherFiles(t *testing.T) {
	for _, file := range [][]byte{[]byte("<html>"), bomb(20_000, 20_000)} {
		_, _, _, err := Preview(t.Context(), bytes.NewReader(file), int64(len(file)), 100)
		if _, ok := errors.AsType[RejectedError](err); !ok {
			t.Errorf("%.6q: got %v, want a rejection", file, err)
		}
	}
}
