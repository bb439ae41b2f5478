package convert

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
)

// Sizes and flags of an Ogg page (RFC 3533). A packet is stored as segments, and ends with the first one that isn't full.
const (
	pageHeaderSize = 27
	fullSegment    = 255
	firstPage      = 2
	lastPage       = 4
)

var errMalformed = errors.New("malformed Ogg Opus")

// readPackets calls visit with each packet of an Ogg file that has one stream, and returns the last granule position. visit may keep the
// packet.
func readPackets(in io.Reader, visit func(packet []byte) error) (granule uint64, err error) {
	r := bufio.NewReader(in)
	var packet []byte
	for {
		var head [pageHeaderSize]byte
		if _, err := io.ReadFull(r, head[:]); err == io.EOF {
			return granule, nil
		} else if err != nil || string(head[:4]) != "OggS" {
			return 0, errMalformed
		}
		granule = binary.LittleEndian.Uint64(head[6:])
		segments := make([]byte, head[pageHeaderSize-1])
		if _, err := io.ReadFull(r, segments); err != nil {
			return 0, errMalformed
		}
		for _, size := range segments {
			start := len(packet)
			packet = append(packet, make([]byte, size)...)
			if _, err := io.ReadFull(r, packet[start:]); err != nil || len(packet) > 1+maxFrameSize {
				return 0, errMalformed
			}
			if size < fullSegment {
				if err := visit(packet); err != nil {
					return 0, err
				}
				packet = nil
			}
		}
	}
}

// pageWriter writes the pages of an Ogg file with one stream.
type pageWriter struct {
	w              io.Writer
	sequence       uint32
	segments, body []byte // of the current page
}

// add adds a packet to the current page, which must have room for it.
func (p *pageWriter) add(packet []byte) {
	p.segments = append(p.segments, bytes.Repeat([]byte{fullSegment}, len(packet)/fullSegment)...)
	p.segments = append(p.segments, byte(len(packet)%fullSegment))
	p.body = append(p.body, packet...)
}

// flush writes the current page. granule is the stream's position after it.
func (p *pageWriter) flush(flags byte, granule uint64) error {
	const serial, checksumAt = 1, 22
	page := binary.LittleEndian.AppendUint64(append([]byte("OggS\x00"), flags), granule)
	for _, field := range []uint32{serial, p.sequence, 0} {
		page = binary.LittleEndian.AppendUint32(page, field)
	}
	page = append(append(append(page, byte(len(p.segments))), p.segments...), p.body...)
	binary.LittleEndian.PutUint32(page[checksumAt:], checksum(page))
	p.sequence, p.segments, p.body = p.sequence+1, p.segments[:0], p.body[:0]
	_, err := p.w.Write(page)
	return err
}

// checksum returns Ogg's CRC-32. Package hash/crc32 has only the variant with reversed bits.
func checksum(page []byte) (sum uint32) {
	for _, b := range page {
		sum ^= uint32(b) << 24
		for range 8 {
			sum = sum<<1 ^ sum>>31*0x04c11db7
		}
	}
	return sum
}
