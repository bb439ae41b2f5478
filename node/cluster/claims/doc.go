// Package claims manages the accounts that this node owns, is acquiring, or is releasing.
//
// Keeper drives one ownership.Machine per account: it steps the machine under its lock, then runs the effects (effects.go)
// and feeds their outcomes back. Every change to an ownership key by this node goes through it. capacity.go, unpaired.go and
// backoff.go stop a node from taking on more than it can serve.
//
// Package placement decides who should own an account, and package liveness keeps this node's lease. This package uses etcd, the
// store and the WhatsApp sessions only through the interfaces it declares. Start reading at Keeper.Session and follow it to
// effects.go.
package claims
