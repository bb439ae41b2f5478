package media

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"
	"time"

	"session-manager/bench/emulator/fault"
)

// writeFault responds with a fault's status.
func writeFault(rec *recorder, f *fault.Fault) {
	if f.Backoff > 0 {
		rec.Header().Set("Retry-After", strconv.Itoa(f.Backoff))
	}
	writeError(rec, f.Status, "FAULT", http.StatusText(f.Status))
}

// countingReader adds the bytes read to a recorder's size.
type countingReader struct {
	io.Reader
	rec *recorder
}

func (c *countingReader) Read(b []byte) (int, error) {
	n, err := c.Reader.Read(b)
	c.rec.size += int64(n)
	return n, err
}

// Seek works only if the underlying reader is a file.
func (c *countingReader) Seek(offset int64, whence int) (int64, error) {
	return seek(c.Reader, offset, whence)
}

func seek(r io.Reader, offset int64, whence int) (int64, error) {
	if s, ok := r.(io.Seeker); ok {
		return s.Seek(offset, whence)
	}
	return 0, errors.ErrUnsupported
}

var errCut = errors.New("connection cut by a fault")

// damageEvery is the distance between corrupted bytes.
const damageEvery = 4096

// faultyReader applies a fault's effect to a transfer.
type faultyReader struct {
	io.Reader
	fault.Fault
	done   <-chan struct{} // closed when the client disconnects
	size   int64           // size of the whole body
	offset int64
}

// withFault wraps a body of the given size in a fault's effect. f may be nil.
func withFault(r *http.Request, f *fault.Fault, body io.ReadSeeker, size int64) io.ReadSeeker {
	if f == nil {
		return body
	}
	if f.Effect == fault.Stall && r.Method == http.MethodPost {
		return body // a server notices a disconnect only after reading the whole body, so stall the response instead
	}
	return &faultyReader{Reader: body, Fault: *f, done: r.Context().Done(), size: size}
}

func (s *faultyReader) Read(b []byte) (int, error) {
	half := s.size / 2
	switch {
	case s.Effect == fault.Stall && s.offset >= half:
		<-s.done
		return 0, context.Canceled
	case s.Effect == fault.Cut && s.offset >= half:
		return 0, errCut
	case s.Effect == fault.Stall, s.Effect == fault.Cut:
		b = b[:min(int64(len(b)), half-s.offset)]
	case s.Effect == fault.Slow:
		b = b[:min(int64(len(b)), max(s.Rate/10, 1))]
	}
	n, err := s.Reader.Read(b)
	switch s.Effect {
	case fault.Slow:
		select {
		case <-time.After(time.Duration(n) * time.Second / time.Duration(s.Rate)):
		case <-s.done:
		}
	case fault.Damage:
		for i := (damageEvery - s.offset%damageEvery) % damageEvery; i < int64(n); i += damageEvery {
			b[i] ^= 1
		}
	}
	s.offset += int64(n)
	return n, err
}

func (s *faultyReader) Seek(offset int64, whence int) (int64, error) {
	at, err := seek(s.Reader, offset, whence)
	s.offset = at
	return at, err
}
