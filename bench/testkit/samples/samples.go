// Package samples generates minimal media files for tests.
package samples

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
)

// AppendPage appends an Ogg page that contains the packets.
func AppendPage(out []byte, serial, number uint32, flags byte, granule int64, packets ...[]byte) []byte {
	start := len(out)
	out = append(out, "OggS\x00"...)
	out = binary.LittleEndian.AppendUint64(append(out, flags), uint64(granule))
	out = binary.LittleEndian.AppendUint32(out, serial)
	out = binary.LittleEndian.AppendUint32(out, number)
	out = append(out, 0, 0, 0, 0)
	var lacing []byte
	for _, p := range packets {
		lacing = append(append(lacing, bytes.Repeat([]byte{255}, len(p)/255)...), byte(len(p)%255))
	}
	out = append(append(out, byte(len(lacing))), lacing...)
	for _, p := range packets {
		out = append(out, p...)
	}
	var crc uint32
	for _, b := range out[start:] {
		crc ^= uint32(b) << 24
		for range 8 {
			top := crc >> 31
			crc = crc<<1 ^ top*0x04c11db7
		}
	}
	binary.LittleEndian.PutUint32(out[start+22:], crc)
	return out
}

// OpusHead returns the first packet of an Opus stream.
func OpusHead(preSkip int) []byte {
	head := binary.LittleEndian.AppendUint16([]byte("OpusHead\x01\x01"), uint16(preSkip))
	return append(binary.LittleEndian.AppendUint32(head, 16000), 0, 0, 0)
}

// OpusTags is the second packet of an Opus stream.
var OpusTags = []byte("OpusTags\x04\x00\x00\x00test\x00\x00\x00\x00")

// OggOpus returns a recording of n packets of 20 ms, ten to a page. The second half is silent.
func OggOpus(n, preSkip int) []byte {
	out := AppendPage(nil, 7, 0, 2, 0, OpusHead(preSkip))
	out = AppendPage(out, 7, 1, 0, 0, OpusTags)
	noise := make([]byte, 80)
	_, _ = rand.NewChaCha8([32]byte{1}).Read(noise)
	noise[0] &= 0x7f // a leading 1 bit would mark the frame as silent
	for at := 0; at < n; at += 10 {
		var page [][]byte
		for i := at; i < min(n, at+10); i++ {
			packet := []byte{31 << 3} // CELT, 20 ms, one frame; an empty frame is silent
			if i < n/2 {
				packet = append(packet, noise...)
			}
			page = append(page, packet)
		}
		flags := byte(0)
		if at+10 >= n {
			flags = 4
		}
		out = AppendPage(out, 7, uint32(2+at/10), flags, int64(min(n, at+10))*960, page...)
	}
	return out
}

// WebP returns a file of the given size with a valid WebP header, followed by data that can't be decoded.
func WebP(w, h int, animated bool, size int) []byte {
	flags := byte(0)
	if animated {
		flags = 2
	}
	out := binary.LittleEndian.AppendUint32([]byte("RIFF"), uint32(size-8))
	out = binary.LittleEndian.AppendUint32(append(out, "WEBPVP8X"...), 10)
	out = append(out, flags, 0, 0, 0, byte(w-1), byte((w-1)>>8), 0, byte(h-1), byte((h-1)>>8), 0)
	out = binary.LittleEndian.AppendUint32(append(out, "ANIM"...), uint32(size-len(out)-8))
	return append(out, make([]byte, size-len(out))...)
}
