package etcd

import (
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/node/ownership"
)

// apply applies a watch response: the changes of one or more revisions, or none if the response only confirms that the
// view is complete up to revision. etcd never splits a revision across responses.
func (v *View) apply(revision int64, changes []*clientv3.Event) {
	deletions := v.memberDeletions(changes)
	v.mu.Lock()
	var events []Event
	directiveChanged := false
	for _, e := range changes {
		if e.Kv.ModRevision <= v.revision {
			continue // already applied
		}
		if v.directives.apply(strings.TrimPrefix(string(e.Kv.Key), v.client.prefix), string(e.Kv.Value)) {
			directiveChanged = true // a deletion has no value
			continue
		}
		c, name, ok := v.parseKey(e.Kv.Key)
		switch deleted := e.Type == mvccpb.Event_DELETE; {
		case !ok:
		case name != "" && deleted:
			if m, existed := v.members[name]; existed {
				delete(v.members, name)
				events = append(events, Event{Kind: MemberGone, Member: m})
			}
		case name != "":
			if m, ok := v.readMember(name, e.Kv); ok {
				v.members[name] = m
				events = append(events, Event{Kind: MemberSet, Member: m})
			}
		case deleted:
			if o, existed := v.owners.remove(c); existed {
				name, with := deletions[memberDeletion{e.Kv.ModRevision, o.Lease}]
				events = append(events, Event{Kind: OwnerGone, Cliente: c, Owner: o, WithMember: with && name == o.Process.Node})
			}
		default:
			if o, ok := v.readOwner(e.Kv); ok {
				v.owners.set(c, o)
				events = append(events, Event{Kind: OwnerSet, Cliente: c, Owner: o})
			}
		}
	}
	v.former.record(events, time.Now())
	v.revision, v.confirmed = max(v.revision, revision), time.Now()
	if len(events) > 0 || directiveChanged {
		v.broadcast()
	}
	v.mu.Unlock()
	v.events.add(events)
}

// memberDeletion identifies the deletion of a node's key by its revision and the key's lease.
type memberDeletion struct{ revision, lease int64 }

// memberDeletions returns the names of the nodes whose keys the changes delete.
func (v *View) memberDeletions(changes []*clientv3.Event) map[memberDeletion]string {
	deletions := make(map[memberDeletion]string)
	for _, e := range changes {
		if e.Type != mvccpb.Event_DELETE {
			continue
		}
		_, name, ok := v.parseKey(e.Kv.Key)
		if !ok || name == "" {
			continue
		}
		switch {
		case e.PrevKv != nil:
			deletions[memberDeletion{e.Kv.ModRevision, e.PrevKv.Lease}] = name
		default: // the previous value was compacted
			deletions[memberDeletion{e.Kv.ModRevision, v.members[name].Lease}] = name
		}
	}
	return deletions
}

// parseKey returns the account of an ownership key or the name of a node's key. ok is false for any other key.
func (v *View) parseKey(key []byte) (c ownership.Cliente, name string, ok bool) {
	rest := strings.TrimPrefix(string(key), v.client.prefix)
	if name, ok := strings.CutPrefix(rest, "nodes/"); ok {
		return 0, name, name != ""
	}
	if number, ok := strings.CutPrefix(rest, "owners/"); ok {
		c, err := ownership.ParseCliente(number)
		return c, "", err == nil
	}
	return 0, "", false
}

// readMember parses a node's key. An invalid value is logged and treated as absent.
func (v *View) readMember(name string, kv *mvccpb.KeyValue) (Member, bool) {
	m, err := parseMember(name, kv)
	if err != nil {
		v.client.log.Error("unreadable node key in etcd", "key", string(kv.Key), "err", err)
	}
	return m, err == nil
}

// readOwner parses an ownership key. An invalid value is logged and treated as absent.
func (v *View) readOwner(kv *mvccpb.KeyValue) (Owner, bool) {
	o, err := parseOwner(kv)
	if err != nil {
		v.client.log.Error("unreadable ownership key in etcd", "key", string(kv.Key), "err", err)
	}
	return o, err == nil
}
