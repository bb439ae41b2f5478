// Package reconcile adjusts what runs at this node to what should run here, in background loops.
//
//   - Reconciler starts accounts that should run here and don't (rule 10), and deletes keys that have no session (rule 6).
//   - Rebalancer hands over accounts that should run at another node.
//   - Retention deletes old data from the store.
//
// No request waits for these loops. Start reading at Reconciler.Run.
package reconcile
