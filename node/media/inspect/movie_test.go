package inspect

import (
	"bytes"
	"encoding/binary"
	"io"
	"runtime/debug"
	"testing"

	"github.com/abema/go-mp4"
)

// buffer is an in-memory io.WriteSeeker for the MP4 writer.
type buffer struct {
	b  []byte
	at int64
}

func (b *buffer) Write(p []byte) (int, error) {
	if need := b.at + int64(len(p)); need > int64(len(b.b)) {
		b.b = append(b.b, make([]byte, need-int64(len(b.b)))...)
	}
	n := copy(b.b[b.at:], p)
	b.at += int64(n)
	return n, nil
}

func (b *buffer) Seek(to int64, whence int) (int64, error) {
	at, err := io.NewSectionReader(bytes.NewReader(b.b), 0, int64(len(b.b))).Seek(to, whence)
	if whence == io.SeekCurrent {
		at = b.at + to
	}
	b.at = at
	return at, err
}

// mp4File returns the headers of a movie, with a track for each handler.
func mp4File(t testing.TB, width, height uint32, ms uint32, upright bool, handlers ...string) []byte {
	t.Helper()
	var out buffer
	w := mp4.NewWriter(&out)
	box := func(b mp4.IBox, inside func()) {
		if _, err := w.StartBox(&mp4.BoxInfo{Type: b.GetType()}); err != nil {
			t.Fatal(err)
		}
		if _, err := mp4.Marshal(w, b, mp4.Context{}); err != nil {
			t.Fatal(err)
		}
		if inside != nil {
			inside()
		}
		if _, err := w.EndBox(); err != nil {
			t.Fatal(err)
		}
	}
	matrix := [9]int32{0x10000, 0, 0, 0, 0x10000, 0, 0, 0, 0x40000000}
	if upright {
		matrix = [9]int32{0, 0x10000, 0, -0x10000, 0, 0, 0, 0, 0x40000000}
	}
	box(&mp4.Ftyp{MajorBrand: [4]byte{'m', 'p', '4', '2'},
		CompatibleBrands: []mp4.CompatibleBrandElem{{CompatibleBrand: [4]byte{'i', 's', 'o', 'm'}}}}, nil)
	box(&mp4.Mdat{Data: make([]byte, 5000)}, nil)
	box(&mp4.Moov{}, func() {
		box(&mp4.Mvhd{Timescale: 1000, DurationV0: ms, Matrix: matrix}, nil)
		for _, handler := range handlers {
			box(&mp4.Trak{}, func() {
				track := &mp4.Tkhd{Matrix: matrix}
				if handler == "vide" {
					track.Width, track.Height = width<<16, height<<16
				}
				box(track, nil)
				box(&mp4.Mdia{}, func() { box(&mp4.Hdlr{HandlerType: [4]byte([]byte(handler)), Name: "x"}, nil) })
			})
		}
	})
	return out.b
}

// The nesting of boxes is limited, because a stack overflow would end the process.
func TestDeeplyNestedBoxesDoNotOverflowStack(t *testing.T) {
	const levels = 200_000
	file := make([]byte, 0, 8*levels)
	for i := range levels {
		file = binary.BigEndian.AppendUint32(file, uint32(8*(levels-i)))
		file = append(file, "moov"...)
	}
	before := debug.SetMaxStack(16 << 20)
	defer debug.SetMaxStack(before)
	readMovie(io.NewSectionReader(bytes.NewReader(file), 0, int64(len(file))))
}
