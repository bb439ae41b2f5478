package convert

import (
	"bytes"
	"image"
	"image/color"
	"image/jpeg"
	"os/exec"
	"path/filepath"
	"testing"

	"session-manager/node/media/inspect"
)

// twoImages returns a HEIC with the items 1 and 2, which are red and blue. The first is the primary image.
func twoImages(t *testing.T) []byte {
	t.Helper()
	path := filepath.Join(t.TempDir(), "two.heic")
	args := []string{"-o", path}
	for _, fill := range []color.Color{color.RGBA{R: 255, A: 255}, color.RGBA{B: 255, A: 255}} {
		var picture bytes.Buffer
		must(t, jpeg.Encode(&picture, image.NewPaletted(image.Rect(0, 0, 128, 96), color.Palette{fill}), nil))
		args = append(args, save(t, "image.jpg", picture.Bytes()))
	}

	tool(t, "heif-enc", args...)
	return load(t, path)
}

func TestPrimaryImageOfAHEICIsSent(t *testing.T) {
	t.Parallel()
	const primary = "pitm\x00\x00\x00\x00\x00"
	file := bytes.Replace(twoImages(t), []byte(primary+"\x01"), []byte(primary+"\x02"), 1)

	if _, out := prepare(t, newConverter(t), request(file, inspect.Image)); corners(t, out) != "128x96 blue blue" {
		t.Errorf("got %s, want the blue image", corners(t, out))
	}
}

// An HDR photo from iOS 18 has a tmap item, and metadata that refers to it.
func TestHDRPhotoIsConvertedOrNamesTheOldLibrary(t *testing.T) {
	t.Parallel()
	c := newConverter(t)
	photo := generate(t, halves+oneFrame+"-vf scale=128:96 photo.jpg")
	path := filepath.Join(t.TempDir(), "hdr.heic")
	tool(t, "heif-enc", "-o", path, save(t, "photo.jpg", photo), save(t, "map.jpg", withEXIF(photo)))

	file := load(t, path)
	copy(file[bytes.LastIndex(file, []byte("hvc1")):], "tmap")

	if exec.Command(c.Programs.HEIF, save(t, "hdr.heic", file), path+".jpg").Run() != nil {
		wantRejection(t, c, request(file, inspect.Image), "libheif 1.18 or newer")
	} else if _, out := prepare(t, c, request(file, inspect.Image)); corners(t, out) != "128x96 red blue" {
		t.Errorf("got %s", corners(t, out))
	}
}
