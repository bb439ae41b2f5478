// Package syncbuffer has a buffer that several goroutines may use, for tests of what is logged. It imports nothing of this module, so
// that every package's own tests can use it.
package syncbuffer

import (
	"strings"
	"sync"
)

// Buffer keeps what is written to it. The zero value is an empty one.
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

// String returns all that was written until now.
func (b *Buffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}
