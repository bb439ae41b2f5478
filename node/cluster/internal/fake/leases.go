package fake

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/etcd"
)

// ErrInjected is an arbitrary error for tests to inject.
var ErrInjected = errors.New("gone")

// Leases is an in-memory liveness.Leases.
type Leases struct {
	Mu      sync.Mutex // guards the fields below
	Next    int64
	Alive   map[int64]bool
	Members map[string]etcd.Member
	cut     bool // requests hang
	grants  int
}

func NewLeases() *Leases {
	return &Leases{Alive: make(map[int64]bool), Members: make(map[string]etcd.Member)}
}

// call blocks until ctx ends if etcd is cut off, as a request does when its packets are lost.
func (f *Leases) call(ctx context.Context) error {
	f.Mu.Lock()
	cut := f.cut
	f.Mu.Unlock()
	if !cut {
		return nil
	}
	<-ctx.Done()
	return ctx.Err()
}

func (f *Leases) Grant(ctx context.Context, ttl time.Duration) (int64, time.Duration, error) {
	if err := f.call(ctx); err != nil {
		return 0, 0, err
	}
	f.Mu.Lock()
	defer f.Mu.Unlock()
	f.Next++
	f.grants++
	f.Alive[f.Next] = true
	return f.Next, ttl, nil
}

func (f *Leases) Renew(ctx context.Context, id int64) (time.Duration, error) {
	if err := f.call(ctx); err != nil {
		return 0, err
	}
	f.Mu.Lock()
	defer f.Mu.Unlock()
	if !f.Alive[id] {
		return 0, etcd.ErrLeaseGone
	}
	return 5 * time.Second, nil
}

func (f *Leases) Revoke(ctx context.Context, id int64) error {
	if err := f.call(ctx); err != nil {
		return err
	}
	f.End(id)
	return nil
}

func (f *Leases) End(id int64) {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	delete(f.Alive, id)
	for name, m := range f.Members {
		if m.Lease == id {
			delete(f.Members, name)
		}
	}
}

func (f *Leases) PutMember(ctx context.Context, m etcd.Member) error {
	if err := f.call(ctx); err != nil {
		return err
	}
	f.Mu.Lock()
	defer f.Mu.Unlock()
	if existing, ok := f.Members[m.Name]; ok && existing.Incarnation != m.Incarnation {
		return etcd.ErrNameTaken
	}
	f.Members[m.Name] = m
	return nil
}

func (f *Leases) Member(_ context.Context, name string) (etcd.Member, bool, error) {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	m, ok := f.Members[name]
	return m, ok, nil
}

func (f *Leases) SetCut(cut bool) {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	f.cut = cut
}

func (f *Leases) Granted() int {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	return f.grants
}

// CounterValue returns the value of a counter.
func CounterValue(t *testing.T, c prometheus.Counter) float64 {
	t.Helper()
	r := prometheus.NewRegistry()
	r.MustRegister(c)
	families, err := r.Gather()
	if err != nil || len(families) != 1 {
		t.Fatal(families, err)
	}
	return families[0].GetMetric()[0].GetCounter().GetValue()
}
