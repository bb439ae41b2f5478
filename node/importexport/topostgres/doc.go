// Package topostgres moves the whole store of a stopped node from SQLite to Postgres.
//
// It copies the tables of schema.Tables without interpreting their rows, so it needs no key for an encrypted store. The columns and
// their types come from the target.
//
// # Only one database is usable at a time
//
// If accounts ran from both databases, they would use the same ratchet steps twice. A database is therefore blocked while the other may be
// in use. A blocked database has the table database.MigrationTable, which makes a node explain why it can't start, and its table
// birth has another name, so that no program can read its identity.
//
// Each step is one transaction, and a repeated run continues from the state that it finds:
//
//	step                              source   target               a repeated run
//	1. create the target's tables     usable   empty                starts over
//	2. block the target               usable   blocked              replaces the target's rows
//	3. copy, verify, new generation   usable   blocked, has copy X  replaces them too, because the source may have run
//	4. block the source               has X    blocked, has copy X  does step 5
//	5. unblock the target             has X    usable               changes nothing
//
// X is the random ID of one copy. It keeps a target with an earlier copy of the same source from being unblocked. Undo reverses step 5
// and then step 4.
package topostgres
