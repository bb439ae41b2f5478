package scrub

import "io"

// readAhead is the least number of bytes that a source reads at a time.
const readAhead = 16 << 10

// source reads a file through a buffer. It records the first read error, so that parsers can treat an error like the end of the file.
type source struct {
	in   io.ReaderAt
	size int64
	err  error

	buffer   []byte
	bufferAt int64
}

// read returns n bytes from an offset, or fewer if the file ends first. They are valid until the next read.
func (s *source) read(at, n int64) []byte {
	b := s.readAtLeast(at, n)
	return b[:min(n, int64(len(b)))]
}

// readAtLeast is like read, but also returns the following bytes that are already buffered.
func (s *source) readAtLeast(at, n int64) []byte {
	if at >= s.size || s.err != nil {
		return nil
	}
	if at < s.bufferAt || min(at+n, s.size) > s.bufferAt+int64(len(s.buffer)) {
		length := min(max(n, readAhead), s.size-at)
		if int64(cap(s.buffer)) < length {
			s.buffer = make([]byte, length)
		}
		s.buffer, s.bufferAt = s.buffer[:length], at
		if got, err := s.in.ReadAt(s.buffer, at); got < len(s.buffer) {
			s.err = err
			return nil
		}
	}
	return s.buffer[at-s.bufferAt:]
}
