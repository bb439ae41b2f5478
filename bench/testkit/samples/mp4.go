package samples

import (
	"encoding/binary"
	"slices"
)

// MP4 returns a file with the headers of one video track, but no frames.
func MP4(width, height, ms uint32) []byte {
	number := func(n uint32) []byte { return binary.BigEndian.AppendUint32(nil, n) }
	zeros := func(n int) []byte { return make([]byte, n) }
	box := func(kind string, parts ...[]byte) []byte {
		inside := slices.Concat(parts...)
		return slices.Concat(number(uint32(8+len(inside))), []byte(kind), inside)
	}
	matrix := slices.Concat(number(1<<16), zeros(12), number(1<<16), zeros(12), number(1<<30))
	return slices.Concat(
		box("ftyp", []byte("mp42\x00\x00\x00\x00isom")),
		box("moov",
			box("mvhd", zeros(12), number(1000), number(ms), number(1<<16), zeros(12), matrix, zeros(24), number(2)),
			box("trak",
				box("tkhd", zeros(12), number(1), zeros(4), number(ms), zeros(16), matrix, number(width<<16), number(height<<16)),
				box("mdia", box("hdlr", zeros(8), []byte("vide"), zeros(12), []byte("x\x00"))))),
		box("mdat", zeros(5000)))
}
