package importexport

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow/types"
)

// Account is an account that another gateway has.
type Account struct {
	JID     types.JID // with its device
	Name    string    // of its profile; "": not known
	Rows    int       // in all tables, about
	PreKeys int       // 0: it was never fully paired
	Changed time.Time // when its data last changed; zero: not known
	Retired bool      // Retire was called, and its rows can still be read; an import that died goes on with it
	// Notes say what else to know before it is moved, such as which files are damaged, and what follows from that. An account without a
	// JID can't be moved, and its notes say why.
	Notes []string
	// UnknownTables are the tables with rows of the account that this release can't import.
	UnknownTables []string
}

// Rows are some rows of one of whatsmeow's tables, with values as database/sql has them: booleans as bool, bytes as []byte.
type Rows struct {
	Table   string // without whatsmeow_
	Columns []string
	Values  [][]any
}

// MostRows is how many rows are read and written at a time. Larger pieces would hold up a running node on SQLite.
const MostRows = 500

// Source is where accounts come from: another gateway's files or database.
type Source interface {
	// Accounts returns the accounts that are there, sorted by JID. Those that were retired are among them only if they can still be read.
	Accounts(ctx context.Context) ([]Account, error)
	// Read calls put with all rows of an account, at most MostRows at a time, whatsmeow_device first. Pairs of LIDs and numbers
	// (lid_map) are those of all accounts.
	Read(ctx context.Context, account types.JID, put func(Rows) error) error
	// Retire makes sure that the other gateway can't use the account any more. It may be called again.
	Retire(ctx context.Context, account types.JID) error
	Close() error
}

// Destination is where accounts go to: another gateway's database.
type Destination interface {
	// Has reports whether the account is there. An export that died asks, to learn whether Put has committed.
	Has(ctx context.Context, account types.JID) (bool, error)
	// Put stores an account whose rows read gives to put, whatsmeow_device first. All of them are there afterwards, or none. It fails if
	// the account is there. Pairs of LIDs and numbers (lid_map) that contradict those that are there are left out.
	Put(ctx context.Context, account types.JID, read func(put func(Rows) error) error) error
	Close() error
}
