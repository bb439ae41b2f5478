// Package autokey creates idempotency keys for sends that came without one. The node that receives such a send creates the key, and
// every attempt at any node carries it. The key contains a space, which no caller's key can, and sorts by time.
//
// If the caller didn't learn the outcome of such a send, sending the same body again without a key counts as the same message
// (session/open.go).
package autokey

import (
	"strings"
	"time"

	"github.com/oklog/ulid/v2"
)

const (
	prefix = "minted "

	// Open is how long after an unknown outcome the same body counts as the same message.
	Open = 10 * time.Minute

	// skew is the largest expected difference between the clocks of two nodes.
	skew = 30 * time.Minute
)

// NewKey returns a new key.
func NewKey() string { return prefix + ulid.Make().String() }

// Is reports whether a key was created by NewKey.
func Is(key string) bool { return strings.HasPrefix(key, prefix) }

// Since returns the range that contains all keys created since then, in any collation of the database.
func Since(then time.Time) (from, to string) {
	first := ulid.ULID{}
	_ = first.SetTime(ulid.Timestamp(then.Add(-skew))) // fails only after the year 10889
	return prefix + first.String(), prefix + strings.Repeat("Z", ulid.EncodedSize)
}
