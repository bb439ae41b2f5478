package etcd

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/node/ownership"
)

// defaultPageSize is the maximum number of keys in one response of etcd, about 1.2 MB.
const defaultPageSize = 10_000

// listing is the content of etcd at one revision.
type listing struct {
	revision   int64
	at         time.Time // when revision was the current one
	owners     *ownerTable
	members    map[string]Member
	directives directives
	processes  map[string]ownership.Process // the parsed values of ownership keys, which are the same for all keys of a node
}

// list reads all keys at one revision. It starts over if etcd compacts that revision meanwhile.
func (v *View) list(ctx context.Context) (*listing, error) {
	for {
		l := &listing{
			owners: newOwnerTable(), members: make(map[string]Member), directives: newDirectives(),
			processes: make(map[string]ownership.Process),
		}
		prefix := v.client.prefix
		err := v.listRange(ctx, l, prefix, clientv3.GetPrefixRangeEnd(prefix), prefix+"owners/")
		if !errors.Is(err, rpctypes.ErrCompacted) {
			return l, err
		}
		v.client.log.Warn("etcd was compacted while its keys were read; starting over")
	}
}

// listRange adds the keys in [from, end) to the listing. The ownership keys among them start with stem.
//
// etcd counts all keys of a range even if it returns only one page, and writes wait while it counts. Requesting the whole
// rest again and again would therefore take quadratic time. Instead, the rest is split by the digit that follows stem, so
// that a key is counted only once per digit.
func (v *View) listRange(ctx context.Context, l *listing, from, end, stem string) error {
	page, err := v.client.readPage(ctx, from, end, l.revision)
	if err != nil {
		return err
	}
	if l.revision == 0 { // later headers have etcd's current revision, not that of their keys
		l.revision, l.at = page.Header.Revision, time.Now()
	}
	for _, kv := range page.Kvs {
		v.addKey(l, kv)
	}
	if !page.More {
		return nil
	}
	from = string(page.Kvs[len(page.Kvs)-1].Key) + "\x00"
	for digit := '0'; digit < '9'; digit++ {
		if next := stem + string(digit+1); from < next {
			if err := v.listRange(ctx, l, from, next, stem+string(digit)); err != nil {
				return err
			}
			from = next
		}
	}
	return v.listRange(ctx, l, from, end, stem+"9")
}

// readPage reads the first keys in [from, end), with a timeout of TTL. Revision 0 means the current one.
func (c *Client) readPage(ctx context.Context, from, end string, revision int64) (*clientv3.GetResponse, error) {
	ctx, call, done := c.beginWithin(ctx, c.timing.TTL)
	defer done()
	r, err := c.kv.Get(ctx, from, clientv3.WithRange(end), clientv3.WithRev(revision), clientv3.WithLimit(c.pageSize))
	return r, call.failed(err)
}

func (v *View) addKey(l *listing, kv *mvccpb.KeyValue) {
	switch c, name, ok := v.parseKey(kv.Key); {
	case !ok:
		l.directives.apply(strings.TrimPrefix(string(kv.Key), v.client.prefix), string(kv.Value))
	case name != "":
		if m, ok := v.readMember(name, kv); ok {
			l.members[name] = m
		}
	default:
		p, parsed := l.processes[string(kv.Value)]
		if !parsed {
			o, ok := v.readOwner(kv)
			if !ok {
				return
			}
			p = o.Process
			l.processes[string(kv.Value)] = p
		}
		l.owners.set(c, Owner{Process: p, Lease: kv.Lease, Revision: kv.CreateRevision})
	}
}

// reload reads all keys again, and reports the difference as events. Everything that takes time happens before it takes
// v.mu, so requests are routed meanwhile.
func (v *View) reload(ctx context.Context) error {
	l, err := v.list(ctx)
	if err != nil {
		return err
	}
	if l.revision < v.revision {
		// The response came from the leader, so it isn't stale. Rule 1 keeps such an etcd from being used.
		v.client.log.Error("etcd revision went backward; it was restored from an old copy", "revision", l.revision, "seen", v.revision)
	}
	events := v.difference(l)
	changed := len(events) > 0 || !reflect.DeepEqual(l.directives, v.directives)
	former := v.former.clone()
	former.record(events, time.Now())

	v.mu.Lock()
	v.install(l)
	v.former = former
	if changed {
		v.broadcast()
	}
	v.mu.Unlock()
	v.events.add(events)
	return nil
}

// install makes the listing the view's content. The caller holds v.mu if the view is in use.
func (v *View) install(l *listing) {
	v.owners, v.members, v.directives = *l.owners, l.members, l.directives
	v.revision, v.confirmed, v.listed = l.revision, l.at, time.Now()
}

// difference returns the events that lead from the view to a later listing. A node's key and its ownership keys may
// have been deleted in different revisions meanwhile, so WithMember is set if they shared a lease that is gone.
func (v *View) difference(l *listing) []Event {
	var events []Event
	gone := make(map[int64]string) // names of the deleted members, by lease
	for name, m := range v.members {
		if current, ok := l.members[name]; !ok || current.Lease != m.Lease {
			gone[m.Lease] = name
			events = append(events, Event{Kind: MemberGone, Member: m})
		}
	}
	for name, m := range l.members {
		if !v.members[name].Equal(m) {
			events = append(events, Event{Kind: MemberSet, Member: m})
		}
	}
	for c, o := range v.owners.all() {
		if current, ok := l.owners.get(c); !ok || current.Revision != o.Revision {
			name, with := gone[o.Lease]
			events = append(events, Event{Kind: OwnerGone, Cliente: c, Owner: o, WithMember: with && name == o.Process.Node})
		}
	}
	for c, o := range l.owners.all() {
		if previous, _ := v.owners.get(c); previous != o {
			events = append(events, Event{Kind: OwnerSet, Cliente: c, Owner: o})
		}
	}
	return events
}
