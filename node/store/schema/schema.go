// Package schema lists the tables of the store, and says for each one whose rows it has, how long they live and which columns are secret.
//
// Deletion, retention, encryption and migration to Postgres work from this list. A test compares the list with both databases, so a new
// table or a new binary column fails until someone has decided how to delete and protect it.
package schema

import "time"

// Table describes one table. Exactly one of Account, Device and Shared is set.
type Table struct {
	Name string
	Key  string // the columns of the primary key; required by Bounded and by the statements that delete in batches

	Account string // the column that names the account of a row
	Device  string // the column that names the device of a row
	Shared  string // what the table holds, if its rows belong to no single account
	Rows    string // the condition that selects the rows of account $1, if comparing the column Account isn't enough

	// The rows are deleted in batches with their account or device, unless one of these is set.
	ErasedBy string // the code that deletes them instead
	Kept     string // why they stay

	// Every table of an account or a device declares these three, except that a device's rows always go with the linked number.
	// A shared table declares Person if it can hold an address.
	Person  Fate // of the rows that name a person, when that person's data is deleted
	Number  Fate // of the rows that belong to the linked number, when another number is linked
	Content Fate // of the content of messages, when their events expire

	Bounded bool // Key limits the number of rows, for example to one for each account and chat
	Expiry  Expiry

	Secret []string // the columns that are encrypted in an encrypted store
	Plain  []string // the binary columns that are not encrypted, because they hold hashes, public keys or message content

	Withheld []string // the text columns that a copy of a person's data omits, because they grant access or refer to a key
	PageKey  string   // the columns by which that copy is paged, if Key has a withheld column
}

// IsOwner reports whether a column names the account or the device of a row.
func (t Table) IsOwner(column string) bool { return column == t.Account || column == t.Device }

// Fate says what becomes of some of a table's data.
type Fate struct {
	// Where selects a person's rows, which are deleted. It must use both $2 and $3, the JIDs of their LID and their phone number.
	// An unknown JID is empty.
	Where string
	Set   string // assignments that replace the deletion, after which Where must no longer match

	By   string // the code that deletes the data, apart from the rows of Where
	Kept string // why the data stays, apart from the rows of Where
	none bool
}

var (
	// None means that the table has no such data.
	None = Fate{none: true}
	// DeletedWithNumber, as a table's Number, deletes the account's rows when another number is linked.
	DeletedWithNumber = Fate{By: "device.FinishLink"}
	// DeletedAtEveryLink also deletes them when the same number is linked again.
	DeletedAtEveryLink = Fate{By: "device.DeleteChatState"}
)

// Expiry says how the retention deletes a table's old rows. Column and Age are set together.
type Expiry struct {
	Column        string        // a time in microseconds by a node's clock, which needs an index
	Age           time.Duration // how long a row is kept after that time
	Where         string        // a further condition for deleting a row; may be empty
	FollowsEvents bool          // rows are also kept as long as events, which may be forever

	Job string // the job of reconcile.Retention that has its own code for the table
}

// Find returns the table with the given name, and reports whether it exists.
func Find(name string) (Table, bool) {
	for _, table := range Tables {
		if table.Name == name {
			return table, true
		}
	}
	return Table{}, false
}
