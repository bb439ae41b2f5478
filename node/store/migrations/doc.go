// Package migrations brings a database to the current schema, and decides whether this program may use it. Start at [Run].
//
// The SQL files document the tables. A file in shared is written for Postgres, and SQLite gets it with BLOB in place of BYTEA. A migration
// that differs in more than that has one file in postgres and one in sqlite. What a landed migration does never changes.
//
// The files named v1_*.go hold the upgrade from the releases before 1.0, which can't run beside this one. "Upgrades" in
// node/store/DESIGN.md explains it, and gives the rule for later releases.
package migrations
