// Package schema lists the tables of the store, and says for each one whose rows it has, how long they live and which columns are secret.
//
// Migration to Postgres and encryption work from this list, and the tests of deletion check against it. A test compares the list
// with both databases, so a new table or a new binary column fails until someone has decided how to delete and protect it.
package schema

// Table describes one table. Exactly one of Account, Device and Shared is set.
type Table struct {
	Name string

	Account string // the column that names the account of a row
	Device  string // the column that names the device of a row
	Shared  string // what the table holds, if its rows belong to no single account
	Kept    string // why the rows of an account stay after it is deleted; empty if they are deleted

	// Every table of an account or a device declares these three, except that a device's rows always go with the linked number.
	Person  Fate // of the rows that name a person, when that person's data is deleted
	Number  Fate // of the rows that belong to the linked number, when another number is linked
	Content Fate // of the content of messages, when their events expire

	Secret []string // the columns that are encrypted in an encrypted store
	Plain  []string // the binary columns that are not encrypted, because they hold hashes, public keys or message content
}

// Fate says what becomes of some of a table's data. It is None, Deleted, or else the reason why the data is kept.
type Fate string

const (
	None    Fate = "none"    // the table has no such data
	Deleted Fate = "deleted" // the rows are deleted, or the data is removed from them
)

// Find returns the table with the given name, and reports whether it exists.
func Find(name string) (Table, bool) {
	for _, table := range Tables {
		if table.Name == name {
			return table, true
		}
	}
	return Table{}, false
}
