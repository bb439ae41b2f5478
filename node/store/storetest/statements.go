package storetest

import (
	"regexp"
	"sync"
)

// The SQL of package store and of all its parts is found by reading their source. No package has to register
// its statements, so a new package or statement can't be missed by the tests that check all of them.

// Statement is a SQL statement in the source code.
type Statement struct {
	// Name is "package.variable", "package.variable[index]" or, for the nth statement in a function, "package.Type.Method#n".
	Name string
	Text string // a part that is computed at run time appears as "{?}"
	File string // the embedded file, if it has one
	// InTransaction reports whether every use is within a function literal that is passed to a fenced transaction.
	InTransaction bool
	// Derived reports whether the statement comes from a declaration in schema.Tables. Its Name is "schema.purpose[table]".
	Derived bool
}

var (
	// SQLComment matches a line that is a comment.
	SQLComment = regexp.MustCompile(`(?m)^--.*\n`)
	sqlStart   = regexp.MustCompile(`^\s*(SELECT|WITH|VACUUM|PRAGMA)\s`)
	sqlWrite   = regexp.MustCompile(`(?i)\b((INSERT|REPLACE|MERGE)\s+(OR\s+\w+\s+)?INTO|UPDATE\s+\S+\s+((AS\s+)?\w+\s+)?SET|DELETE\s+FROM|` +
		`TRUNCATE|(ALTER|DROP|CREATE)\s+TABLE)\s`)
)

// Writes reports whether the statement changes the database.
func (s Statement) Writes() bool {
	return sqlWrite.MatchString(SQLComment.ReplaceAllString(s.Text, ""))
}

// AllStatements returns the statements of all store packages, sorted by name. It panics if the source can't be read, or if a
// SQL file isn't embedded in a variable of its own.
var AllStatements = sync.OnceValue(func() []Statement {
	list, err := readStatements()
	if err != nil {
		panic(err)
	}
	return list
})

// SQL returns the text of the statement with this name.
func SQL(name string) string {
	for _, s := range AllStatements() {
		if s.Name == name {
			return s.Text
		}
	}
	panic("no statement is named " + name)
}
