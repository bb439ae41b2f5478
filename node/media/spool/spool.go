// Package spool provides temporary files with a shared limit on their total size. Small files stay in memory, since
// creating a file takes longer than encrypting one. Larger ones are unlinked files on disk. A file disappears when it
// is closed or the process exits.
package spool

import (
	"errors"
	"sync"
)

// ErrFull means that the disk, the spool, or one owner's share of the spool is full. The condition is temporary.
var ErrFull = errors.New("no space for more files")

// Spool is a directory for temporary files. It is safe for concurrent use.
type Spool struct {
	dir      string
	maxBytes int64 // bytes

	mu       sync.Mutex // guards the fields below
	reserved int64
	byOwner  map[string]int64

	blocks chan struct{} // semaphore for the blocks in use
}

// New returns a spool that holds up to space bytes in dir, or in the system's temporary directory if dir is "".
func New(dir string, space int64) *Spool {
	return &Spool{dir: dir, maxBytes: space, byOwner: make(map[string]int64), blocks: make(chan struct{}, maxBlocks)}
}

// reserve reserves n bytes. One owner may use three quarters of the space. The owner "" has no such limit.
func (s *Spool) reserve(owner string, n int64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.reserved+n > s.maxBytes || owner != "" && s.byOwner[owner]+n > s.maxBytes/4*3 {
		return ErrFull
	}
	s.reserved += n
	s.byOwner[owner] += n
	return nil
}

func (s *Spool) release(owner string, n int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reserved -= n
	if s.byOwner[owner] -= n; s.byOwner[owner] == 0 {
		delete(s.byOwner, owner)
	}
}

// Reserved returns how many bytes are reserved for files.
func (s *Spool) Reserved() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.reserved
}
