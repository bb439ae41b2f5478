// Package syncbuffer provides a buffer that is safe for concurrent use, for tests that inspect log output. It imports
// nothing from this module, so every package's tests can use it.
package syncbuffer

import (
	"strings"
	"sync"
)

// Buffer accumulates what is written to it. The zero value is an empty buffer.
type Buffer struct {
	mu   sync.Mutex // guards text
	text strings.Builder
}

// Write appends p.
func (b *Buffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

// String returns everything written so far.
func (b *Buffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}
