package scrub

import (
	"bytes"
	"cmp"
	"io"
	"slices"
	"sort"
)

// maxEdits bounds the memory for one file. Real files need a few dozen edits; metadata beyond the limit stays in the file.
const maxEdits = 10_000

// file is a source and the edits that remove its metadata. Edits must not overlap.
type file struct {
	source
	edits    []edit
	keptEXIF bool
}

// edit replaces the bytes from start up to end.
type edit struct {
	start, end int64
	with       *io.SectionReader // nil removes the bytes
}

// isFull reports whether a parser must stop, because the file has too many edits.
func (f *file) isFull() bool { return len(f.edits) >= maxEdits }

func (f *file) remove(start, end int64) {
	if start >= end {
		return
	}
	if last := len(f.edits) - 1; last >= 0 && f.edits[last].end == start {
		f.edits[last].end = end
		return
	}
	f.edits = append(f.edits, edit{start, end, nil})
}

func (f *file) replace(start, end int64, with []byte) {
	f.edits = append(f.edits, edit{start, end, io.NewSectionReader(bytes.NewReader(with), 0, int64(len(with)))})
}

func (f *file) zero(start, end int64) {
	f.edits = append(f.edits, edit{start, end, io.NewSectionReader(zeros{}, 0, end-start)})
}

// view returns the file with its edits applied.
func (f *file) view() *io.SectionReader {
	if len(f.edits) == 0 {
		return io.NewSectionReader(f.in, 0, f.size)
	}
	slices.SortFunc(f.edits, func(a, b edit) int { return cmp.Compare(a.start, b.start) })
	var joined concatenation
	var at int64
	for _, e := range f.edits {
		joined.add(io.NewSectionReader(f.in, at, e.start-at))
		if e.with != nil {
			joined.add(e.with)
		}
		at = e.end
	}
	joined.add(io.NewSectionReader(f.in, at, f.size-at))
	return io.NewSectionReader(&joined, 0, joined.size)
}

// concatenation is an io.ReaderAt that reads several parts as one file.
type concatenation struct {
	parts  []*io.SectionReader
	starts []int64 // the offset of each part
	size   int64
}

func (c *concatenation) add(part *io.SectionReader) {
	c.parts, c.starts, c.size = append(c.parts, part), append(c.starts, c.size), c.size+part.Size()
}

func (c *concatenation) ReadAt(b []byte, at int64) (n int, err error) {
	first := sort.Search(len(c.starts), func(i int) bool { return c.starts[i] > at }) - 1
	for i := first; n < len(b); i++ {
		if i == len(c.parts) {
			return n, io.EOF
		}
		offset := at + int64(n) - c.starts[i]
		want := int(min(int64(len(b)-n), c.parts[i].Size()-offset))
		got, err := c.parts[i].ReadAt(b[n:n+want], offset)
		if n += got; got < want {
			return n, err
		}
	}
	return n, nil
}

// zeros is an endless file of zero bytes.
type zeros struct{}

func (zeros) ReadAt(b []byte, _ int64) (int, error) {
	clear(b)
	return len(b), nil
}
