// Package reseal encrypts and decrypts an existing store while its accounts keep running. It converts every secret column that
// schema.Tables lists.
//
// A Converter first sets the store's mode, and waits until all nodes write only the new form (see package seal). It then reads all tables
// in passes, and replaces each value of the other form by compare-and-swap. That needs no fence, because the logical value stays the same,
// and an owner's concurrent write wins. So stopped accounts and killed nodes are no special cases.
//
// The mode is the only state. An interrupted conversion leaves a store with both forms, which nodes can read, and may be repeated or
// reversed.
package reseal
