// Package cpulimit limits how many CPUs work on large files concurrently, so that the others stay free for text
// messages. Wrap the expensive side of a copy in a Writer or a Reader.
package cpulimit

import (
	"context"
	"io"
	"runtime"

	"session-manager/node/lib/fair"
)

// maxSlots allows one slot for every two CPUs.
var maxSlots = int64(max(1, runtime.GOMAXPROCS(0)/2))

// slots needs no reserve, because a slot is held for only one buffer at a time.
var slots = fair.NewPool(maxSlots).WithoutReserve()

func acquire(h fair.Holder) { _ = slots.Acquire(context.Background(), h, 1) } // fails only if the context ends

// freeBytes is how many bytes of a file are processed without a slot.
const freeBytes = 256 << 10

// Writer returns a writer that holds a slot for h during each write to w. w should be the expensive step, such as a hash or a
// disk write.
func Writer(h fair.Holder, w io.Writer) io.Writer { return &writer{holder: h, w: w} }

type writer struct {
	holder fair.Holder
	w      io.Writer
	n      int // bytes so far
}

func (t *writer) Write(b []byte) (int, error) {
	if t.n += len(b); t.n > freeBytes {
		acquire(t.holder)
		defer slots.Release(t.holder, 1)
	}
	return t.w.Write(b)
}

// Reader holds a slot from one Read to the next, while the caller processes the data. It must be closed.
type Reader struct {
	R         io.Reader
	Holder    fair.Holder
	n         int
	holdsSlot bool
}

// Read releases the previous slot, waits for a new one, and reads.
func (t *Reader) Read(b []byte) (int, error) {
	t.Close()
	if t.n > freeBytes {
		acquire(t.Holder)
		t.holdsSlot = true
	}
	n, err := t.R.Read(b)
	t.n += n
	return n, err
}

// Close releases the slot.
func (t *Reader) Close() {
	if t.holdsSlot {
		slots.Release(t.Holder, 1)
		t.holdsSlot = false
	}
}
