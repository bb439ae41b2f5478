package inspect

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"time"
)

// frameParser returns the size in bytes and the duration of an audio frame, given its first 7 bytes. The size is 0 for
// an invalid frame.
type frameParser func(head [7]byte) (size int, duration time.Duration)

// audioDuration adds up the frames of MP3, AAC and AMR, which have no header with their duration. It returns 0 for
// other formats, and for files that are partly unreadable, since a missing duration is better than a wrong one.
// isJoined reports whether another MP3 file's header follows the first frame.
func audioDuration(in *io.SectionReader, kind string) (length time.Duration, isJoined bool) {
	r := bufio.NewReaderSize(io.NewSectionReader(in, 0, in.Size()), 64<<10)
	next, skip := frameParser(nil), 0
	start, _ := r.Peek(10)
	switch {
	case kind == "audio/mpeg":
		next, skip = mp3Frame, id3Size(start)
	case kind == "audio/aac":
		next = adtsFrame
	case bytes.HasPrefix(start, []byte("#!AMR\n")):
		next, skip = amrFrame([]int{12, 13, 15, 17, 19, 20, 26, 31, 5}), 6
	case bytes.HasPrefix(start, []byte("#!AMR-WB\n")):
		next, skip = amrFrame([]int{17, 23, 32, 36, 40, 46, 50, 58, 60, 5}), 9
	default:
		return 0, false
	}

	_, _ = r.Discard(skip)
	left := in.Size() - int64(skip)
	for left > 0 {
		var head [7]byte
		begin, _ := r.Peek(mp3HeadSize)
		copy(head[:], begin)
		size, duration := next(head)
		if kind == "audio/mpeg" {
			isJoined = isJoined || length > 0 && startsMP3(begin)
		}
		size = cmp.Or(size, tagSize(begin))
		if size == 0 {
			break
		}

		length += duration
		n, _ := r.Discard(size)
		left -= int64(size)
		if n < size {
			break
		}
	}

	if left > maxTags {
		return 0, isJoined
	}
	return length, isJoined
}

// mp3HeadSize is how many bytes startsMP3 needs.
const mp3HeadSize = 40

// startsMP3 reports whether head starts with a file's tag, or with the empty frame in which encoders store a file's length.
func startsMP3(head []byte) bool {
	return id3Size(head) > 0 || bytes.Contains(head, []byte("\x00\x00\x00Xing")) || bytes.Contains(head, []byte("\x00\x00\x00Info"))
}

// tagSize returns the size of the ID3 tag of either version that head starts with, or 0.
func tagSize(head []byte) int {
	if bytes.HasPrefix(head, []byte("TAG")) {
		return 128
	}
	return id3Size(head)
}

// id3Size returns the size of the tag at the start of a file, given its first 10 bytes. Each byte of the length holds 7 bits.
func id3Size(start []byte) int {
	if len(start) < 10 || string(start[:3]) != "ID3" {
		return 0
	}

	framing := 10
	if hasFooter := start[3] == 4 && start[5]&0x10 != 0; hasFooter {
		framing = 20
	}
	return framing + int(start[6]&127)<<21 + int(start[7]&127)<<14 + int(start[8]&127)<<7 + int(start[9]&127)
}

// maxTags is how many bytes of metadata may follow the last frame.
const maxTags = 16 << 10

// MP3 bit rates in kbit/s, for MPEG-1 and for its low-sample-rate extensions.
var (
	mpeg1 = [16]int{0, 32, 40, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320}
	mpeg2 = [16]int{0, 8, 16, 24, 32, 40, 48, 56, 64, 80, 96, 112, 128, 144, 160}
)

func mp3Frame(head [7]byte) (size int, duration time.Duration) {
	version, rate := head[1]>>3&3, [4]int{44100, 48000, 32000}[head[2]>>2&3]
	if head[0] != 0xff || head[1]&0xe6 != 0xe2 || version == 1 || rate == 0 {
		return 0, 0
	}
	samples, kbits := 1152, mpeg1[head[2]>>4]
	if version != 3 {
		samples, kbits, rate = 576, mpeg2[head[2]>>4], rate/2
	}
	if version == 0 {
		rate /= 2
	}
	if kbits == 0 {
		return 0, 0
	}
	return samples/8*kbits*1000/rate + int(head[2]>>1&1), samplesDuration(samples, rate)
}

// adtsFrame parses an AAC frame in ADTS format.
func adtsFrame(head [7]byte) (size int, duration time.Duration) {
	rates := [16]int{96000, 88200, 64000, 48000, 44100, 32000, 24000, 22050, 16000, 12000, 11025, 8000, 7350}
	rate := rates[head[2]>>2&15]
	size = int(head[3]&3)<<11 | int(head[4])<<3 | int(head[5]>>5)
	if head[0] != 0xff || head[1]&0xf6 != 0xf0 || rate == 0 || size < len(head) {
		return 0, 0
	}
	return size, samplesDuration(1024*int(head[6]&3+1), rate)
}

// amrFrame returns a parser for AMR frames. sizes holds the frame size by type, without the first byte; other types are
// silence.
func amrFrame(sizes []int) frameParser {
	return func(head [7]byte) (int, time.Duration) {
		size := 1
		if kind := int(head[0] >> 3 & 15); kind < len(sizes) {
			size += sizes[kind]
		}
		return size, 20 * time.Millisecond
	}
}

func samplesDuration(samples, rate int) time.Duration {
	return time.Duration(samples) * time.Second / time.Duration(rate)
}
