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
)

// follow keeps the view current until ctx ends. When a watch breaks, it reads all keys again.
func (v *View) follow(ctx context.Context) {
	defer v.events.close()
	for {
		start := time.Now()
		err := v.watch(ctx)
		if ctx.Err() != nil {
			return
		}
		if errors.Is(err, errWatchSilent) {
			continue
		}
		v.client.log.Warn("etcd watch ended; reloading all keys", "err", err)
		for isRead := false; !isRead; start = time.Now() {
			select {
			case <-ctx.Done():
				return
			case <-time.After(time.Until(start.Add(v.client.timing.Renew))): // limits the rate if etcd rejects each watch immediately
			}
			isRead = v.list(ctx) == nil
		}
		v.client.log.Info("etcd view is in sync again", "revision", v.Revision())
	}
}

// watch applies changes from the view's revision on, until the watch breaks: etcd lost its leader, compacted the
// revision, closed the stream, or ignored progress requests for a TTL (a server that hangs keeps its connections).
//
// The watch includes the view's revision, which apply skips, because etcd reports no progress for a watch that starts
// in the future.
//
// A broken connection doesn't end the watch. The client reconnects and resumes after the last revision it has seen,
// which may be in the future. A silent watch therefore returns errWatchSilent, and is replaced by one from the view's
// revision.
func (v *View) watch(ctx context.Context) error {
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(ctx))
	defer cancel()
	// A new watcher has its own stream, so progress reported for an earlier watch can't be attributed to this one.
	w := v.client.watcher()
	defer w.Close()
	opening := time.AfterFunc(max(v.client.timing.Renew, v.client.timing.TTL-v.Age()), cancel)
	stream := w.Watch(ctx, v.client.prefix, clientv3.WithPrefix(), clientv3.WithPrevKV(),
		clientv3.WithRev(v.Revision()), clientv3.WithProgressNotify())
	if !opening.Stop() {
		return errors.New("timed out creating the watch")
	}
	requesterDone := make(chan struct{})
	go func() {
		defer close(requesterDone)
		v.requestProgress(ctx, w)
	}()
	defer func() {
		cancel()
		<-requesterDone
	}()
	maxSilence := 2 * v.client.timing.Renew
	silence := time.NewTimer(maxSilence)
	defer silence.Stop()
	for {
		select {
		case r, ok := <-stream:
			if !ok {
				return errors.New("stream closed")
			}
			if err := r.Err(); err != nil {
				return err
			}
			silence.Reset(maxSilence)
			v.apply(completeUpTo(r), r.Events)
		case <-silence.C:
			switch age := v.Age(); {
			case age < maxSilence: // nothing has changed
				silence.Reset(tick.Second().Within(maxSilence))
				continue
			case age < v.client.timing.TTL:
				return errWatchSilent
			}
			return fmt.Errorf("no response from etcd for %v", v.client.timing.TTL)
		}
	}
}

var errWatchSilent = errors.New("watch is silent")

// completeUpTo returns the revision up to which the watch has delivered everything. That isn't always the header's: a
// watch that is catching up gets its events in batches, each with etcd's current revision in the header.
func completeUpTo(r clientv3.WatchResponse) int64 {
	if n := len(r.Events); n > 0 {
		return r.Events[n-1].Kv.ModRevision
	}
	return r.Header.Revision // a progress notification
}

// requestProgress requests progress notifications until ctx ends: when a renewal reports a different revision, and
// every Renew if there are no renewals. They arrive as watch responses without events.
func (v *View) requestProgress(ctx context.Context, w clientv3.Watcher) {
	timer := time.NewTimer(tick.Second().Within(v.client.timing.Renew))
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-v.needProgress:
		case <-timer.C:
			timer.Reset(tick.Second().Within(v.client.timing.Renew))
			if v.Age() < v.client.timing.Renew+v.client.timing.Renew/4 { // renewals come at the same interval, plus their latency
				continue
			}
		}
		requestCtx, cancel := context.WithTimeout(ctx, v.client.timing.RenewTimeout)
		_ = w.RequestProgress(requestCtx) // Age and watch notice a missing response
		cancel()
	}
}

// list reads all keys, with a timeout of TTL, and applies the difference to the view.
func (v *View) list(ctx context.Context) error {
	ctx, call, done := v.client.beginWithin(ctx, v.client.timing.TTL)
	defer done()
	r, err := v.client.kv.Get(ctx, v.client.prefix, clientv3.WithPrefix())
	if err != nil {
		return call.failed(err)
	}
	owners, members, directives := newOwnerTable(), make(map[string]Member), newDirectives()
	for _, kv := range r.Kvs {
		if directives.apply(strings.TrimPrefix(string(kv.Key), v.client.prefix), string(kv.Value)) {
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
				owners.set(c, o)
			}
		}
	}
	v.mu.Lock()
	events := v.difference(owners, members)
	v.remember(events)
	previous := v.revision
	v.owners, v.members, v.revision, v.confirmed = owners, members, r.Header.Revision, time.Now()
	if len(events) > 0 || !reflect.DeepEqual(directives, v.directives) {
		v.broadcast()
	}
	v.directives = directives
	v.events.add(events) // under mu, to keep events in order
	v.mu.Unlock()
	if r.Header.Revision < previous {
		// The response came from the leader, so it isn't stale. Rule 1 keeps such an etcd from being used.
		v.client.log.Error("etcd revision went backward; it was restored from an old copy", "revision", r.Header.Revision, "seen", previous)
	}
	return nil
}

// difference returns the events that lead from the view to a later listing. A node's key and its ownership keys may
// have been deleted in different revisions meanwhile, so WithMember is set if they shared a lease that is gone. The
// caller holds v.mu.
func (v *View) difference(owners *ownerTable, members map[string]Member) []Event {
	var events []Event
	gone := make(map[int64]string) // names of the deleted members, by lease
	for name, m := range v.members {
		if current, ok := members[name]; !ok || current.Lease != m.Lease {
			gone[m.Lease] = name
			events = append(events, Event{Kind: MemberGone, Member: m})
		}
	}
	for name, m := range members {
		if v.members[name] != m {
			events = append(events, Event{Kind: MemberSet, Member: m})
		}
	}
	for c, o := range v.owners.all() {
		if current, ok := owners.get(c); !ok || current.Revision != o.Revision {
			name, with := gone[o.Lease]
			events = append(events, Event{Kind: OwnerGone, Cliente: c, Owner: o, WithMember: with && name == o.Process.Node})
		}
	}
	for c, o := range owners.all() {
		if previous, _ := v.owners.get(c); previous != o {
			events = append(events, Event{Kind: OwnerSet, Cliente: c, Owner: o})
		}
	}
	return events
}
