package inspect

import (
	"io"
	"time"
)

// VoiceLength returns how much audio a decoder finds in a single Ogg Opus recording, or 0 for any other file. It adds up the packets,
// because the positions in the pages are only the sender's claim.
func VoiceLength(in *io.SectionReader) time.Duration {
	s, err := readOpus(in)
	if err != nil || s.chained {
		return 0
	}
	return time.Duration(s.packets/48) * time.Millisecond
}
