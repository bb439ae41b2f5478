// Package spool provides temporary files with a shared limit on their total size. Small files stay in memory, since
// creating a file takes longer than encrypting one. Larger ones are unlinked files on disk. A file disappears when it
// is closed or the process exits.
package spool

import (
	"errors"
	"log/slog"

	"session-manager/node/lib/fair"
	"session-manager/node/lib/lograte"
)

// ErrFull means that the disk, the spool, or one holder's share of the spool is full. The condition is temporary.
var ErrFull = errors.New("no space for more files")

// Spool is a directory for temporary files. It is safe for concurrent use.
type Spool struct {
	// Node and Log are optional, and must be set before the first use.
	Node string       // the node's name in a DiskError
	Log  *slog.Logger // gets failures of the disk

	throttle lograte.Limiter
	dir      string
	space    *fair.Pool // bytes
	blocks   *fair.Pool // files that are in memory
}

// New returns a spool that holds up to space bytes in dir, or in the system's temporary directory if dir is "".
func New(dir string, space int64) *Spool {
	return &Spool{dir: dir, space: fair.NewPool(space), blocks: fair.NewPool(maxBlocks)}
}

// Reserved returns how many bytes are reserved for files.
func (s *Spool) Reserved() int64 { return s.space.InUse() }

// ReservedOnDisk is like Reserved, without the files that are in memory.
func (s *Spool) ReservedOnDisk() int64 { return max(s.Reserved()-s.blocks.InUse()*reserveStep, 0) }
