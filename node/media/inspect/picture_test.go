package inspect

import (
	"bytes"
	"compress/zlib"
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"image"
	"image/color"
	"image/jpeg"
	"io"
	"math/rand/v2"
	"runtime"
	"testing"
)

// thumb decodes a thumbnail.
func thumb(t *testing.T, info Info) image.Image {
	t.Helper()
	if len(info.Thumbnail) == 0 || len(info.Thumbnail) >= 5<<10 {
		t.Fatalf("a thumbnail of %d bytes", len(info.Thumbnail))
	}
	m, err := jpeg.Decode(bytes.NewReader(info.Thumbnail))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func colorName(c color.Color) string {
	switch r, g, b, _ := c.RGBA(); {
	case r > 0xc000 && g > 0xc000 && b > 0xc000:
		return "white"
	case r > 0xc000 && b < 0x4000:
		return "red"
	case b > 0xc000 && r < 0x4000:
		return "blue"
	}
	return "other"
}

func TestThumbnails(t *testing.T) {
	for name, c := range map[string]struct {
		file []byte
		w, h int // of the thumbnail
	}{
		"wide":  {asJPEG(t, halves(1600, 1200)), 72, 54},
		"high":  {asPNG(t, halves(300, 600)), 36, 72},
		"small": {asPNG(t, halves(20, 10)), 20, 10},
		"strip": {asPNG(t, halves(5000, 2)), 72, 1},
	} {
		m := thumb(t, inspect(t, c.file, Options{Type: Image}))
		if m.Bounds().Dx() != c.w || m.Bounds().Dy() != c.h {
			t.Errorf("%s: %v", name, m.Bounds())
		}
		if l, r := colorName(m.At(1, 0)), colorName(m.At(c.w-2, 0)); l != "red" || r != "blue" {
			t.Errorf("%s: %s and %s", name, l, r)
		}
	}
	if m := thumb(t, inspect(t, asPNG(t, image.NewNRGBA(image.Rect(0, 0, 80, 80))), Options{})); colorName(m.At(9, 9)) != "white" {
		t.Errorf("a transparent pixel became %v, want white", m.At(9, 9))
	}
	noise := image.NewRGBA(image.Rect(0, 0, 72, 72))
	random := rand.NewChaCha8([32]byte{})
	_, _ = random.Read(noise.Pix)
	thumb(t, inspect(t, asPNG(t, noise), Options{})) // even noise stays below the size limit
}

// withOrientation adds an EXIF orientation tag to a JPEG.
func withOrientation(file []byte, value uint16, order binary.AppendByteOrder) []byte {
	tiff := []byte("MM")
	if order.String() == "LittleEndian" {
		tiff = []byte("II")
	}
	tiff = order.AppendUint32(order.AppendUint16(tiff, 42), 8)
	tiff = order.AppendUint16(tiff, 2)
	for tag, v := range map[uint16]uint16{0x0112: value, 0x0128: 2} {
		tiff = order.AppendUint16(order.AppendUint16(tiff, tag), 3)
		tiff = order.AppendUint16(order.AppendUint16(order.AppendUint32(tiff, 1), v), 0)
	}
	segment := append([]byte("Exif\x00\x00"), order.AppendUint32(tiff, 0)...)
	out := append(bytes.Clone(file[:2]), 0xff, 0xe1)
	out = binary.BigEndian.AppendUint16(out, uint16(len(segment)+2))
	return append(append(out, segment...), file[2:]...)
}

// A phone stores a photo in its sensor's orientation, with a tag for rotating it. The test image is red on the left
// before rotation.
func TestThumbnailAppliesOrientation(t *testing.T) {
	file := asJPEG(t, halves(160, 80))
	for value, red := range map[uint16]string{1: "left", 2: "right", 3: "right", 4: "left",
		5: "top", 6: "top", 7: "bottom", 8: "bottom", 9: "left"} {
		for _, order := range []binary.AppendByteOrder{binary.BigEndian, binary.LittleEndian} {
			info := inspect(t, withOrientation(file, value, order), Options{})
			m := thumb(t, info)
			w, h := m.Bounds().Dx(), m.Bounds().Dy()
			at := map[string]image.Point{"left": {1, h / 2}, "right": {w - 2, h / 2}, "top": {w / 2, 1}, "bottom": {w / 2, h - 2}}
			if colorName(m.At(at[red].X, at[red].Y)) != "red" ||
				(info.Width < info.Height) != (red == "top" || red == "bottom") || (w < h) != (info.Width < info.Height) {
				t.Errorf("orientation %d, %v: %dx%d, and not red on the %s", value, order, info.Width, info.Height, red)
			}
		}
	}
}

// Check individual pixels, since two halves can't distinguish all orientations.
func TestOrientationMapsEveryPixel(t *testing.T) {
	from := image.NewRGBA(image.Rect(0, 0, 3, 2))
	for i := range 6 {
		from.SetRGBA(i%3, i/3, color.RGBA{R: uint8('a' + i), A: 255}) // abc, def
	}
	for o, want := range map[orientation]string{1: "abcdef", 2: "cbafed", 3: "fedcba", 4: "defabc",
		5: "adbecf", 6: "daebfc", 7: "fcebda", 8: "cfbead"} {
		to, got := o.apply(from), ""
		for y := range to.Rect.Dy() {
			for x := range to.Rect.Dx() {
				got += string(rune(to.RGBAAt(x, y).R))
			}
		}
		if got != want {
			t.Errorf("%d: got %s, want %s", o, got, want)
		}
	}
}

// bomb returns a single-color PNG of a few kilobytes that decompresses to w by h pixels.
func bomb(w, h uint32) []byte {
	var data bytes.Buffer
	z := zlib.NewWriter(&data)
	row := make([]byte, 1+(w+7)/8)
	for range min(h, 1000) { // the rest is never read
		_, _ = z.Write(row)
	}
	_ = z.Close()
	out := []byte("\x89PNG\r\n\x1a\n")
	chunk := func(name string, body []byte) {
		out = binary.BigEndian.AppendUint32(out, uint32(len(body)))
		named := append([]byte(name), body...)
		out = binary.BigEndian.AppendUint32(append(out, named...), crc32.ChecksumIEEE(named))
	}
	head := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, w), h)
	chunk("IHDR", append(head, 1, 0, 0, 0, 0))
	chunk("IDAT", data.Bytes())
	chunk("IEND", nil)
	return out
}

// Pictures that are too large, or don't decode, are sent without a thumbnail.
func TestPicturesWithoutThumbnail(t *testing.T) {
	file := asJPEG(t, halves(400, 300))
	progressive := bytes.Replace(file, []byte{0xff, 0xc0}, []byte{0xff, 0xc2}, 1) // this makes its scans invalid
	for name, c := range map[string]struct {
		file []byte
		w    int
	}{
		"unpacks to 400 megapixels": {bomb(20_000, 20_000), 20_000},
		"a long strip":              {bomb(100_000, 1), 100_000},
		"mislabeled as progressive": {progressive, 400},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		info := inspect(t, c.file, Options{Type: Image})
		runtime.ReadMemStats(&after)
		if info.Thumbnail != nil || info.Width != c.w {
			t.Errorf("%s: width %d, a thumbnail of %d bytes", name, info.Width, len(info.Thumbnail))
		}
		if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 2<<20 {
			t.Errorf("%s: %d bytes of memory", name, allocated)
		}
	}
}

func TestDecodingStopsWhenContextEnds(t *testing.T) {
	file := asJPEG(t, halves(400, 300))
	in := io.NewSectionReader(bytes.NewReader(file), 0, int64(len(file)))
	p, err := readPicture(in, "image/jpeg")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := p.render(ctx, in, fitWithin(ThumbnailSide)); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
}

// A JPEG gets a thumbnail up to the pixel limit, and an ordinary PNG up to 40 megapixels.
func TestOrdinaryPicturesFitIntoMemory(t *testing.T) {
	m := halves(64, 64)
	for name, c := range map[string]struct {
		file   []byte
		kind   string
		pixels int64
		fits   bool
	}{
		"jpeg":           {asJPEG(t, m), "image/jpeg", maxPixels, true},
		"png":            {asPNG(t, m), "image/png", 40_000_000, true},
		"png of 16 bits": {asPNG(t, image.NewNRGBA64(image.Rect(0, 0, 64, 64))), "image/png", 40_000_000, false},
	} {
		p, err := readPicture(io.NewSectionReader(bytes.NewReader(c.file), 0, int64(len(c.file))), c.kind)
		if err != nil || (p.cost*c.pixels/(64*64) <= maxMemory) != c.fits {
			t.Errorf("%s: %d bytes for 64x64 pixels, %v", name, p.cost, err)
		}
	}
}
