// Package whatsmeowdb reads and writes the databases of gateways that are built on whatsmeow, such as GOWA, wuzapi and Evolution Go.
//
//   - source.go, destination.go: porting's interfaces;
//   - gateway.go: one database of a gateway, and the transaction in which it is read;
//   - sqlite.go, copy.go, holders.go: its file, a private copy, and the processes that have it open;
//   - postgres.go: its server;
//   - schema.go, rows.go, tables.go: the tables that a database really has, to read and to write;
//   - unknown.go: tables and columns that this release can't import;
//   - ratchets.go: whether the gateway has run since its keys were read.
package whatsmeowdb
