package sessions

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/jpeg"
	"math"
	"math/rand/v2"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/releases"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/upload"
)

const photoWidth, photoHeight = 1280, 960

// FilesCPU compares the CPU of sending a document and a photo with that of another build.
type FilesCPU struct {
	Clientes int   `default:"8" help:"Number of concurrent senders."`
	Each     int   `default:"50" help:"Documents, and photos, per sender per round."`
	Size     int64 `default:"200000" help:"Document size in bytes."`
}

// Name implements [measure.Scenario].
func (f *FilesCPU) Name() string { return "files-cpu" }

// About implements [measure.Scenario].
func (f *FilesCPU) About() string {
	return "CPU per sent document and per sent JPEG photo, compared with another build. Requires --former."
}

// Params implements [measure.Scenario].
func (f *FilesCPU) Params() map[string]string {
	return map[string]string{"clientes": fmt.Sprint(f.Clientes), "each": fmt.Sprint(f.Each), "size": fmt.Sprint(f.Size)}
}

// NeedsFormer marks the scenario as one that needs another release.
func (f *FilesCPU) NeedsFormer() {}

// Run implements [measure.Scenario].
func (f *FilesCPU) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	o := *f
	if env.Quick {
		env.Rounds, o.Each = 1, min(o.Each, 10)
	}
	photo, err := newPhoto()
	if err != nil {
		return err
	}
	into.Note("A photo has %d × %d pixels and %d KB. All files differ, so no upload is reused. CPU is that of the node and its child "+
		"processes, with SQLite.", photoWidth, photoHeight, len(photo)/1000)
	return releases.Compare(env, into, releases.Trial{Name: "files", Run: func(program string, record releases.Record) error {
		return o.measure(ctx, env, program, photo, record)
	}})
}

// measure sends documents and then photos through a new node that runs a program.
func (f *FilesCPU) measure(
	ctx context.Context, env measure.Env, program string, photo []byte, record releases.Record,
) (err error) {
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.SQLite, Nodes: 1, Program: program, Standalone: true})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	a, err := tb.NewReceivers(ctx, f.Clientes)
	if err != nil {
		return err
	}
	s := newSenders(a, f.Size, upload.Multipart)
	defer s.client.Close()
	var documents, photos testbed.Samples
	sent := 0
	for _, each := range []int{1, f.Each} { // the first batch is a warm-up, in which the accounts fetch their media hosts
		if err := s.product(ctx, each, &documents); err != nil {
			return err
		}
		err := s.SendConcurrently(ctx, s.Count, each, &photos, func(ctx context.Context, i, n int) (time.Duration, error) {
			start, number := time.Now(), sent+i*each+n
			err := s.sendMedia(ctx, i, fmt.Sprintf("photo%d.jpg", number), "image", varyPhoto(photo, number))
			return time.Since(start), err
		})
		if err != nil {
			return err
		}
		sent += s.Count * each
	}
	record(releases.Figure{Name: "CPU per document", Unit: "ms", WithinSpread: true}, documents.CPU[1])
	record(releases.Figure{Name: "CPU per photo", Unit: "ms", WithinSpread: true}, photos.CPU[1])
	for _, fileType := range []string{"document", "image"} {
		if err := s.checkShown(ctx, fileType, sent); err != nil {
			return err
		}
	}
	return tb.CheckReferee(ctx)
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
