// Package livenesstest runs tests at a node that has a lease and accounts, in synthetic time, beside fakes of all that
// it talks to.
package livenesstest
