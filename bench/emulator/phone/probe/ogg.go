package probe

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"slices"
)

// oggCodecs maps the start of a stream's first packet to its codec.
var oggCodecs = map[string]string{"OpusHead": "opus", "\x01vorbis": "vorbis", "\x7fFLAC": "flac", "Speex": "speex"}

const (
	pageHeaderSize = 27
	fullSegment    = 255 // a shorter segment ends its packet
	opusHeaders    = 2   // packets before the audio
	maxOpusFrames  = 63  // the most that a packet can declare
)

// readOgg reads all pages of an Ogg file with one stream.
func readOgg(r *io.SectionReader) (Info, error) {
	info := Info{Format: Ogg}
	pages := bufio.NewReader(io.NewSectionReader(r, 0, r.Size()))
	var byFrames [maxOpusFrames + 1]int // number of packets by their number of frames
	packets, continued := 0, false
	for {
		segments, data, err := readPage(pages)
		if err == io.EOF {
			info.OpusFrames = slices.Index(byFrames[:], slices.Max(byFrames[:]))
			return info, nil
		} else if err != nil {
			return info, err
		}
		for _, size := range segments {
			if !continued {
				if packets == 0 {
					info.AudioCodec = oggCodec(data[:size])
				} else if packets >= opusHeaders && info.AudioCodec == "opus" && size > 0 {
					byFrames[opusFrames(data[:size])]++
				}
				packets++
			}
			continued, data = size == fullSegment, data[size:]
		}
	}
}

// readPage returns the segment sizes and the data of the next page, or io.EOF at the end of the file.
func readPage(r *bufio.Reader) (segments, data []byte, err error) {
	if _, err = r.Peek(1); err != nil {
		return nil, nil, err
	}
	var page []byte
	take := func(n int) []byte {
		part := make([]byte, n)
		if _, readErr := io.ReadFull(r, part); readErr != nil {
			err = errors.New("the Ogg is truncated")
		}
		page = append(page, part...)
		return part
	}
	header := take(pageHeaderSize)
	segments = take(int(header[pageHeaderSize-1]))
	size := 0
	for _, segment := range segments {
		size += int(segment)
	}
	data = take(size)
	clear(page[22:26]) // the checksum counts as zeros
	if err == nil && oggChecksum(page) != binary.LittleEndian.Uint32(header[22:]) {
		err = errors.New("an Ogg page has a wrong checksum")
	}
	return segments, data, err
}

func oggChecksum(page []byte) (crc uint32) {
	for _, b := range page {
		crc ^= uint32(b) << 24
		for range 8 {
			crc = crc<<1 ^ crc>>31*0x04c11db7
		}
	}
	return crc
}

func oggCodec(packet []byte) string {
	for magic, codec := range oggCodecs {
		if bytes.HasPrefix(packet, []byte(magic)) {
			return codec
		}
	}
	return ""
}

// opusFrames returns the number of frames in an Opus packet (RFC 6716, 3.2).
func opusFrames(packet []byte) int {
	switch packet[0] & 3 {
	case 0:
		return 1
	case 1, 2:
		return 2
	}
	return int(bigEndian(packet, 1, 1) & maxOpusFrames)
}
