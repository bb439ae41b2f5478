package scrub

import (
	"bytes"
	"encoding/binary"
	"slices"
)

const (
	exifPrefix = "Exif\x00\x00" // required in a JPEG; some programs also write it in other formats
	maxEXIF    = 1 << 20        // bytes that are searched for tags to keep
	entrySize  = 12             // an entry has a tag, a type, a count, and a value or the value's offset

	stickerPackTag = 0x5741 // JSON with a sticker's pack, author and emojis
)

// keptTags lists, in ascending order, the tags that affect how a picture is shown.
var keptTags = []uint16{
	0x0112,                 // orientation
	0x011a, 0x011b, 0x0128, // resolution and its unit
	0x0213, // position of the chroma samples
	stickerPackTag,
}

// typeSizes holds the size in bytes of each TIFF type that kept tags use.
var typeSizes = map[uint16]int64{1: 1, 2: 1, 3: 2, 4: 4, 5: 8, 7: 1}

// scrubEXIF returns the replacement for the EXIF data from start up to end, or nil if nothing of it is kept. Only one block of EXIF data
// is kept in a file, as in every valid one.
func (f *file) scrubEXIF(start, end int64) (replacement []byte, changed bool) {
	if f.keptEXIF {
		return nil, true
	}
	data := f.read(start, min(end-start, maxEXIF))
	tiff := bytes.TrimPrefix(data, []byte(exifPrefix))
	kept, isClean := filterTIFF(tiff)
	f.keptEXIF = kept != nil
	if kept == nil {
		return nil, true
	}
	return slices.Concat(data[:len(data)-len(tiff)], kept), !isClean || end-start > maxEXIF
}

type byteOrder interface {
	binary.ByteOrder
	binary.AppendByteOrder
}

// filterTIFF builds new TIFF data from the kept tags of the first directory, or returns nil if there are none. The location, the maker's
// notes and the thumbnail are in other directories. isClean reports whether the original holds nothing else.
func filterTIFF(tiff []byte) (kept []byte, isClean bool) {
	order, all := firstDirectory(tiff)
	var entries [][]byte
	for _, tag := range keptTags {
		if i := slices.IndexFunc(all, func(entry []byte) bool { return order.Uint16(entry) == tag }); i >= 0 {
			entries = append(entries, all[i])
		}
	}
	if len(entries) == 0 {
		return nil, false
	}
	if len(all) == 1 && order.Uint16(all[0]) == stickerPackTag {
		return tiff, true // sticker makers write this by hand, often with a wrong length
	}
	kept = order.AppendUint16(order.AppendUint32(slices.Clone(tiff[:4]), 8), uint16(len(entries)))
	valuesAt := len(kept) + entrySize*len(entries) + 4
	var values []byte
	for _, entry := range entries {
		size, offset := typeSizes[order.Uint16(entry[2:])]*int64(order.Uint32(entry[4:])), int64(order.Uint32(entry[8:]))
		switch {
		case size <= 4: // the value is in the entry
			kept = append(kept, entry...)
		case offset+size > int64(len(tiff)) || len(values)+int(size) > maxValues:
			kept = append(append(kept, entry[:4]...), make([]byte, 8)...) // a count of zero
		default:
			kept = order.AppendUint32(append(kept, entry[:8]...), uint32(valuesAt+len(values)))
			values = append(values, tiff[offset:offset+size]...)
		}
	}
	kept = append(order.AppendUint32(kept, 0), values...) // no next directory
	// Longer data may hold a thumbnail, or the remains of tags that an editor has unlinked.
	return kept, len(entries) == len(all) && len(tiff) <= len(kept)
}

// maxValues limits the total size of the kept values in bytes, so that the result fits in a JPEG segment.
const maxValues = 60_000

// firstDirectory returns the entries of the first directory of TIFF data.
func firstDirectory(tiff []byte) (order byteOrder, entries [][]byte) {
	if len(tiff) < 8 {
		return nil, nil
	}
	order = binary.BigEndian
	if string(tiff[:2]) == "II" {
		order = binary.LittleEndian
	}
	at := int64(order.Uint32(tiff[4:]))
	if at+2 > int64(len(tiff)) {
		return nil, nil
	}
	count := min(int(order.Uint16(tiff[at:])), len(tiff[at+2:])/entrySize)
	return order, slices.Collect(slices.Chunk(tiff[at+2:][:count*entrySize], entrySize))
}
