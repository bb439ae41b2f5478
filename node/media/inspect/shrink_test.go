package inspect

import (
	"bytes"
	"image"
	"image/color"
	"image/jpeg"
	"math"
	"math/rand/v2"
	"runtime"
	"testing"

	"golang.org/x/image/draw"
)

// photoLike returns smooth shapes with sensor noise, which compress about as well as a photograph.
func photoLike(w, h int, ratio image.YCbCrSubsampleRatio) *image.YCbCr {
	m, random := image.NewYCbCr(image.Rect(0, 0, w, h), ratio), rand.New(rand.NewPCG(1, 2))
	for y := range h {
		for x := range w {
			u, v := float64(x)/float64(w), float64(y)/float64(h)
			m.Y[m.YOffset(x, y)] = byte(120 + 70*math.Sin(9*u)*math.Cos(7*v) + 14*random.Float64())
			m.Cb[m.COffset(x, y)], m.Cr[m.COffset(x, y)] = byte(128+25*math.Sin(11*v)), byte(128+25*math.Cos(13*u))
		}
	}
	return m
}

// Shrinking is only an optimization, so the result must look the same without it.
func TestShrinkPreservesThePicture(t *testing.T) {
	const w, h = 701, 503
	stripes, translucent := image.NewGray(image.Rect(0, 0, w, h)), image.NewNRGBA(image.Rect(0, 0, w, h))
	for y := range h {
		for x := range w {
			stripes.SetGray(x, y, color.Gray{Y: byte(x % 2 * 255)})
			translucent.SetNRGBA(x, y, color.NRGBA{R: byte(y % 2 * 255), B: 200, A: byte(y % 2 * x * 255 / w)})
		}
	}
	scale := func(m image.Image, part image.Rectangle) []byte {
		to := image.NewRGBA(image.Rect(0, 0, 24, 24))
		draw.BiLinear.Scale(to, to.Rect, m, part, draw.Src, nil)
		return to.Pix
	}
	for name, m := range map[string]image.Image{
		"4:4:4": photoLike(w, h, image.YCbCrSubsampleRatio444), "4:2:0": photoLike(w, h, image.YCbCrSubsampleRatio420),
		"4:1:0": photoLike(w, h, image.YCbCrSubsampleRatio410), "stripes": stripes, "translucent": translucent,
	} {
		for _, part := range []image.Rectangle{m.Bounds(), image.Rect(99, 1, 601, 503)} {
			small, smallPart := shrink(m, part, 24, 24)
			if smallPart.Size() != image.Pt(24*oversampling, 24*oversampling) {
				t.Errorf("%s, %v: shrunk to %v", name, part, smallPart)
			}
			got, worst := scale(small, smallPart), 0.0
			for i, want := range scale(m, part) {
				worst = max(worst, math.Abs(float64(got[i])-float64(want)))
			}
			if worst > 12 {
				t.Errorf("%s, %v: a value differs by %v of 255", name, part, worst)
			}
		}
	}
}

// blankJPEG returns a gray JPEG with chroma subsampling. It repeats the data of a small one, because encoding a large one is slow.
func blankJPEG(t *testing.T, w, h int) []byte {
	tile := image.NewRGBA(image.Rect(0, 0, 16, 16))
	draw.Draw(tile, tile.Rect, image.NewUniform(color.Gray{Y: 128}), image.Point{}, draw.Src)
	file := asJPEG(t, tile)
	copy(file[bytes.Index(file, []byte{0xff, 0xc0})+5:], []byte{byte(h >> 8), byte(h), byte(w >> 8), byte(w)})
	data := bytes.Index(file, []byte{0xff, startOfScan}) + 14
	return append(file[:data:data], append(bytes.Repeat(file[data:len(file)-2], w/16*h/16), 0xff, endOfImage)...)
}

func TestPhotoOf50MegapixelsGetsAThumbnail(t *testing.T) {
	file := blankJPEG(t, 8160, 6144)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	info := inspect(t, file, Options{Type: Image})
	runtime.ReadMemStats(&after)
	size, allocated := thumb(t, info).Bounds().Size(), after.TotalAlloc-before.TotalAlloc
	if size != image.Pt(72, 54) || allocated > 80<<20 {
		t.Errorf("a thumbnail of %v took %d bytes of memory", size, allocated)
	}
}

func BenchmarkInspectPhoto(b *testing.B) {
	var file bytes.Buffer
	if err := jpeg.Encode(&file, photoLike(1280, 960, image.YCbCrSubsampleRatio420), &jpeg.Options{Quality: 85}); err != nil {
		b.Fatal(err)
	}
	b.SetBytes(int64(file.Len()))
	for b.Loop() {
		info, err := File(b.Context(), bytes.NewReader(file.Bytes()), int64(file.Len()), Options{})
		if err != nil || info.Thumbnail == nil {
			b.Fatalf("no thumbnail: %v", err)
		}
	}
}
