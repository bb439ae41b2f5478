// Package autokey generates idempotency keys for sends that arrive without one. The node that receives such a send
// generates the key, and every attempt at any node carries it. A generated key contains a space, which no caller's key
// can, and sorts by time.
//
// If the caller never learned the outcome of such a send, the session treats another keyless send of the same body as a
// retry of the same message.
package autokey

import (
	"strings"
	"time"

	"github.com/oklog/ulid/v2"
)

const (
	prefix = "minted "

	// RetryWindow is how long after an unknown outcome the same body counts as the same message.
	RetryWindow = 10 * time.Minute

	// maxClockSkew is the largest expected difference between the clocks of two nodes.
	maxClockSkew = 30 * time.Minute
)

// NewKey returns a new key.
func NewKey() string { return prefix + ulid.Make().String() }

// Is reports whether a key was created by NewKey.
func Is(key string) bool { return strings.HasPrefix(key, prefix) }

// Since returns a range that contains all keys generated since then, under any database collation.
func Since(then time.Time) (from, to string) {
	first := ulid.ULID{}
	_ = first.SetTime(ulid.Timestamp(then.Add(-maxClockSkew))) // fails only after the year 10889
	return prefix + first.String(), prefix + strings.Repeat("Z", ulid.EncodedSize)
}
