package samples

import (
	"cmp"
	"encoding/binary"
	"slices"
)

// MP4 returns a file with the headers of one H.264 track, but no frames.
func MP4(width, height, ms uint32) []byte {
	return Video{Width: width, Height: height, Milliseconds: ms}.MP4()
}

// Video describes the headers of an MP4 without frames.
type Video struct {
	Width, Height, Milliseconds uint32

	Codec      string // type of the video track's sample entry, such as "vp09"; the default is "avc1"
	SPS        string // sequence parameter set of H.264; the default is SPSBaseline
	AudioCodec string // type of the audio track's sample entry, such as "mp4a"; empty omits the track
	IndexLast  bool   // puts the index after the media data
	Position   string // GPS position in ISO 6709, such as "-34.6037-058.3816/"
}

// The beginnings of H.264 sequence parameter sets, up to the bit depth.
const (
	SPSBaseline = "\x67\x42\xc0\x1e\xd9"
	SPSHigh     = "\x67\x64\x00\x1e\xac"
	SPSHigh10   = "\x67\x6e\x00\x1e\xa6\xcb"
	SPSHigh444  = "\x67\xf4\x00\x1e\x91\x96"
)

// MP4 returns the file.
func (v Video) MP4() []byte {
	index := [][]byte{
		box("mvhd", zeros(12), number(1000), number(v.Milliseconds), number(1<<16), zeros(12), unitMatrix(), zeros(24), number(3)),
		v.track(1, "vide", v.Width, v.Height, v.videoEntry()),
	}
	if v.AudioCodec != "" {
		index = append(index, v.track(2, "soun", 0, 0, box(v.AudioCodec, number(0), number(1), zeros(20))))
	}
	if v.Position != "" {
		index = append(index, box("udta", box("\xa9xyz", number(uint32(len(v.Position))<<16), []byte(v.Position))))
	}
	first, second := box("moov", index...), box("mdat", zeros(5000))
	if v.IndexLast {
		first, second = second, first
	}
	return slices.Concat(box("ftyp", []byte("mp42\x00\x00\x00\x00isom")), first, second)
}

func (v Video) track(id uint32, handler string, width, height uint32, entry []byte) []byte {
	return box("trak",
		box("tkhd", zeros(12), number(id), zeros(4), number(v.Milliseconds), zeros(16), unitMatrix(), number(width<<16), number(height<<16)),
		box("mdia",
			box("hdlr", zeros(8), []byte(handler), zeros(12), []byte("x\x00")),
			box("minf", box("stbl", box("stsd", zeros(4), number(1), entry)))))
}

func (v Video) videoEntry() []byte {
	codec := cmp.Or(v.Codec, "avc1")
	fields := slices.Concat(number(0), number(1), zeros(16), number(v.Width<<16|v.Height), zeros(50))
	if codec != "avc1" {
		return box(codec, fields)
	}
	sps := []byte(cmp.Or(v.SPS, SPSBaseline))
	return box(codec, fields, box("avcC", []byte{1}, sps[1:4], []byte{0xff, 0xe1, 0, byte(len(sps))}, sps, zeros(1)))
}

func box(kind string, parts ...[]byte) []byte {
	inside := slices.Concat(parts...)
	return slices.Concat(number(uint32(8+len(inside))), []byte(kind), inside)
}

func unitMatrix() []byte {
	return slices.Concat(number(1<<16), zeros(12), number(1<<16), zeros(12), number(1<<30))
}

func number(n uint32) []byte { return binary.BigEndian.AppendUint32(nil, n) }

func zeros(n int) []byte { return make([]byte, n) }
