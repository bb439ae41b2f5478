package inspect

import (
	"bytes"
	"context"
	"errors"
	"image"
	"image/color"
	"image/gif"
	"image/jpeg"
	"image/png"
	"slices"
	"strings"
	"testing"
	"time"

	made "session-manager/bench/testkit/samples"
)

func inspect(t *testing.T, file []byte, opts Options) Info {
	t.Helper()
	info, err := File(t.Context(), bytes.NewReader(file), int64(len(file)), opts)
	if err != nil {
		t.Fatal(err)
	}
	return info
}

// rejection returns the message with which a file is rejected, and fails the test if it is accepted.
func rejection(t *testing.T, file []byte, opts Options) string {
	t.Helper()
	info, err := File(t.Context(), bytes.NewReader(file), int64(len(file)), opts)
	var why RejectedError
	if !errors.As(err, &why) {
		t.Fatalf("%+v: got %+v, %v, want a rejection", opts, info, err)
	}
	return why.Error()
}

// halves returns an image whose left half is red and whose right half is blue.
func halves(w, h int) image.Image {
	m := image.NewRGBA(image.Rect(0, 0, w, h))
	for y := range h {
		for x := range w {
			c := color.RGBA{R: 255, A: 255}
			if x >= w/2 {
				c = color.RGBA{B: 255, A: 255}
			}
			m.SetRGBA(x, y, c)
		}
	}
	return m
}

func asPNG(t testing.TB, m image.Image) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := png.Encode(&b, m); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// asAPNG returns a PNG with a chunk that declares a one-frame animation.
func asAPNG(t testing.TB, m image.Image) []byte {
	t.Helper()
	return slices.Insert(asPNG(t, m), 33, []byte("\x00\x00\x00\x08acTL\x00\x00\x00\x01\x00\x00\x00\x00\xb4\x2d\xe9\xa0")...)
}

func asJPEG(t testing.TB, m image.Image) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := jpeg.Encode(&b, m, nil); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func asGIF(t testing.TB, m image.Image) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := gif.Encode(&b, m, nil); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestTypeIsChosenByContent(t *testing.T) {
	picture := halves(90, 60)
	for name, c := range map[string]struct {
		file     []byte
		opts     Options
		want     Type
		mimetype string
	}{
		"jpeg":                   {asJPEG(t, picture), Options{Mimetype: "application/pdf"}, Image, "image/jpeg"},
		"png":                    {asPNG(t, picture), Options{Filename: "x.txt"}, Image, "image/png"},
		"animated png":           {asAPNG(t, picture), Options{}, Image, "image/png"},
		"gif":                    {asGIF(t, picture), Options{}, Document, "image/gif"},
		"png as document":        {asPNG(t, picture), Options{Type: Document}, Document, "image/png"},
		"ogg":                    {made.OggOpus(100, 312), Options{}, Audio, opusType},
		"voice":                  {made.OggOpus(100, 312), Options{Type: Voice}, Voice, opusType},
		"mp4":                    {mp4File(t, 640, 360, 2500, false, "vide", "soun"), Options{}, Video, "video/mp4"},
		"mp4 without a picture":  {mp4File(t, 0, 0, 2500, false, "soun"), Options{}, Audio, "audio/mp4"},
		"sticker":                {made.WebP(512, 512, false, 90_000), Options{}, Sticker, "image/webp"},
		"animated sticker":       {made.WebP(512, 512, true, 490_000), Options{Type: Sticker}, Sticker, "image/webp"},
		"webp of another size":   {made.WebP(500, 512, false, 1000), Options{}, Document, "image/webp"},
		"text":                   {[]byte("hola"), Options{}, Document, "text/plain"},
		"text by name":           {[]byte("a;b\nc;d"), Options{Filename: "a.csv"}, Document, "text/csv"},
		"declared mimetype":      {[]byte("hola"), Options{Mimetype: "Text/Markdown; charset=utf-8"}, Document, "text/markdown; charset=utf-8"},
		"a header in a mimetype": {[]byte("hola"), Options{Mimetype: "text/html\r\nSet-Cookie: a=b"}, Document, "text/plain"},
	} {
		if info := inspect(t, c.file, c.opts); info.Type != c.want || info.Mimetype != c.mimetype {
			t.Errorf("%s: %s, %s", name, info.Type, info.Mimetype)
		}
	}
	large := append(asJPEG(t, picture), make([]byte, MaxInlineSize)...)
	if info := inspect(t, large, Options{}); info.Type != Document || info.Thumbnail == nil {
		t.Errorf("an image over 16 MB has type %s, want document", info.Type)
	}
	if info := inspect(t, large, Options{Type: Image}); info.Type != Image {
		t.Errorf("an image over 16 MB that was requested as an image has type %s", info.Type)
	}
}

func TestRejectionsNameAcceptedFormats(t *testing.T) {
	vorbis := oggPages(1, [][]byte{append([]byte("\x01vorbis"), make([]byte, 23)...)}, []int64{0})
	for name, c := range map[string]struct {
		file    []byte
		as      Type
		wantErr string
	}{
		"vorbis as voice":   {vorbis, Voice, "Ogg with Opus"},
		"vorbis as audio":   {vorbis, Audio, "Ogg with Opus"},
		"jpeg as voice":     {asJPEG(t, halves(9, 9)), Voice, "Ogg with Opus"},
		"png as sticker":    {asPNG(t, halves(512, 512)), Sticker, "512x512 WebP"},
		"small sticker":     {made.WebP(96, 96, false, 1000), Sticker, "96x96 pixels"},
		"heavy sticker":     {made.WebP(512, 512, false, 110_000), Sticker, "100 KB"},
		"heavy animation":   {made.WebP(512, 512, true, 500_001), Sticker, "500 KB"},
		"gif as image":      {asGIF(t, halves(9, 9)), Image, "JPEG or PNG"},
		"webp as image":     {made.WebP(512, 512, false, 1000), Image, "JPEG or PNG"},
		"text as video":     {[]byte("hola"), Video, "MP4 or 3GPP"},
		"sound as video":    {mp4File(t, 0, 0, 2500, false, "soun"), Video, "MP4 or 3GPP"},
		"playlist as audio": {[]byte("#EXTM3U\nfile:///etc/hostname\n"), Audio, "MP3"},
		"nothing":           {nil, Document, "empty"},
		"unknown type":      {[]byte("hola"), "hologram", "unknown type"},
	} {
		if why := rejection(t, c.file, Options{Type: c.as}); !strings.Contains(why, c.wantErr) {
			t.Errorf("%s: %s", name, why)
		}
	}
}

func TestFilenames(t *testing.T) {
	for opts, want := range map[string]string{
		"informe.pdf": "informe.png", "": "file.png", "..": "file.png", `C:\fotos\yo.png`: "yo.png", "../../etc/passwd": "passwd.png",
		"a\"b\r\nSet-Cookie: c.png": "a\"bSet-Cookie: c.png", "año 2026.png": "año 2026.png", "/": "file.png",
	} {
		if info := inspect(t, asPNG(t, halves(9, 9)), Options{Type: Document, Filename: opts}); info.Filename != want {
			t.Errorf("%q became %q", opts, info.Filename)
		}
	}
}

func TestContextEndsInspection(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	file := asPNG(t, halves(9, 9))
	if _, err := File(ctx, bytes.NewReader(file), int64(len(file)), Options{}); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
}

func TestMovies(t *testing.T) {
	file := mp4File(t, 640, 360, 2500, false, "vide", "soun")
	if info := inspect(t, file, Options{Type: Video}); info.Width != 640 || info.Height != 360 || info.Duration != 2500*time.Millisecond {
		t.Errorf("%+v", info)
	}
	if info := inspect(t, mp4File(t, 640, 360, 2500, true, "vide"), Options{}); info.Width != 360 || info.Height != 640 {
		t.Errorf("portrait video: got %dx%d", info.Width, info.Height)
	}
	for n := range file { // a truncated video can still be sent as a document
		if _, err := File(t.Context(), bytes.NewReader(file[:n]), int64(n), Options{Type: Document}); err != nil && n > 0 {
			t.Fatalf("cut at %d: %v", n, err)
		}
	}
}
