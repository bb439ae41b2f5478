package scrub

import (
	"encoding/binary"
	"slices"
)

// Offsets in a WebP file.
const (
	riffSizeAt   = 4
	firstChunkAt = 12
	flagsAt      = 20 // in the extended header, the chunk VP8X
)

// Flags that announce metadata.
const (
	xmpFlag  = 0x04
	exifFlag = 0x08
)

// scrubWebP removes the metadata chunks and everything after the image, and updates the headers.
func scrubWebP(f *file) {
	head := f.read(0, flagsAt+1)
	if len(head) <= flagsAt {
		return
	}
	riffSize := int64(binary.LittleEndian.Uint32(head[riffSizeAt:]))
	isExtended := string(head[firstChunkAt:][:4]) == "VP8X" && binary.LittleEndian.Uint32(head[firstChunkAt+4:]) > 0
	flags := head[flagsAt] &^ xmpFlag

	growth, isComplete := scrubWebPChunks(f, min(8+riffSize, f.size))
	if len(f.edits) > 0 {
		f.replace(riffSizeAt, riffSizeAt+4, binary.LittleEndian.AppendUint32(nil, uint32(riffSize+growth)))
		if !f.keptEXIF {
			flags &^= exifFlag
		}
		if isExtended {
			f.replace(flagsAt, flagsAt+1, []byte{flags})
		}
	}
	if isComplete {
		f.remove(8+riffSize, f.size)
	}
}

// scrubWebPChunks edits the chunks up to limit. It returns the change in size, and whether the chunks hold an image and end at limit.
func scrubWebPChunks(f *file, limit int64) (growth int64, isComplete bool) {
	at, hasImage := int64(firstChunkAt), false
	for !f.isFull() {
		head := f.read(at, 8) // the name and the length; the data follows, padded to an even length
		if len(head) < 8 {
			break
		}
		name, length := string(head[:4]), int64(binary.LittleEndian.Uint32(head[4:]))
		if at+8+length > limit {
			break
		}
		end := min(at+8+length+length%2, limit)
		switch name {
		case "VP8 ", "VP8L", "ANMF":
			hasImage = true
		case "XMP ", "C2PA", "PSAI": // the last is Photoshop's, and holds IPTC data
			f.remove(at, end)
			growth -= end - at
		case "EXIF":
			if exif, changed := f.scrubEXIF(at+8, at+8+length); changed {
				var chunk []byte
				if exif != nil {
					chunk = webpChunk(name, exif)
				}
				f.replace(at, end, chunk)
				growth += int64(len(chunk)) - (end - at)
			}
		}
		at = end
	}
	return growth, hasImage && at == limit
}

func webpChunk(name string, data []byte) []byte {
	return slices.Concat(binary.LittleEndian.AppendUint32([]byte(name), uint32(len(data))), data, make([]byte, len(data)%2))
}
