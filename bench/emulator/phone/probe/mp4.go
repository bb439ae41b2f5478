package probe

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"iter"
	"time"
)

// codecs maps the types of sample entries to codec names.
var codecs = map[string]string{
	"avc1": "h264", "avc3": "h264", "hvc1": "hevc", "hev1": "hevc", "vp09": "vp9", "av01": "av1", "mp4v": "mpeg4", "s263": "h263",
	"mp4a": "aac", "samr": "amr", "sawb": "amr", ".mp3": "mp3", "Opus": "opus", "fLaC": "flac",
}

// objectTypes maps the MPEG-4 object types of the other codecs that use the sample entry mp4a.
var objectTypes = map[uint64]string{0x69: "mp3", 0x6b: "mp3", 0xdd: "vorbis"}

// readMP4 reads the top-level boxes of an MP4 or QuickTime file, without loading the media data.
func readMP4(r *io.SectionReader, format string) (Info, error) {
	info := Info{Format: format}
	hasIndex, hasData := false, false
	for at := int64(0); r.Size()-at >= 8; {
		kind, header, size := boxHeader(read(r, at, 16), r.Size()-at)
		switch {
		case size == 0 && hasIndex && kind != "mdat":
			return info, nil // players ignore trailing data, which some cameras append
		case size == 0:
			return info, errors.New("the MP4 is truncated")
		case kind == "mdat":
			hasData = true
		case kind == "moov":
			hasIndex, info.IndexLast = true, hasData
			info.readIndex(read(r, at+header, size-header))
		default:
			info.GPS = info.GPS || boxHasGPS(kind, read(r, at+header, min(size-header, maxMetadata)))
		}
		at += size
	}
	if !hasIndex {
		return info, errors.New("the MP4 has no index")
	}
	return info, nil
}

// boxHeader returns a box's type and the sizes of its header and of the whole box. size is 0 if the box doesn't fit in the bytes left.
func boxHeader(data []byte, left int64) (kind string, header, size int64) {
	if len(data) < 8 {
		return "", 0, 0
	}
	kind, header, size = string(data[4:8]), 8, int64(bigEndian(data, 0, 4))
	switch size {
	case 0:
		size = left
	case 1:
		header, size = 16, int64(bigEndian(data, 8, 8))
	}
	if size < header || size > left {
		return kind, 0, 0
	}
	return kind, header, size
}

// boxes yields the type and content of each box in data.
func boxes(data []byte) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		for rest := data; ; {
			kind, header, size := boxHeader(rest, int64(len(rest)))
			if size == 0 || !yield(kind, rest[header:size]) {
				return
			}
			rest = rest[size:]
		}
	}
}

// findBox returns the content of the first box at a path, or nil.
func findBox(data []byte, path ...string) []byte {
	if len(path) == 0 {
		return data
	}
	for kind, content := range boxes(data) {
		if kind == path[0] {
			return findBox(content, path[1:]...)
		}
	}
	return nil
}

func (info *Info) readIndex(moov []byte) {
	info.GPS = info.GPS || boxHasGPS("moov", moov)
	header := findBox(moov, "mvhd")
	timescale, length := bigEndian(header, 12, 4), bigEndian(header, 16, 4)
	if version := bigEndian(header, 0, 1); version == 1 {
		timescale, length = bigEndian(header, 20, 4), bigEndian(header, 24, 8)
	}
	if timescale > 0 {
		info.Duration = time.Duration(float64(length) / float64(timescale) * float64(time.Second))
	}
	for kind, track := range boxes(moov) {
		if kind == "trak" {
			info.readTrack(track)
		}
	}
}

// readTrack reads the first video track and the first audio track, which are those that phones play.
func (info *Info) readTrack(track []byte) {
	var kind string
	var entry []byte
	for kind, entry = range boxes(skip(findBox(track, "mdia", "minf", "stbl", "stsd"), 8)) {
		break
	}
	codec := cmp.Or(codecs[kind], kind)
	switch handler := skip(findBox(track, "mdia", "hdlr"), 8); {
	case bytes.HasPrefix(handler, []byte("vide")) && info.VideoCodec == "":
		header := findBox(track, "tkhd")
		sides := skip(header, max(0, len(header)-8)) // two 16.16 fixed-point numbers
		info.VideoCodec, info.Width, info.Height = codec, int(bigEndian(sides, 0, 2)), int(bigEndian(sides, 4, 2))
		const visualFields = 78 // bytes before the boxes of a visual sample entry
		info.Chroma, info.BitDepth = h264Sampling(findBox(skip(entry, visualFields), "avcC"))
	case bytes.HasPrefix(handler, []byte("soun")) && info.AudioCodec == "":
		info.AudioCodec = cmp.Or(objectTypes[objectType(entry)], codec)
	}
}

// objectType returns the MPEG-4 object type in an audio sample entry, or 0.
func objectType(entry []byte) uint64 {
	_, esds, _ := bytes.Cut(entry, []byte("esds")) // QuickTime nests this box at an offset that depends on the entry's version
	stream := descriptorContent(skip(esds, 4))
	return bigEndian(descriptorContent(skip(stream, 3)), 0, 1)
}

// descriptorContent skips a descriptor's tag and its variable-length size.
func descriptorContent(data []byte) []byte {
	data = skip(data, 1)
	for len(data) > 0 && data[0]&0x80 != 0 {
		data = data[1:]
	}
	return skip(data, 1)
}
