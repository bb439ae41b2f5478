package inspect

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
)

// jpegHeader holds information from the segments before a JPEG's image data.
type jpegHeader struct {
	orientation orientation
	memory      float64 // bytes per pixel that the decoder needs
}

const (
	maxSegments = 1000 // before the frame header
	maxScans    = 64   // encoders write about 10, and a scan of a few bytes can cover the whole image
)

// scanLimiter reads a JPEG, and fails once it has seen more than maxScans.
type scanLimiter struct {
	from  io.Reader
	scans int
	last  byte
}

func (l *scanLimiter) Read(b []byte) (int, error) {
	n, err := l.from.Read(b)
	for _, c := range b[:n] {
		if l.last == 0xff && c == startOfScan {
			l.scans++
		}
		l.last = c
	}

	if l.scans > maxScans {
		return 0, errors.New("the JPEG has too many scans")
	}
	return n, err
}

// readJPEG reads the segments up to the frame header.
func readJPEG(in *io.SectionReader) jpegHeader {
	h := jpegHeader{orientation: upright, memory: 20} // assume the worst case if the header can't be parsed here
	r := bufio.NewReader(io.NewSectionReader(in, 2, in.Size()))
	for range maxSegments {
		marker, segment, err := nextSegment(r)
		if err != nil {
			return h
		}
		switch marker {
		case 0xc0, 0xc1, 0xc2:
			h.memory = samplesPerPixel(segment)
			if marker == 0xc2 { // a progressive decoder keeps 4-byte coefficients until the last scan
				h.memory *= 5
			}
			return h
		case 0xe1:
			if tiff, ok := bytes.CutPrefix(segment, []byte("Exif\x00\x00")); ok {
				h.orientation = readTIFF(bytes.NewReader(tiff)).orientation()
			}
		}
	}
	return h
}

// nextSegment reads one segment, which is at most 64 KB.
func nextSegment(r *bufio.Reader) (marker byte, segment []byte, err error) {
	if b, err := r.ReadByte(); err != nil || b != 0xff {
		return 0, nil, errNoJPEG
	}
	for marker = 0xff; marker == 0xff; { // repeated 0xff bytes are padding
		if marker, err = r.ReadByte(); err != nil {
			return 0, nil, err
		}
	}
	if marker < 0xc0 || marker >= 0xd0 && marker < 0xda { // these have no length
		return 0, nil, errNoJPEG
	}
	var length [2]byte
	if _, err := io.ReadFull(r, length[:]); err != nil {
		return 0, nil, err
	}
	size := int(binary.BigEndian.Uint16(length[:])) - 2
	if size < 0 {
		return 0, nil, errNoJPEG
	}
	segment = make([]byte, size)
	_, err = io.ReadFull(r, segment)
	return marker, segment, err
}

var errNoJPEG = errors.New("invalid JPEG segment")

// samplesPerPixel returns the average number of samples per pixel: for example 3, or 1.5 with chroma subsampling.
func samplesPerPixel(frame []byte) float64 {
	total, largest := 0, 1
	// After the precision, size and count, each component has an ID, sampling factors and a table.
	for at := 7; at < len(frame); at += 3 {
		n := int(frame[at]>>4) * int(frame[at]&15)
		total, largest = total+n, max(largest, n)
	}
	return float64(total) / float64(largest)
}
