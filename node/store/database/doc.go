// Package database makes Postgres and SQLite look alike to the other store packages. Statements are written for
// Postgres, and SQLite's connections translate them (translator.go). The package knows no tables.
//
// Open returns a DB, which has the connections and the migration lock. A Client wraps a DB and is what the other
// packages use: it runs statements, turns their errors into those of package account (errors.go), and on SQLite lets
// small writes share a commit (groupcommit.go). Classify returns the class of an error.
//
// Each new Postgres connection passes through postgres_connect.go, which finds the primary among the URL's hosts (hosts.go) and keeps
// unreplicated rows out of sight (replicated.go).
//
// Batcher, Cache and the functions in values.go and delete.go are helpers that several store packages need.
package database
