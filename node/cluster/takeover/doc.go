// Package takeover makes a node check on the former owner before it takes over an account. No account may have two
// running owners, and none should move without need.
//
//   - Detector notices within a fraction of a second that another node's process has exited, and revokes its lease
//     (rule 9).
//   - Grace postpones takeovers from a node that has lost its lease but is alive (rule 7).
//   - Delay makes a new owner wait until no former owner can be running (rule 3c).
//
// The package doesn't know which accounts this node has; package claims calls it. Start reading at Delay.Raise, which
// ensures that there is only one owner. The rules are in node/DESIGN.md.
package takeover
