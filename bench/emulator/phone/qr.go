package phone

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"image"
	"image/draw"
	_ "image/png" // the pictures are PNGs
	"strings"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/qrcode"
	"github.com/makiuchi-d/gozxing/qrcode/decoder"

	"session-manager/bench/emulator/server"
)

// qrURL is the prefix of QR codes from current clients. Older clients omit it.
const qrURL = "https://wa.me/settings/linked_devices#"

// readCode parses a QR code from an image or from its text.
func readCode(code string) (server.QR, error) {
	code = strings.TrimSpace(code)
	if code == "" {
		return server.QR{}, fmt.Errorf("%w: qr is empty: want a data URL of a PNG, or the code's text", server.ErrBadInput)
	}
	if data, isURL := strings.CutPrefix(code, "data:image/png;base64,"); isURL || strings.HasPrefix(code, "iVBORw0KGgo") {
		raw, err := base64.StdEncoding.DecodeString(data)
		if err != nil {
			return server.QR{}, fmt.Errorf("%w: qr picture: %w", server.ErrBadInput, err)
		}
		if code, err = readPicture(raw); err != nil {
			return server.QR{}, fmt.Errorf("%w: qr picture: %w", server.ErrBadInput, err)
		}
	}
	return parseCode(code)
}

// margin is the quiet zone added around an image, in pixels. A code without one can't be decoded.
const margin = 40

// readPicture decodes the QR code in a PNG.
func readPicture(raw []byte) (string, error) {
	picture, _, err := image.Decode(bytes.NewReader(raw))
	if err != nil {
		return "", err
	}
	b := picture.Bounds()
	const maxSide = 4096
	if b.Dx() > maxSide || b.Dy() > maxSide {
		return "", fmt.Errorf("it is %dx%d pixels, the most is %dx%d", b.Dx(), b.Dy(), maxSide, maxSide)
	}
	canvas := image.NewGray(image.Rect(0, 0, b.Dx()+2*margin, b.Dy()+2*margin))
	draw.Draw(canvas, canvas.Bounds(), image.White, image.Point{}, draw.Src)
	draw.Draw(canvas, image.Rect(margin, margin, margin+b.Dx(), margin+b.Dy()), picture, b.Min, draw.Over)
	// Try the exact reader first. The detector for photographs consistently misses about 1% of rendered codes.
	if text, ok := readDrawing(canvas); ok {
		return text, nil
	}
	bitmap, err := gozxing.NewBinaryBitmapFromImage(canvas)
	if err != nil {
		return "", err
	}
	result, err := qrcode.NewQRCodeReader().Decode(bitmap, map[gozxing.DecodeHintType]any{gozxing.DecodeHintType_TRY_HARDER: true})
	if err != nil {
		return "", fmt.Errorf("no QR code found in %dx%d pixels: %w", b.Dx(), b.Dy(), err)
	}
	return result.GetText(), nil
}

// readDrawing decodes an upright code that is alone in the image. Scaling may have made some modules a pixel wider than
// others. The first dark pixel is the corner, and the run from there is the seven-module top edge of the finder
// pattern, which gives an estimate of the module count. Only the right count decodes.
func readDrawing(picture *image.Gray) (string, bool) {
	dark := func(x, y int) bool { return picture.GrayAt(x, y).Y < 128 }
	size := picture.Bounds().Size()
	left, top, right, bottom := size.X, size.Y, -1, -1
	for y := range size.Y {
		for x := range size.X {
			if dark(x, y) {
				left, right = min(left, x), max(right, x)
				top, bottom = min(top, y), max(bottom, y)
			}
		}
	}
	edge := 0
	for left+edge <= right && dark(left+edge, top) {
		edge++
	}
	width := right - left + 1
	if edge < 7 || width < 21 || max(width, bottom-top+1)-min(width, bottom-top+1) > 1 {
		return "", false
	}
	version := (width*7/edge - 17 + 2) / 4 // a code has 4*version+17 modules per side
	for _, v := range []int{version, version + 1, version - 1, version + 2, version - 2} {
		if v < 1 || v > 40 {
			continue
		}
		n := 4*v + 17
		at := func(i int) int { return (2*i + 1) * width / (2 * n) }
		bits, err := gozxing.NewSquareBitMatrix(n)
		if err != nil {
			return "", false
		}
		for y := range n {
			for x := range n {
				if dark(left+at(x), top+at(y)) {
					bits.Set(x, y)
				}
			}
		}
		if result, err := decoder.NewDecoder().Decode(bits, nil); err == nil {
			return result.GetText(), true
		}
	}
	return "", false
}

func parseCode(code string) (server.QR, error) {
	fields := strings.Split(strings.TrimPrefix(code, qrURL), ",")
	if len(fields) < 4 || len(fields) > 5 {
		return server.QR{}, fmt.Errorf("%w: qr has %d fields, want ref, noise key, identity key, secret and maybe client type",
			server.ErrBadInput, len(fields))
	}
	out := server.QR{Ref: fields[0]}
	for i, into := range []*[32]byte{&out.Noise, &out.Identity} {
		raw, err := base64.StdEncoding.DecodeString(fields[i+1])
		if err != nil || len(raw) != 32 {
			return server.QR{}, fmt.Errorf("%w: qr field %d is not a key of 32 bytes", server.ErrBadInput, i+2)
		}
		*into = [32]byte(raw)
	}
	var err error
	if out.Secret, err = base64.StdEncoding.DecodeString(fields[3]); err != nil || len(out.Secret) != 32 {
		return server.QR{}, fmt.Errorf("%w: qr field 4 is not a secret of 32 bytes", server.ErrBadInput)
	}
	return out, nil
}
