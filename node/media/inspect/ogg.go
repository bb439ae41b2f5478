package inspect

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
)

// oggPackets reads the packets of the first stream of an Ogg file.
type oggPackets struct {
	r       *bufio.Reader
	serial  uint32
	started bool
	chained bool // another stream begins after this one's audio

	lacing  []byte // unread segment lengths of the current page
	granule int64  // granule position of the current page
	packet  []byte // the part of the current packet read so far
	skip    bool   // the start of the current packet is missing
}

// maxPacket is the size at which a packet is truncated. It exceeds the largest audio packet: 48 frames of 1,275 bytes.
const maxPacket = 62 << 10

var errNoOgg = errors.New("invalid Ogg page")

func newOggPackets(in *io.SectionReader) *oggPackets {
	return &oggPackets{r: bufio.NewReaderSize(io.NewSectionReader(in, 0, in.Size()), 64<<10)}
}

// next returns a packet, which is valid until the next call. If it is the last one that ends on its page, granule is
// the stream's position after it, and otherwise -1. A truncated file ends with io.EOF or io.ErrUnexpectedEOF.
func (o *oggPackets) next() (packet []byte, granule int64, err error) {
	o.packet = o.packet[:0]
	for {
		for len(o.lacing) > 0 {
			n := int(o.lacing[0])
			o.lacing = o.lacing[1:]
			old := len(o.packet)
			o.packet = append(o.packet, make([]byte, n)...)
			if _, err := io.ReadFull(o.r, o.packet[old:]); err != nil {
				return nil, -1, err
			}
			o.packet = o.packet[:min(len(o.packet), maxPacket)]
			if n == 255 {
				continue
			}
			if o.skip {
				o.skip, o.packet = false, o.packet[:0]
				continue
			}
			return o.packet, o.position(), nil
		}
		if err := o.page(); err != nil {
			return nil, -1, err
		}
	}
}

// position returns the page's granule if no other packet ends on it.
func (o *oggPackets) position() int64 {
	for _, n := range o.lacing {
		if n < 255 {
			return -1
		}
	}
	return o.granule
}

// page reads the header of the stream's next page.
func (o *oggPackets) page() error {
	for {
		var head [27]byte
		if _, err := io.ReadFull(o.r, head[:]); err != nil {
			return err
		}
		if string(head[:4]) != "OggS" {
			return errNoOgg
		}
		lacing := make([]byte, head[26])
		if _, err := io.ReadFull(o.r, lacing); err != nil {
			return err
		}
		serial := binary.LittleEndian.Uint32(head[14:])
		if !o.started {
			o.started, o.serial = true, serial
		}
		if isFirstPage := head[5]&2 != 0; isFirstPage && o.granule > 0 {
			o.chained = true
		}
		if serial == o.serial {
			continued := head[5]&1 != 0
			if !continued {
				o.packet = o.packet[:0]
			}
			o.skip = continued && len(o.packet) == 0
			o.granule, o.lacing = int64(binary.LittleEndian.Uint64(head[6:])), lacing
			return nil
		}
		length := 0
		for _, n := range lacing {
			length += int(n)
		}
		if _, err := o.r.Discard(length); err != nil {
			return err
		}
	}
}
