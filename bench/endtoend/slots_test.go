package endtoend_test

import (
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/postgres"
)

// maxPrivateClusters limits the private clusters that run at a time. With more of them, nodes on a two-core machine could be too slow to
// renew their leases.
const maxPrivateClusters = 4

// slot is the permission to run a private cluster. Its servers start on first use, and the clusters take turns on them.
type slot struct {
	postgres postgres.Tests
	etcd     *cluster.Cluster // has no nodes
}

// slots holds the slots that are free.
var slots = func() chan *slot {
	slots := make(chan *slot, maxPrivateClusters)
	for range maxPrivateClusters {
		slots <- new(slot)
	}
	return slots
}()

// takeSlot waits for a free slot, and keeps it until the test ends.
func takeSlot(t *testing.T) *slot {
	s := <-slots
	t.Cleanup(func() { slots <- s })
	return s
}

// emptyEtcd returns the slot's etcd without any keys. A test that pauses it needn't resume it.
func (s *slot) emptyEtcd(t *testing.T) *cluster.Etcd {
	t.Helper()
	if s.etcd == nil {
		var err error
		if s.etcd, err = cluster.Start(testCtx(t), cluster.Options{BinDir: built.Dir(t)}); err != nil {
			t.Fatal(err)
		}
	}

	member := s.etcd.Etcd[0]
	if err := member.Reset(waitCtx(t)); err != nil {
		t.Fatal(err)
	}
	return member
}

func (s *slot) close() error {
	s.postgres.Close()
	if s.etcd == nil {
		return nil
	}
	return s.etcd.Close()
}
