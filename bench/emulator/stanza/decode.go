package stanza

import (
	"fmt"
	"io"

	waBinary "go.mau.fi/whatsmeow/binary"
)

// Decode parses the plaintext of a frame. It returns a node or an error for any input, and never panics.
func Decode(plain []byte) (n *Node, err error) {
	if len(plain) == 0 {
		return nil, io.ErrUnexpectedEOF
	}
	// whatsmeow's decoder trusts its input, and panics on a missing tag or name.
	defer func() {
		if reason := recover(); reason != nil {
			n, err = nil, fmt.Errorf("malformed stanza: %v", reason)
		}
	}()
	if plain, err = waBinary.Unpack(plain); err != nil {
		return nil, err
	}
	return waBinary.Unmarshal(plain)
}
