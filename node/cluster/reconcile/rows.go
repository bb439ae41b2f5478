package reconcile

import (
	"context"
	"time"

	"session-manager/node/cluster/etcd"
)

// Pairing detects running processes of release 5496dd9. That release pairs an account by updating its row, so deleting the row at
// that moment would lose the pairing. No such row is deleted while one of these processes may run.
type Pairing struct {
	Members func() []etcd.Member
	Riders  func(ctx context.Context, fresh time.Duration) (map[string]bool, error)
	Fresh   time.Duration // maximum age of the note of a process that runs on the store's word
}

// NeedsRow reports whether a process may be running that needs an account's row to pair it. A process that runs on the store's word
// has no record in etcd, so its release is unknown and it counts as one.
func (p Pairing) NeedsRow(ctx context.Context) (bool, error) {
	wires := make(map[string]int)
	for _, m := range p.Members() {
		if m.Wire == 0 {
			return true, nil
		}
		wires[m.Incarnation] = m.Wire
	}
	riders, err := p.Riders(ctx, p.Fresh)
	if err != nil {
		return true, err
	}
	for incarnation := range riders {
		if wires[incarnation] == 0 {
			return true, nil
		}
	}
	return false, nil
}
