package scrub

import (
	"encoding/binary"
	"iter"
	"slices"
)

// firstBoxes lists the boxes with which an MP4 or MOV file can begin.
var firstBoxes = []string{"ftyp", "moov", "mdat", "wide", "free", "skip"}

// innerBox maps each box that can hold metadata to its child that can also hold some. The empty name stands for the file.
var innerBox = map[string]string{"": "moov", "moov": "trak", "trak": "mdia"}

// keptUserData lists the children of a udta box that identify only the encoder or the purpose of a track.
var keptUserData = []string{"\xa9too", "\xa9swr", "\xa9enc", "name", "kind", "tsel", "free", "skip"}

// sphericalUUID identifies the box that marks a 360-degree video. Other uuid boxes hold XMP or a camera maker's data.
const sphericalUUID = "\xff\xcc\x82\x63\xf8\x55\x4a\x93\x88\x14\x58\x7a\x02\x52\x1f\xdd"

// box is the position of an MP4 box.
type box struct {
	name             string
	start, body, end int64
}

// scrubMP4 turns metadata into free boxes of the same size, so the offsets of the samples stay valid. It doesn't touch the samples, so a
// track of positions, as action cameras and drones record, stays in the file.
func scrubMP4(f *file) {
	whole := box{end: f.size}
	for b := range f.children(whole) {
		if b.name == "meta" && f.handler(b) == "pict" {
			return // HEIC or AVIF, whose meta box describes the picture itself
		}
	}
	scrubBoxes(f, whole)
}

func scrubBoxes(f *file, parent box) {
	for b := range f.children(parent) {
		switch b.name {
		case innerBox[parent.name]:
			scrubBoxes(f, b)
		case "udta":
			scrubUserData(f, b)
		case "meta":
			scrubMeta(f, b)
		case "uuid":
			if string(f.read(b.body, int64(len(sphericalUUID)))) != sphericalUUID {
				f.free(b)
			}
		case "sefd": // Samsung's trailer
			f.free(b)
		}
	}
}

func scrubUserData(f *file, udta box) {
	for b := range f.children(udta) {
		if b.name == "meta" {
			scrubMeta(f, b)
		} else if !slices.Contains(keptUserData, b.name) {
			f.free(b)
		}
	}
}

// scrubMeta frees a meta box unless it names only the encoder. The box goes as a whole, because its keys and values refer to each other.
func scrubMeta(f *file, meta box) {
	for b := range f.children(meta) {
		isClean := b.name == "hdlr" || b.name == "free" || b.name == "ilst"
		if b.name == "ilst" {
			for item := range f.children(b) {
				isClean = isClean && slices.Contains(keptUserData, item.name)
			}
		}
		if !isClean {
			f.free(meta)
			return
		}
	}
}

// handler returns the type of a meta box's content, or "".
func (f *file) handler(meta box) string {
	for b := range f.children(meta) {
		if b.name == "hdlr" {
			return string(f.read(b.body+8, 4))
		}
	}
	return ""
}

// free turns a box into a free box that holds only zeros.
func (f *file) free(b box) {
	f.replace(b.start+4, b.start+8, []byte("free"))
	f.zero(b.body, b.end)
}

// children iterates over the boxes within parent. It shortens a box that extends beyond parent, as players do.
func (f *file) children(parent box) iter.Seq[box] {
	return func(yield func(box) bool) {
		at := parent.body
		if parent.name == "meta" && string(f.read(at, 4)) == "\x00\x00\x00\x00" {
			at += 4 // MP4 has a version here, and MOV doesn't
		}
		for !f.isFull() && at+8 <= parent.end {
			head := f.read(at, min(16, parent.end-at))
			if len(head) < 8 {
				return
			}
			b := box{name: string(head[4:8]), start: at, body: at + 8}
			size, rest := uint64(binary.BigEndian.Uint32(head)), uint64(parent.end-at)
			if size == 0 && b.name != "\x00\x00\x00\x00" { // otherwise this is padding
				size = rest
			} else if size == 1 && len(head) == 16 {
				size, b.body = binary.BigEndian.Uint64(head[8:]), at+16
			}
			if b.end = at + int64(min(size, rest)); b.end < b.body || !yield(b) {
				return
			}
			at = b.end
		}
	}
}
