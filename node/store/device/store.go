package device

import (
	"context"
	"time"

	"session-manager/node/store/database"
)

// Store holds what the devices of one node share: a reader that loads many devices in one statement, and a background
// writer for handled messages. The exported fields must not change while a device is being loaded.
type Store struct {
	// BatchTimeout is the time limit of a statement that loads several devices. After that, each is loaded separately.
	BatchTimeout time.Duration
	// LoanTimeout is how long the ratchet lock stays reserved for a caller that has loaded a single ratchet.
	LoanTimeout time.Duration
	// PruneInterval is the time between two deletions of a device's expired privacy tokens.
	PruneInterval time.Duration

	reader  *batchReader
	handled *handledBatcher
}

// NewStore returns the devices in db and starts the background writer. The caller must call Close.
func NewStore(db *database.Client) *Store {
	s := &Store{
		BatchTimeout:  db.Timeout / 2,
		LoanTimeout:   defaultLoanTimeout,
		PruneInterval: defaultPruneInterval,
		handled:       startHandledBatcher(db),
	}
	s.reader = newBatchReader(db, &s.BatchTimeout)
	return s
}

// Flush deletes the plaintexts of handled messages immediately, and returns when that is done or ctx ends.
func (s *Store) Flush(ctx context.Context) { s.handled.Flush(ctx) }

// Close writes what is pending and stops the background writer.
func (s *Store) Close() { s.handled.Close() }
