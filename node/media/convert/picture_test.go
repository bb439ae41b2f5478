package convert

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"image"
	"maps"
	"path/filepath"
	"slices"
	"testing"

	_ "golang.org/x/image/webp"

	"session-manager/node/media/inspect"
)

const oneFrame = "-frames:v 1 "

func TestPicturesAreConverted(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		input string
		as    inspect.Type
		want  string
	}{
		{halves + oneFrame + "photo.webp", inspect.Image, "64x48 red blue"},
		{transparent + oneFrame + "-c:v libwebp logo.webp", inspect.Image, "64x48 white blue"},
		{halves + "animated.gif", inspect.Image, "64x48 red blue"},
		{halves + oneFrame + "-vf scale=3000:30 wide.bmp", inspect.Image, "2560x26 red blue"},
		{halves + oneFrame + "photo.jpg", inspect.Sticker, "512x512 transparent blue"},
		{halves + oneFrame + "still.gif", inspect.Sticker, "512x512 transparent blue"},
		{transparent + oneFrame + "-vf scale=64:64 logo.png", inspect.Sticker, "512x512 transparent blue"},
		{halves + oneFrame + "-vf scale=600:600 large.webp", inspect.Sticker, "512x512 red blue"},
	} {
		t.Run(lastWord(c.input), func(t *testing.T) {
			t.Parallel()
			f, out := prepare(t, newConverter(t), request(generate(t, c.input), c.as))
			if got := corners(t, out); got != c.want || f.Info.Type != c.as || f.Info.Animated {
				t.Errorf("got %s, %+v; want %s", got, f.Info, c.want)
			}
		})
	}
}

func TestStickerQualityIsLoweredUntilItFits(t *testing.T) {
	t.Parallel()
	noise := generate(t, "-f lavfi -i color=gray:512x512,noise=alls=50 "+oneFrame+"noise.png")
	if first := generate(t, "-i "+save(t, "noise.png", noise)+" "+stillSticker[0]+" first.webp"); len(first) <= 100<<10 {
		t.Fatalf("the first attempt already fits, with %d bytes", len(first))
	}
	if _, out := prepare(t, newConverter(t), request(noise, inspect.Sticker)); len(out) > 100<<10 {
		t.Errorf("got %d bytes", len(out))
	}
}

func TestAnimationsBecomeAnimatedStickers(t *testing.T) {
	t.Parallel()
	c := newConverter(t)
	if f, _ := prepare(t, c, request(generate(t, moving+"-t 0.6 a.gif"), inspect.Sticker)); !f.Info.Animated || f.Info.Width != 512 {
		t.Errorf("got %+v", f.Info)
	}
	wantRejection(t, c, request(generate(t, moving+"-c:v libwebp_anim small.webp"), inspect.Sticker), "animated WebP")
}

func TestHEICIsConverted(t *testing.T) {
	t.Parallel()
	c := newConverter(t)
	photo := save(t, "photo.png", generate(t, halves+oneFrame+"-vf scale=128:96 photo.png"))
	logo := save(t, "logo.png", generate(t, transparent+oneFrame+"-vf scale=128:96 logo.png"))
	for want, inputs := range map[string][]string{"128x96 red blue": {photo}, "128x96 white blue": {logo}} {
		path := filepath.Join(t.TempDir(), "a.heic")
		tool(t, "heif-enc", append([]string{"-o", path}, inputs...)...)
		if _, out := prepare(t, c, request(load(t, path), inspect.Image)); corners(t, out) != want {
			t.Errorf("got %s, want %s", corners(t, out), want)
		}
	}
	turned := filepath.Join(t.TempDir(), "turned.heic")
	tool(t, "heif-enc", "-o", turned, save(t, "turned.jpg", withEXIF(generate(t, "-i "+photo+" -pix_fmt yuvj420p turned.jpg"))))
	// An iPhone stores the rotation both in EXIF and in an irot box. heif-enc may write no such box, so it replaces an optional one.
	file := load(t, turned)
	if !bytes.Contains(file, []byte("irot")) {
		file = bytes.Replace(file, []byte("pixi\x00"), []byte("irot\x03"), 1)
	}
	if _, out := prepare(t, c, request(file, inspect.Image)); corners(t, out) != "96x128 red blue" || hasLocation(out) {
		t.Errorf("a turned photo: got %s, with a location: %v", corners(t, out), hasLocation(out))
	}
	path := filepath.Join(t.TempDir(), "several.heic")
	tool(t, "heif-enc", "-o", path, photo, photo)
	if _, out := prepare(t, c, request(load(t, path), inspect.Image)); corners(t, out) != "128x96 red blue" {
		t.Errorf("several images: got %s", corners(t, out))
	}
	c.Programs.HEIF = ""
	wantRejection(t, c, request(load(t, path), inspect.Image), "needs ffmpeg and heif-convert")
}

// withEXIF returns a JPEG that must be turned clockwise, and that has a GPS directory.
func withEXIF(jpeg []byte) []byte {
	const tiff = "MM\x00\x2a\x00\x00\x00\x08\x00\x02" + "\x01\x12\x00\x03\x00\x00\x00\x01\x00\x06\x00\x00" +
		"\x88\x25\x00\x04\x00\x00\x00\x01\x00\x00\x00\x26\x00\x00\x00\x00" +
		"\x00\x01\x00\x12\x00\x02\x00\x00\x00\x04GPS\x00\x00\x00\x00\x00"
	segment := binary.BigEndian.AppendUint16([]byte("\xff\xd8\xff\xe1"), uint16(len(tiff)+8))
	return append(append(segment, "Exif\x00\x00"+tiff...), jpeg[2:]...)
}

func hasLocation(picture []byte) bool { return bytes.Contains(picture, []byte("GPS\x00")) }

func TestPhotosStayUprightAndLoseTheirLocation(t *testing.T) {
	t.Parallel()
	c, photo := newConverter(t), withEXIF(generate(t, halves+oneFrame+"photo.jpg"))
	if _, out := prepare(t, c, request(photo, inspect.Sticker)); corners(t, out) != "512x512 transparent transparent" {
		t.Errorf("the sticker is %s, want it padded at the sides", corners(t, out))
	}
	c.Programs = Programs{}
	if f, out := prepare(t, c, request(photo, inspect.Image)); hasLocation(out) || f.Info.Width != 48 {
		t.Errorf("got a width of %d, with a location: %v", f.Info.Width, hasLocation(out))
	}
}

func TestHugePicturesAreRejected(t *testing.T) {
	t.Parallel()
	file := generate(t, halves+oneFrame+"a.png")
	binary.BigEndian.PutUint32(file[16:], 30_000)
	binary.BigEndian.PutUint32(file[20:], 30_000)
	binary.BigEndian.PutUint32(file[29:], crc32.ChecksumIEEE(file[12:29]))
	for _, as := range []inspect.Type{inspect.Image, inspect.Sticker} {
		wantRejection(t, newConverter(t), request(file, as), "too large at 30000x30000 pixels")
	}
}

// tiffWith returns a gray TIFF of 32x16 pixels that is black except for its top left quarter, with one more tag.
func tiffWith(tag, value uint16) []byte {
	const width, height = 32, 16
	pixels := make([]byte, width*height)
	for y := range height / 2 {
		copy(pixels[y*width:], bytes.Repeat([]byte{255}, width/2))
	}

	tags := map[uint16]uint16{256: width, 257: height, 258: 8, 259: 1, 262: 1, 273: 8, 277: 1, 278: height, 279: width * height}
	tags[tag] = value

	order := binary.LittleEndian
	file := append(order.AppendUint32([]byte("II*\x00"), 8+width*height), pixels...)
	file = order.AppendUint16(file, uint16(len(tags)))
	for _, tag := range slices.Sorted(maps.Keys(tags)) {
		file, _ = binary.Append(file, order, []uint16{tag, 3, 1, 0, tags[tag], 0}) // one value of the type SHORT
	}
	return order.AppendUint32(file, 0)
}

const orientationTag = 274

func TestTIFFIsTurnedUpright(t *testing.T) {
	t.Parallel()
	c := newConverter(t)
	whitePixels := map[uint16]image.Point{2: {28, 4}, 3: {28, 12}, 4: {4, 12}, 5: {4, 4}, 6: {12, 4}, 7: {12, 28}, 8: {4, 28}}

	for orientation, white := range whitePixels {
		f, out := prepare(t, c, request(tiffWith(orientationTag, orientation), inspect.Image))
		m, _, err := image.Decode(bytes.NewReader(out))
		must(t, err)

		if got := colorName(m.At(white.X, white.Y)); got != "white" || (f.Info.Width == 16) != (orientation >= 5) {
			t.Errorf("orientation %d: got a width of %d, and %s at %v", orientation, f.Info.Width, got, white)
		}
	}
}

func TestWebPIsTurnedUpright(t *testing.T) {
	t.Parallel()
	chunk := func(name string, data ...[]byte) []byte {
		all := slices.Concat(data...)
		return append(binary.LittleEndian.AppendUint32([]byte(name), uint32(len(all))), all...)
	}
	plain := generate(t, halves+oneFrame+"-c:v libwebp photo.webp")
	header := chunk("VP8X", []byte{8, 0, 0, 0, 63, 0, 0, 47, 0, 0})
	file := chunk("RIFF", []byte("WEBP"), header, plain[12:], chunk("EXIF", tiffWith(orientationTag, 8)))

	for as, want := range map[inspect.Type]string{inspect.Image: "48x64 blue red", inspect.Sticker: "512x512 transparent transparent"} {
		if _, out := prepare(t, newConverter(t), request(file, as)); corners(t, out) != want {
			t.Errorf("%s: got %s, want %s", as, corners(t, out), want)
		}
	}
}
