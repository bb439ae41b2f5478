package etcd

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"session-manager/node/ownership"
)

// View is what etcd's keys said last, in memory. While etcd is out of reach it stays as it is;
// Synced and Age tell.
type View struct {
	client *Client
	events *eventQueue

	mu       sync.RWMutex // guards what follows
	owners   map[ownership.Cliente]Owner
	copied   map[ownership.Cliente]Owner // of owners, for Owners; nil after a change
	members  map[string]Member
	former   map[ownership.Cliente]Former // see remember
	swept    time.Time                    // when former was last looked through
	orders   orders
	revision int64
	heard    time.Time // when etcd last said that the view is complete up to revision
	changed  chan struct{}

	doubted chan struct{} // capacity 1: a renewal has found another revision
}

// Watch reads all keys and follows them until ctx ends or the client is closed. The first
// reading is waited for, for Timing.TTL at most; what it found comes as events, too.
func (c *Client) Watch(ctx context.Context) (*View, error) {
	v := &View{client: c, events: newEventQueue(), changed: make(chan struct{}), former: make(map[ownership.Cliente]Former),
		orders: newOrders(), doubted: make(chan struct{}, 1)}
	if err := v.list(ctx); err != nil {
		v.events.close()
		return nil, fmt.Errorf("read ownership from etcd: %w", err)
	}
	c.view.Store(v)
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(c.life, cancel)
	c.work.Go(func() {
		defer stop()
		defer cancel()
		v.follow(ctx)
	})
	return v, nil
}

// Owner is who owns the cliente.
func (v *View) Owner(c ownership.Cliente) (Owner, bool) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	o, ok := v.owners[c]
	return o, ok
}

// Owners are all ownerships. The map is shared: it must not be changed.
func (v *View) Owners() map[ownership.Cliente]Owner {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.copied == nil {
		v.copied = maps.Clone(v.owners)
	}
	return v.copied
}

// Member is the node of that name.
func (v *View) Member(name string) (Member, bool) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	m, ok := v.members[name]
	return m, ok
}

// Members are all nodes with a key, sorted by name.
func (v *View) Members() []Member {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return slices.SortedFunc(maps.Values(v.members), func(a, b Member) int { return strings.Compare(a.Name, b.Name) })
}

// Revision is etcd's revision that the view is at.
func (v *View) Revision() int64 {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.revision
}

// Changed is closed at the next change. Take it before looking.
func (v *View) Changed() <-chan struct{} {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.changed
}

// confirm books what a renewal of the lease has said: etcd's revision at a time. If the view is at that one, it is complete. Otherwise a
// change is on its way, or concerns keys of others, and etcd is asked.
func (c *Client) confirm(revision int64, at time.Time) {
	v := c.view.Load()
	if v == nil {
		return
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if revision != v.revision {
		select {
		case v.doubted <- struct{}{}:
		default:
		}
	} else if at.After(v.heard) {
		v.heard = at
	}
}

// Age is how long ago etcd last said that the view is complete. While etcd is in reach it says
// so every Timing.Renew.
func (v *View) Age() time.Duration {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return time.Since(v.heard)
}

// Synced says whether the view is in touch with etcd: not one saying is overdue.
func (v *View) Synced() bool { return v.Age() < v.client.timing.Renew+v.client.timing.RenewTimeout }

// Events are the changes, in order, without a bound; somebody must read them.
func (v *View) Events() <-chan Event { return v.events.out }

// raise wakes those who wait for a change. Holds mu.
func (v *View) raise() {
	close(v.changed)
	v.changed = make(chan struct{})
}
