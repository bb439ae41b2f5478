package convert

import (
	"errors"
	"io"

	"session-manager/node/media/spool"
)

// Phones record voice notes with three Opus frames of 20 ms in each packet. Some iPhones are reported to refuse one frame per packet,
// which is all that ffmpeg can write, and some Android phones to refuse ffmpeg's vendor tag. Joining the packets loses nothing.
const (
	framesPerPacket = 3
	frameSamples    = 960  // 20 ms at 48 kHz, the unit of granule positions
	maxFrameSize    = 1275 // bytes
	pageSegments    = 32   // a page is full with this many segments, which is about 2 seconds

	// opusTags has the vendor "WhatsApp", like phones' recordings, and no comments.
	opusTags = "OpusTags\x08\x00\x00\x00WhatsApp\x00\x00\x00\x00"
)

// repack returns ffmpeg's Ogg Opus file with the packets that phones write. It closes in.
func (j *job) repack(in *spool.File) (*spool.File, error) {
	defer in.Close()
	out, err := j.Spool.Open(j.Holder)
	if err != nil {
		return nil, err
	}
	if err = joinPackets(out, io.NewSectionReader(in, 0, in.Size())); err == nil {
		return out, nil
	}
	_ = out.Close()
	if errors.Is(err, errMalformed) {
		return nil, rejectf("the file is empty or damaged: none of it can be decoded")
	}
	return nil, err
}

// joinPackets copies an Ogg Opus file that has one frame of 20 ms per packet, and joins its packets by threes.
func joinPackets(w io.Writer, r io.Reader) error {
	pages := pageWriter{w: w}
	var group [][]byte
	var position uint64
	end, err := readPackets(r, func(packet []byte) error {
		switch {
		case pages.sequence == 0:
			pages.add(packet)
			return pages.flush(firstPage, 0)
		case pages.sequence == 1:
			pages.add([]byte(opusTags))
			return pages.flush(0, 0)
		case len(packet) == 0 || packet[0]&3 != 0:
			return errMalformed
		}
		if len(group) == framesPerPacket || len(group) > 0 && packet[0] != group[0][0] { // a packet's frames share one configuration
			pages.add(join(group))
			position, group = position+uint64(len(group))*frameSamples, group[:0]
		}
		group = append(group, packet)
		if len(pages.segments) >= pageSegments {
			return pages.flush(0, position)
		}
		return nil
	})
	if err != nil {
		return err
	} else if len(group) == 0 {
		return errMalformed
	}
	pages.add(join(group))
	return pages.flush(lastPage, end) // the original position trims the encoder's padding
}

// join returns one packet with the frames of several, in the form with variable frame sizes (RFC 6716, section 3.2.5).
func join(packets [][]byte) []byte {
	const code3, variableSizes, twoByteSize = 3, 0x80, 252
	joined := []byte{packets[0][0] | code3, variableSizes | byte(len(packets))}
	for _, p := range packets[:len(packets)-1] {
		if size := len(p) - 1; size < twoByteSize {
			joined = append(joined, byte(size))
		} else {
			joined = append(joined, byte(twoByteSize+size%4), byte((size-twoByteSize)/4))
		}
	}
	for _, p := range packets {
		joined = append(joined, p[1:]...)
	}
	return joined
}
