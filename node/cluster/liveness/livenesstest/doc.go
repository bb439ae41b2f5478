// Package livenesstest runs tests against a node with a real Leaser and Keeper, on a fake clock and with fakes of etcd,
// the store and the sessions.
package livenesstest
