// Package placement decides where an account should run, and finds where it runs now.
//
// Placement is the ring of the nodes that take accounts, according to gossip and etcd (rule 8). Directory serves the router: it
// returns the account's owner or, if there is none, the node that should try first, and the session if it runs here.
//
// A placement is only a hint: package claims and etcd decide ownership. This package moves nothing; package reconcile does. Start
// reading at Directory.Locate.
package placement
