// Package takeover makes a node check on the former owner before it takes over an account. No account may have two running owners,
// and none should move without need.
//
//   - Detector notices within milliseconds that another node's process has ended, and reports it to etcd (rule 9).
//   - Grace delays takeovers from a node that has lost its lease but is alive (rule 7).
//   - HoldBack makes a new owner wait until no former owner can be running (rule 3c).
//
// The package doesn't know which accounts this node has; package claims calls it. The rules are in DESIGN.md of package node. Start
// reading at HoldBack.Raise, which ensures that there is only one owner.
package takeover
