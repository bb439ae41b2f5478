// Package fence keeps a former owner of an account from changing its data. Each account has a row in the table fences
// with the token of its current owner. A new owner raises that token first, and every write of an owner compares it in
// the same statement or transaction.
//
// Start with Guard, through which one ownership writes. Guard.Exec runs a statement that begins with the CTE f, which
// has a row only if the fence of account $1 holds the token ($2, $3). Guard.Transact locks the fence and then runs any
// statements. WriteBatches serves background writers that store the data of many owners in one statement.
//
// The other types serve the cluster protocol. Fences raises fences and records that a former owner has stopped,
// Heartbeats lets a node keep its accounts while etcd is unreachable, and IdentityStore binds the database to one etcd
// cluster. Probe checks that the database has room for more data.
package fence
