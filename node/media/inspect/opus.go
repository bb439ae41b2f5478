package inspect

import (
	"encoding/binary"
	"errors"
	"io"
	"math"
	"time"

	"github.com/pion/opus"
)

// opusStream holds the result of scanning all packets of an Ogg Opus file. Lengths are in samples at 48 kHz, whatever
// the recording's rate.
type opusStream struct {
	packets  int64 // total length of all packets
	played   int64 // length after trimming both ends
	channels int
	chained  bool // another recording follows
}

func (s opusStream) duration() time.Duration {
	return time.Duration(s.played) * time.Second / 48000
}

var errNoOpus = errors.New("not Opus")

// opusHeader holds information from the first packet.
type opusHeader struct {
	channels int
	preSkip  int64 // samples that players skip at the start
}

// openOpus returns the packets after the two headers.
func openOpus(in *io.SectionReader) (*oggPackets, opusHeader, error) {
	packets := newOggPackets(in)
	head, _, err := packets.next()
	if err != nil {
		return nil, opusHeader{}, err
	}
	if len(head) < 19 || string(head[:8]) != "OpusHead" {
		return nil, opusHeader{}, errNoOpus
	}
	header := opusHeader{channels: int(head[9]), preSkip: int64(binary.LittleEndian.Uint16(head[10:]))}
	_, _, _ = packets.next() // OpusTags; if the file ends here, it has no packets
	return packets, header, nil
}

// readOpus measures a file. A truncated one ends with its last complete page.
func readOpus(in *io.SectionReader) (opusStream, error) {
	packets, header, err := openOpus(in)
	if err != nil {
		return opusStream{}, err
	}
	s := opusStream{channels: header.channels}
	start, end := int64(-1), int64(0)
	for {
		packet, granule, err := packets.next()
		if err != nil {
			break
		}
		s.packets += samples(packet)
		if granule < 0 {
			continue
		}
		if start < 0 { // a recorded broadcast doesn't start at 0, and the last page may end before its packets do
			start = max(0, granule-s.packets)
		}
		end = granule
	}
	if start >= 0 {
		s.played = max(0, min(end-start, s.packets)-header.preSkip)
	}
	s.chained = packets.chained
	return s, nil
}

// samples returns the length of a packet according to its first bytes (RFC 6716, section 3.1).
func samples(packet []byte) int64 {
	if len(packet) == 0 {
		return 0
	}
	frame, config := int64(0), packet[0]>>3
	switch {
	case config < 12: // SILK: 10, 20, 40, 60 ms
		frame = []int64{480, 960, 1920, 2880}[config&3]
	case config < 16: // hybrid: 10, 20 ms
		frame = []int64{480, 960}[config&1]
	default: // CELT: 2.5, 5, 10, 20 ms
		frame = 120 << (config & 3)
	}
	frames := int64(1)
	switch code := packet[0] & 3; {
	case code == 3 && len(packet) < 2:
		return 0
	case code == 3:
		frames = int64(packet[1] & 63)
	case code != 0:
		frames = 2
	}
	if frame*frames > maxPacketSamples {
		return 0
	}
	return frame * frames
}

const (
	bars             = 64        // bars in a waveform
	maxPacketSamples = 5760      // 120 ms
	maxPauseSize     = 2         // bytes of a packet without sound, which encoders write during a pause (DTX)
	maxSamplesPerBar = 48000 / 2 // samples decoded per bar: all of a recording up to 32 s, and a part of longer ones
)

// waveform returns the mean loudness of each 64th of the recording, scaled so that the loudest is 100. It returns nil
// if nothing can be decoded.
func (s opusStream) waveform(in *io.SectionReader) []byte {
	var sum [bars]float64
	var count [bars]int
	if s.sumAmplitudes(in, &sum, &count) != nil {
		return nil
	}
	loudest := 0.0
	for i := range sum {
		sum[i] /= float64(max(1, count[i]))
		loudest = max(loudest, sum[i])
	}
	levels := make([]byte, bars)
	for i := range levels {
		if loudest > 0 {
			levels[i] = byte(math.Round(100 * sum[i] / loudest))
		}
	}
	return levels
}

// sumAmplitudes decodes the recording and adds up the amplitudes of each bar.
func (s opusStream) sumAmplitudes(in *io.SectionReader, sum *[bars]float64, count *[bars]int) (err error) {
	defer recoverDecoder(&err)
	const rate = 16000
	decoder, err := opus.NewDecoderWithOutput(rate, 1)
	if err != nil {
		return err
	}
	packets, _, err := openOpus(in)
	if err != nil {
		return err
	}
	pcm, at, decoded := make([]float32, maxPacketSamples*rate/48000), int64(0), 0
	for {
		packet, _, err := packets.next()
		if err != nil {
			break
		}
		length := samples(packet)
		if length == 0 {
			continue
		}
		start := at
		at += length
		if count[start*bars/s.packets] >= maxSamplesPerBar*rate/48000 {
			continue
		}
		n, err := decoder.DecodeToFloat32(packet, pcm)
		if err != nil {
			continue
		}
		if len(packet) <= maxPauseSize {
			clear(pcm[:n]) // the decoder takes a pause for a lost packet, and continues the previous sound
		}

		decoded += n
		for i, v := range pcm[:n] { // a packet of a short recording spans several bars
			bar := min((start+int64(i)*48000/rate)*bars/s.packets, bars-1)
			sum[bar] += math.Abs(float64(v))
			count[bar]++
		}
	}
	if decoded == 0 {
		return errNoOpus
	}
	return nil
}
