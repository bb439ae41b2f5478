package scrub

import (
	"encoding/binary"
	"hash/crc32"
	"slices"
)

const pngSignature = "\x89PNG\r\n\x1a\n"

// keptChunks lists the optional chunks that affect how a PNG is shown.
var keptChunks = []string{
	"tRNS", "bKGD", // transparency
	"iCCP", "sRGB", "gAMA", "cHRM", "cICP", "mDCV", "cLLI", "sBIT", "hIST", "sPLT", // color
	"pHYs", "oFFs", "sTER", // geometry
	"acTL", "fcTL", "fdAT", // animation
}

// scrubPNG removes the other optional chunks, and everything after the image. Some editors leave the uncropped picture there.
func scrubPNG(f *file) {
	for at := int64(len(pngSignature)); !f.isFull(); {
		head := f.read(at, 8) // the length and the name; the data and a checksum follow
		if len(head) < 8 {
			return
		}
		name, end := string(head[4:]), at+12+int64(binary.BigEndian.Uint32(head))
		isOptional := name[0] >= 'a' && name[0] <= 'z'
		switch {
		case end > f.size:
			return
		case name == "IEND":
			f.remove(end, f.size)
			return
		case name == "eXIf":
			if exif, changed := f.scrubEXIF(at+8, end-4); exif == nil {
				f.remove(at, end)
			} else if changed {
				f.replace(at, end, pngChunk(name, exif))
			}
		case isOptional && !slices.Contains(keptChunks, name):
			f.remove(at, end)
		}
		at = end
	}
}

func pngChunk(name string, data []byte) []byte {
	chunk := slices.Concat(binary.BigEndian.AppendUint32(nil, uint32(len(data))), []byte(name), data)
	return binary.BigEndian.AppendUint32(chunk, crc32.ChecksumIEEE(chunk[4:]))
}
