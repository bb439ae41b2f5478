package importexport

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow/types"
)

// Account describes an account at another gateway.
type Account struct {
	JID     types.JID // includes the device
	Name    string    // profile name; "" if unknown
	Rows    int       // approximate number of rows in all tables
	PreKeys int       // 0 if the account was never fully paired
	Changed time.Time // time of the last change to its data; zero if unknown
	Retired bool      // Retire was called, but the rows are still readable, so an interrupted import can resume
	// Notes are warnings to show before the import, such as which files are damaged and the consequences. An account
	// without a JID can't be imported, and its notes explain why.
	Notes []string
	// UnknownTables are the tables with rows of the account that this release can't import.
	UnknownTables []string
}

// Rows is a batch of rows from one of whatsmeow's tables. Values have their database/sql types: bool for booleans,
// []byte for bytes.
type Rows struct {
	Table   string // without the whatsmeow_ prefix
	Columns []string
	Values  [][]any
}

// MaxBatchRows is how many rows are read and written at a time. Larger batches would block a running node on SQLite.
const MaxBatchRows = 500

// Source is the origin of an import: another gateway's files or database.
type Source interface {
	// Accounts returns the source's accounts, sorted by JID. Retired accounts are included only if they are still
	// readable.
	Accounts(ctx context.Context) ([]Account, error)
	// Read calls put with all rows of an account, at most MaxBatchRows at a time, whatsmeow_device first. The LID
	// mappings (lid_map) are those of all accounts.
	Read(ctx context.Context, account types.JID, put func(Rows) error) error
	// Retire ensures that the other gateway can no longer use the account. It is idempotent.
	Retire(ctx context.Context, account types.JID) error
	Close() error
}

// Destination is the target of an export: another gateway's database.
type Destination interface {
	// Has reports whether the destination has the account. A resumed export uses it to learn whether Put has committed.
	Has(ctx context.Context, account types.JID) (bool, error)
	// Put atomically stores an account, whose rows read passes to put, whatsmeow_device first. It fails if the account
	// already exists. LID mappings (lid_map) that conflict with existing ones are skipped.
	Put(ctx context.Context, account types.JID, read func(put func(Rows) error) error) error
	Close() error
}
