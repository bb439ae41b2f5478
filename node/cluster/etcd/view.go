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

// View is an in-memory copy of etcd's keys. While etcd is unreachable it keeps its last state; Synced and Age report
// how fresh that is.
type View struct {
	client *Client
	events *eventQueue

	listed time.Time // when the last read of all keys ended; used only by follow

	// mu guards the fields below. Only the goroutine that runs follow changes them, except for confirmed, so it reads them
	// without mu.
	mu         sync.RWMutex
	owners     ownerTable
	members    map[string]Member
	former     *formerOwners
	directives directives
	revision   int64
	confirmed  time.Time // when etcd last confirmed that the view is complete up to revision
	changed    chan struct{}

	needProgress chan struct{} // capacity 1: a renewal has reported a different revision
}

// newView reads all keys into a view that doesn't follow them yet.
func newView(ctx context.Context, c *Client) (*View, error) {
	v := &View{client: c, former: newFormerOwners(c.timing.GraceMax), changed: make(chan struct{}), needProgress: make(chan struct{}, 1)}
	l, err := v.list(ctx)
	if err != nil {
		return nil, err
	}
	v.install(l)
	v.events = newEventQueue()
	return v, nil
}

// Watch reads all keys and follows them until ctx ends or the client is closed. It waits up to Timing.TTL for each page
// of the initial read. Only later changes are delivered as events.
func (c *Client) Watch(ctx context.Context) (*View, error) {
	v, err := newView(ctx, c)
	if err != nil {
		return nil, fmt.Errorf("read ownership from etcd: %w", err)
	}
	c.view.Store(v)
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(c.ctx, cancel)
	c.work.Go(func() {
		defer stop()
		defer cancel()
		v.follow(ctx)
	})
	return v, nil
}

// Owner returns the owner of the account.
func (v *View) Owner(c ownership.Cliente) (Owner, bool) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.owners.get(c)
}

// Member returns the record of the named node.
func (v *View) Member(name string) (Member, bool) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	m, ok := v.members[name]
	return m, ok
}

// Members returns all registered nodes, sorted by name.
func (v *View) Members() []Member {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return slices.SortedFunc(maps.Values(v.members), func(a, b Member) int { return strings.Compare(a.Name, b.Name) })
}

// Revision returns the etcd revision that the view reflects.
func (v *View) Revision() int64 {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.revision
}

// Changed returns a channel that is closed at the next change. Call it before reading the view.
func (v *View) Changed() <-chan struct{} {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.changed
}

// confirm records the revision that a lease renewal reported. If the view is at that revision, it was complete at that
// time. Otherwise a change is in flight or lies outside the prefix, and the view requests a progress notification.
func (c *Client) confirm(revision int64, at time.Time) {
	v := c.view.Load()
	if v == nil {
		return
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if revision != v.revision {
		select {
		case v.needProgress <- struct{}{}:
		default:
		}
	} else if at.After(v.confirmed) {
		v.confirmed = at
	}
}

// Age returns the time since etcd last confirmed that the view is complete. While etcd is reachable, that happens every
// Timing.Renew.
func (v *View) Age() time.Duration {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return time.Since(v.confirmed)
}

// Synced reports whether the view is current, that is, no confirmation is overdue.
func (v *View) Synced() bool { return v.Age() < v.client.timing.Renew+v.client.timing.RenewTimeout }

// Events returns the channel of changes, in order. Its queue is unbounded, so the caller must keep reading it.
func (v *View) Events() <-chan Event { return v.events.out }

// Observe sets the one function that gets each later batch of events, without waiting for the reader of Events. The function runs on the
// watch's goroutine, so it must not block.
func (v *View) Observe(observe func([]Event)) { v.events.observer.Store(&observe) }

// broadcast wakes the goroutines that wait for a change. The caller holds v.mu.
func (v *View) broadcast() {
	close(v.changed)
	v.changed = make(chan struct{})
}
