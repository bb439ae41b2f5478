package eventlog

import (
	"context"
	"sync/atomic"

	"session-manager/node/ownership"
	"session-manager/node/store/chatindex"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
)

// Store reads the logs of all accounts, on any node. It also runs the background writers that this node's accounts
// share.
type Store struct {
	db       *database.Client
	contacts *contacts.Directory
	index    *chatindex.Index
	acks     *ackBatcher
	receipts *receiptBatcher
	logs     atomic.Int64 // number of Logs created so far
}

// NewStore returns the logs in db and starts the background writers. The caller must call Close.
func NewStore(db *database.Client, directory *contacts.Directory, index *chatindex.Index) *Store {
	return &Store{db: db, contacts: directory, index: index, acks: startAckBatcher(db), receipts: startReceiptBatcher(db)}
}

// Close writes the pending acknowledgements and receipts, and stops the background writers.
func (s *Store) Close() {
	s.acks.Close()
	s.receipts.Close()
}

// Delete deletes the events of an account and records the last sequence, from which the log continues if the account
// is used again.
func Delete(ctx context.Context, db *database.Client, c ownership.Cliente) error {
	var last int64
	err := db.QueryRow(ctx, lastSequenceSQL, int64(c)).Scan(&last)
	if err != nil || last == 0 {
		return err
	}
	if _, err := db.Exec(ctx, `INSERT INTO expired (cliente, sequence) VALUES ($1, $2)
		ON CONFLICT (cliente) DO UPDATE SET sequence = excluded.sequence`, int64(c), last); err != nil {
		return err
	}
	_, err = db.Exec(ctx, "DELETE FROM events WHERE cliente = $1", int64(c))
	return err
}
