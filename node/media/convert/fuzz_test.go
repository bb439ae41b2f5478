package convert

import (
	"bytes"
	"encoding/binary"
	"errors"
	"testing"

	"session-manager/bench/testkit/samples"
)

func FuzzJoinPackets(f *testing.F) {
	f.Add(samples.OggOpus(1, 312))
	f.Add(samples.OggOpus(110, 312))

	f.Fuzz(func(t *testing.T, file []byte) {
		var joined bytes.Buffer
		if err := joinPackets(&joined, bytes.NewReader(file)); errors.Is(err, errMalformed) {
			return
		} else if err != nil {
			t.Fatal(err)
		}

		// The result consists of whole pages with the right checksums.
		for rest := joined.Bytes(); len(rest) > 0; {
			size := pageHeaderSize + int(rest[pageHeaderSize-1])
			for _, segment := range rest[pageHeaderSize:size] {
				size += int(segment)
			}

			sum := binary.LittleEndian.Uint32(rest[22:])
			clear(rest[22:26])
			if !bytes.HasPrefix(rest, []byte("OggS")) || sum != checksum(rest[:size]) {
				t.Fatalf("invalid page %x", rest[:size])
			}
			rest = rest[size:]
		}
	})
}
