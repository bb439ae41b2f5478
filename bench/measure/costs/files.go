package costs

import (
	"bytes"
	"context"
	cryptorand "crypto/rand"
	"fmt"
	"image"
	"image/jpeg"
	"math"
	"math/rand/v2"
	"time"

	"session-manager/bench/measure/releases"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/upload"
)

const photoWidth, photoHeight = 1280, 960

// files has new accounts send each documents of the given size, and as many variants of a photo. All files differ, so no upload is reused.
func files(accounts, each int, size int64, photo []byte) step {
	document := func(int) []byte {
		content := make([]byte, size)
		cryptorand.Read(content)
		return content
	}

	return func(ctx context.Context, empty *testbed.Accounts, record releases.Record) error {
		a, err := empty.NewReceivers(ctx, accounts)
		if err != nil {
			return err
		}

		perDocument, err := sendFiles(ctx, a, each, "document", document)
		if err != nil {
			return err
		}
		perPhoto, err := sendFiles(ctx, a, each, "image", func(n int) []byte { return varyPhoto(photo, n) })

		record(cost("CPU per document", "ms"), perDocument)
		record(cost("CPU per photo", "ms"), perPhoto)
		return err
	}
}

// sendFiles has the accounts send files of a type concurrently, and returns the node's CPU per file in ms.
func sendFiles(ctx context.Context, a *testbed.Accounts, each int, fileType string, content func(n int) []byte) (float64, error) {
	client := upload.NewClient(a.Count)
	defer client.Close()

	var s testbed.Samples
	sent := 0
	for _, each := range []int{1, each} { // the first batch is a warm-up, in which the accounts fetch their media hosts
		err := a.SendConcurrently(ctx, a.Count, each, &s, func(ctx context.Context, i, n int) (time.Duration, error) {
			number := sent + i*each + n
			return 0, a.SendMedia(ctx, client, i, fmt.Sprint(fileType, number), fileType, content(number))
		})
		if err != nil {
			return 0, err
		}
		sent += a.Count * each
	}
	return s.CPU[1], a.CheckShown(ctx, fileType, sent)
}

// newPhoto returns a JPEG with smooth colors, texture and sensor noise. Its size matters, because decoding takes longer the more detail a
// picture has: a photo needs about 2 bits per pixel.
func newPhoto() ([]byte, error) {
	picture := image.NewYCbCr(image.Rect(0, 0, photoWidth, photoHeight), image.YCbCrSubsampleRatio420)
	noise := rand.New(rand.NewPCG(1, 1))
	for y := range photoHeight {
		for x := range photoWidth {
			u, v := float64(x), float64(y)
			shapes, texture := math.Sin(u/170)*math.Cos(v/110), math.Sin(u*v/4000)*math.Sin(u/3+v/5)
			picture.Y[picture.YOffset(x, y)] = uint8(118 + 70*shapes + 25*texture + 16*noise.Float64())
			at := picture.COffset(x, y)
			picture.Cb[at], picture.Cr[at] = uint8(128+30*math.Sin(v/90)+6*texture), uint8(128+30*shapes)
		}
	}
	var out bytes.Buffer
	err := jpeg.Encode(&out, picture, &jpeg.Options{Quality: 85})
	return out.Bytes(), err
}

// varyPhoto returns the n-th variant of a JPEG. It changes the end of the first quantization table, which is cheaper than encoding and,
// unlike a comment, survives the removal of metadata.
func varyPhoto(photo []byte, n int) []byte {
	const headerSize, tableSize = 5, 64 // the header has the marker, the length and the table's ID
	variant := bytes.Clone(photo)
	end := bytes.Index(variant, []byte{0xff, 0xdb}) + headerSize + tableSize
	for i := range 4 {
		variant[end-1-i], n = byte(1+n%64), n/64
	}
	return variant
}
