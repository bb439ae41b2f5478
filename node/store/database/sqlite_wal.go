package database

import (
	"context"
	"database/sql"
	"os"
	"time"
)

// SQLite appends commits to a write-ahead log, FILE-wal, and periodically checkpoints them into the file. It restarts
// the log when a commit finds it fully checkpointed and unused by readers. Under constant reads that may never happen:
// the log grows, and every commit attempts a checkpoint.

const (
	// maxWALSize is the size in bytes at which the log is truncated. SQLite starts to checkpoint at 4 MB.
	maxWALSize = 6 << 20
	// truncateTimeout limits how long writes wait for running reads before the log is truncated. Later reads use the
	// file.
	truncateTimeout = 200 * time.Millisecond
)

// wal is the write-ahead log of a SQLite file. It isn't safe for concurrent use.
type wal struct {
	file string
	db   *sql.DB // the connection for writes
	next int64   // the size at which the log is truncated next
}

func newWAL(database string, db *sql.DB) *wal {
	return &wal{file: database + "-wal", db: db, next: maxWALSize}
}

// trim truncates the log if it has grown too large. If a read takes too long, the log may grow by another maxWALSize
// before the next attempt.
func (w *wal) trim(ctx context.Context) {
	info, err := os.Stat(w.file)
	if err != nil || info.Size() < w.next {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, truncateTimeout)
	defer cancel()
	var busy, frames, copied int
	err = w.db.QueryRowContext(ctx, "PRAGMA wal_checkpoint(TRUNCATE)").Scan(&busy, &frames, &copied)
	if w.next = maxWALSize; err != nil || busy != 0 {
		w.next += info.Size()
	}
}
