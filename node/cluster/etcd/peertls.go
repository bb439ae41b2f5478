package etcd

import "slices"

// PeerTLS is how a node uses TLS with other nodes.
type PeerTLS string

// Two nodes reach each other if their settings are equal or adjacent in this order, so a running cluster can turn TLS
// on one step at a time.
const (
	PeerTLSNone    PeerTLS = "none"    // neither accepts TLS nor uses it
	PeerTLSAccept  PeerTLS = "accept"  // accepts connections with and without TLS, and opens them without
	PeerTLSOffer   PeerTLS = "offer"   // accepts both, and opens them with TLS
	PeerTLSRequire PeerTLS = "require" // accepts and opens them with TLS only
)

// PeerTLSSteps lists the settings in order.
var PeerTLSSteps = []PeerTLS{PeerTLSNone, PeerTLSAccept, PeerTLSOffer, PeerTLSRequire}

// Step returns the index of p in PeerTLSSteps, or -1 if the setting is unknown.
func (p PeerTLS) Step() int { return slices.Index(PeerTLSSteps, p) }
