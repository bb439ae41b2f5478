// Package cpulimit limits how many CPUs work on large files concurrently, so that the others stay free for text
// messages. Wrap the expensive side of a copy in a Writer or a Reader.
package cpulimit

import (
	"io"
	"runtime"
)

// slots is a semaphore with one slot for every two CPUs.
var slots = make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2))

// freeBytes is how many bytes of a file are processed without a slot.
const freeBytes = 256 << 10

// Writer returns a writer that holds a slot during each write to w. w should be the expensive step, such as a hash or a
// disk write.
func Writer(w io.Writer) io.Writer { return &writer{w: w} }

type writer struct {
	w io.Writer
	n int // bytes so far
}

func (t *writer) Write(b []byte) (int, error) {
	if t.n += len(b); t.n > freeBytes {
		slots <- struct{}{}
		defer func() { <-slots }()
	}
	return t.w.Write(b)
}

// Reader holds a slot from one Read to the next, while the caller processes the data. It must be closed.
type Reader struct {
	R         io.Reader
	n         int
	holdsSlot bool
}

// Read releases the previous slot, waits for a new one, and reads.
func (t *Reader) Read(b []byte) (int, error) {
	t.Close()
	if t.n > freeBytes {
		slots <- struct{}{}
		t.holdsSlot = true
	}
	n, err := t.R.Read(b)
	t.n += n
	return n, err
}

// Close releases the slot.
func (t *Reader) Close() {
	if t.holdsSlot {
		<-slots
		t.holdsSlot = false
	}
}
