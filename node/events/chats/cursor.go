package chats

import (
	"errors"
	"math"
	"slices"
	"strings"
)

// ErrCursor is returned for a malformed cursor.
var ErrCursor = errors.New("invalid cursor")

// cursor is a position in a log that is read backward.
type cursor struct {
	before int64   // the next page has lower sequence numbers than this
	kept   []int64 // sequence numbers of events already read that later pages need, in descending order
}

// newCursor returns a cursor. kept may be unsorted and contain duplicates.
func newCursor(before int64, kept []int64) cursor {
	slices.Sort(kept)
	slices.Reverse(kept)
	return cursor{before, slices.Compact(kept)}
}

// A cursor is encoded as a list of varints: before, the distance from there to the highest kept number, and the
// distance from each kept number to the next lower one. Each character holds 5 bits, least significant first, and a
// continuation bit. A kept number therefore typically takes one or two characters.
const (
	alphabet     = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-_"
	continuation = 32
	// maxCursorLen is the maximum length of a cursor. Load balancers accept request lines of 8 kB.
	maxCursorLen = 6000
)

// String encodes the cursor. It drops the lowest kept numbers if there are too many. In a list of chats, those have
// been inactive the longest, so they are the least likely to appear again.
func (c cursor) String() string {
	text := appendVarint(nil, c.before)
	for i, n := range c.kept {
		distance := n - c.before
		if i > 0 {
			distance = c.kept[i-1] - n
		}
		longer := appendVarint(text, distance)
		if len(longer) > maxCursorLen {
			break
		}
		text = longer
	}
	return string(text)
}

func appendVarint(text []byte, n int64) []byte {
	for ; n >= continuation; n /= continuation {
		text = append(text, alphabet[continuation+n%continuation])
	}
	return append(text, alphabet[n])
}

// parseCursor decodes a cursor. The empty string means the end of the log.
func parseCursor(text string) (cursor, error) {
	if text == "" {
		return cursor{before: math.MaxInt64}, nil
	}
	if len(text) > maxCursorLen {
		return cursor{}, ErrCursor
	}
	var numbers []int64
	n, shift := int64(0), 0
	for _, char := range []byte(text) {
		digit := strings.IndexByte(alphabet, char)
		if digit < 0 {
			return cursor{}, ErrCursor
		}
		n |= int64(digit%continuation) << shift
		if shift += 5; digit < continuation {
			numbers = append(numbers, n)
			n, shift = 0, 0
		}
	}
	if numbers == nil {
		return cursor{}, nil
	}
	c := cursor{before: numbers[0], kept: numbers[1:]}
	for i, distance := range c.kept {
		if i == 0 {
			c.kept[i] = c.before + distance
		} else {
			c.kept[i] = c.kept[i-1] - distance
		}
		if c.kept[i] < c.before { // only a forged cursor has this
			c.kept = c.kept[:i]
			break
		}
	}
	return c, nil
}
