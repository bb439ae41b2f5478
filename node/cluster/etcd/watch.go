package etcd

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/node/lib/tick"
	"session-manager/node/ownership"
)

// follow watches, and reads all keys again when a watch has broken. It ends with ctx.
func (v *View) follow(ctx context.Context) {
	defer v.events.close()
	for {
		begun := time.Now()
		err := v.watch(ctx)
		if ctx.Err() != nil {
			return
		}
		if errors.Is(err, errHushed) {
			continue
		}
		v.client.log.Warn("watch of etcd ended, reading all keys again", "err", err)
		for isRead := false; !isRead; begun = time.Now() {
			select {
			case <-ctx.Done():
				return
			case <-time.After(time.Until(begun.Add(v.client.timing.Renew))): // etcd may answer, and refuse each watch at once
			}
			isRead = v.list(ctx) == nil
		}
		v.client.log.Info("the view of etcd is complete again", "revision", v.Revision())
	}
}

// watch follows the keys from the view's revision on, until the watch breaks: etcd lost its
// leader, compacted the revision away, closed the stream, or has said nothing for a TTL
// though it is asked all the time (a server that hangs keeps its connections).
//
// That revision is included, and apply skips it: of a watch whose first revision is still to
// come etcd does not say how far it is.
//
// A connection that breaks is no end: the client makes another and goes on behind the revision
// it has seen, which may be one of those that are still to come. So a watch that is silent is
// replaced by one from the view's revision on.
func (v *View) watch(ctx context.Context) error {
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(ctx))
	defer cancel()
	// A watcher of its own has a stream of its own: what an earlier watch was promised is not said of this one.
	w := v.client.watcher()
	defer w.Close()
	opening := time.AfterFunc(max(v.client.timing.Renew, v.client.timing.TTL-v.Age()), cancel)
	stream := w.Watch(ctx, v.client.prefix, clientv3.WithPrefix(), clientv3.WithPrevKV(),
		clientv3.WithRev(v.Revision()), clientv3.WithProgressNotify())
	if !opening.Stop() {
		return errors.New("etcd has taken no watch in time")
	}
	asked := make(chan struct{})
	go func() {
		defer close(asked)
		v.ask(ctx, w)
	}()
	defer func() {
		cancel()
		<-asked
	}()
	hush := 2 * v.client.timing.Renew
	hushed := time.NewTimer(hush)
	defer hushed.Stop()
	for {
		select {
		case r, ok := <-stream:
			if !ok {
				return errors.New("stream closed")
			}
			if err := r.Err(); err != nil {
				return err
			}
			hushed.Reset(hush)
			v.apply(upTo(r), r.Events)
		case <-hushed.C:
			switch age := v.Age(); {
			case age < hush: // nothing has changed
				hushed.Reset(tick.Second().Within(hush))
				continue
			case age < v.client.timing.TTL:
				return errHushed
			}
			return fmt.Errorf("etcd said nothing for %v", v.client.timing.TTL)
		}
	}
}

var errHushed = errors.New("the watch says nothing")

// upTo is the revision up to which nothing is still to come. A watch that catches up has its changes
// in portions, each under the header of the store's present revision, which the later ones are below.
func upTo(r clientv3.WatchResponse) int64 {
	if n := len(r.Events); n > 0 {
		return r.Events[n-1].Kv.ModRevision
	}
	return r.Header.Revision // of a progress notification
}

// ask asks etcd how far the watch is, until ctx ends: where a renewal leaves that in doubt, and every Renew without one. The answers come
// as watch responses without events.
func (v *View) ask(ctx context.Context, w clientv3.Watcher) {
	timer := time.NewTimer(tick.Second().Within(v.client.timing.Renew))
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-v.doubted:
		case <-timer.C:
			timer.Reset(tick.Second().Within(v.client.timing.Renew))
			if v.Age() < v.client.timing.Renew+v.client.timing.Renew/4 { // renewals come as often, and take a moment
				continue
			}
		}
		asking, cancel := context.WithTimeout(ctx, v.client.timing.RenewTimeout)
		_ = w.RequestProgress(asking) // its absence is what Age and watch notice
		cancel()
	}
}

// list reads all keys, within a TTL, and applies the difference to what the view had.
func (v *View) list(ctx context.Context) error {
	ctx, call, done := v.client.beginWithin(ctx, v.client.timing.TTL)
	defer done()
	r, err := v.client.kv.Get(ctx, v.client.prefix, clientv3.WithPrefix())
	if err != nil {
		return call.failed(err)
	}
	owners, members, orders := make(map[ownership.Cliente]Owner), make(map[string]Member), newOrders()
	for _, kv := range r.Kvs {
		if orders.book(strings.TrimPrefix(string(kv.Key), v.client.prefix), string(kv.Value)) {
			continue
		}
		switch c, name, ok := v.parseKey(kv.Key); {
		case !ok:
		case name != "":
			if m, ok := v.readMember(name, kv); ok {
				members[name] = m
			}
		default:
			if o, ok := v.readOwner(kv); ok {
				owners[c] = o
			}
		}
	}
	v.mu.Lock()
	events := v.difference(owners, members)
	v.remember(events)
	former := v.revision
	v.owners, v.copied, v.members, v.revision, v.heard = owners, nil, members, r.Header.Revision, time.Now()
	if len(events) > 0 || !reflect.DeepEqual(orders, v.orders) {
		v.raise()
	}
	v.orders = orders
	v.events.add(events) // under mu: events come in the order of the changes
	v.mu.Unlock()
	if r.Header.Revision < former {
		// The leader itself answered. Rule 1 keeps such an etcd from being used.
		v.client.log.Error("etcd's revision went back: it was restored from an old copy", "revision", r.Header.Revision, "seen", former)
	}
	return nil
}

// difference is what happened between the view and a later reading of all keys. Holds mu. In
// between, a node's key and its owners' may have gone in several revisions; that they hung
// on one lease, and that it is gone, is what counts.
func (v *View) difference(owners map[ownership.Cliente]Owner, members map[string]Member) []Event {
	var events []Event
	gone := make(map[int64]string) // names of the members that vanished, by lease
	for name, m := range v.members {
		if now, ok := members[name]; !ok || now.Lease != m.Lease {
			gone[m.Lease] = name
			events = append(events, Event{Kind: MemberGone, Member: m})
		}
	}
	for name, m := range members {
		if v.members[name] != m {
			events = append(events, Event{Kind: MemberSet, Member: m})
		}
	}
	for c, o := range v.owners {
		if now, ok := owners[c]; !ok || now.Revision != o.Revision {
			name, with := gone[o.Lease]
			events = append(events, Event{Kind: OwnerGone, Cliente: c, Owner: o, WithMember: with && name == o.Process.Node})
		}
	}
	for c, o := range owners {
		if v.owners[c] != o {
			events = append(events, Event{Kind: OwnerSet, Cliente: c, Owner: o})
		}
	}
	return events
}
