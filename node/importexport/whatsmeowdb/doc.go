// Package whatsmeowdb reads and writes the databases of gateways that are built on whatsmeow, such as GOWA, wuzapi and
// Evolution Go. Start at Open and OpenDestination.
//
//   - source.go, retire.go, destination.go, newfile.go: the importexport interfaces;
//   - gateway.go: one database of a gateway, and the transaction in which it is read;
//   - sqlite.go, copy.go, holders.go: SQLite files, private copies, and the processes that have a file open;
//   - postgres.go: Postgres servers;
//   - schema.go, rows.go, tables.go: inspecting, reading and writing the tables;
//   - unknown.go: tables and columns that this release can't import;
//   - ratchets.go: detecting whether the gateway has run since its keys were read.
package whatsmeowdb
