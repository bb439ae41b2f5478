// Package cpulimit bounds how many processors work on large files at once, so that the others are free for texts.
package cpulimit

import (
	"io"
	"runtime"
)

// taken has an entry for each processor that works on a file. Half of them may.
var taken = make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2))

// small is how many bytes of a file need no turn.
const small = 256 << 10

// Writer returns a writer that waits for a turn before it hands on to w what is written. w is what takes the time: it hashes, or writes
// to the disk.
func Writer(w io.Writer) io.Writer { return &writer{w: w} }

type writer struct {
	w io.Writer
	n int // bytes so far
}

func (t *writer) Write(b []byte) (int, error) {
	if t.n += len(b); t.n > small {
		taken <- struct{}{}
		defer func() { <-taken }()
	}
	return t.w.Write(b)
}

// Reader is a reader whose user works on what it has read until it reads on. It must be closed.
type Reader struct {
	R   io.Reader
	n   int
	has bool
}

// Read waits for a turn, and reads.
func (t *Reader) Read(b []byte) (int, error) {
	t.Close()
	if t.n > small {
		taken <- struct{}{}
		t.has = true
	}
	n, err := t.R.Read(b)
	t.n += n
	return n, err
}

// Close ends the last turn.
func (t *Reader) Close() {
	if t.has {
		<-taken
		t.has = false
	}
}
