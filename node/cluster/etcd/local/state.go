package local

import (
	"bytes"
	"slices"

	"go.etcd.io/etcd/api/v3/mvccpb"
)

// row is a key with its value. It is immutable, so readers may keep it.
type row struct {
	*mvccpb.KeyValue       // nil: deleted
	sub              int64 // its index among the changes of its revision
}

// state is all data of the authority.
type state struct {
	revision int64
	rows     map[string]row
	leases   map[int64]int64 // TTL in seconds, by lease ID
	entries  uint64          // how many entries of an etcd's log were applied to the database
}

func newState() *state {
	return &state{revision: 1, rows: make(map[string]row), leases: make(map[int64]int64)}
}

// draft is a state with changes that are not on disk yet.
type draft struct {
	state      *state
	revision   int64
	rows       map[string]row  // changed rows
	leases     map[int64]int64 // changed leases; 0: ended
	changeSets []*changeSet
}

func newDraft(s *state) *draft {
	return &draft{state: s, revision: s.revision, rows: make(map[string]row), leases: make(map[int64]int64)}
}

func (d *draft) isEmpty() bool { return len(d.rows)+len(d.leases) == 0 }

// apply copies the changes to the state.
func (d *draft) apply() {
	d.state.revision = d.revision
	for key, r := range d.rows {
		if r.KeyValue == nil {
			delete(d.state.rows, key)
		} else {
			d.state.rows[key] = r
		}
	}
	for id, ttl := range d.leases {
		if ttl == 0 {
			delete(d.state.leases, id)
		} else {
			d.state.leases[id] = ttl
		}
	}
}

func (d *draft) row(key string) row {
	if r, ok := d.rows[key]; ok {
		return r
	}
	return d.state.rows[key]
}

func (d *draft) hasLease(lease int64) bool {
	if ttl, ok := d.leases[lease]; ok {
		return ttl > 0
	}
	return d.state.leases[lease] > 0
}

// all returns the rows for which want returns true, sorted by key.
func (d *draft) all(want func(*mvccpb.KeyValue) bool) []*mvccpb.KeyValue {
	var found []*mvccpb.KeyValue
	for _, r := range d.rows {
		if r.KeyValue != nil && want(r.KeyValue) {
			found = append(found, r.KeyValue)
		}
	}
	for key, r := range d.state.rows {
		if _, changed := d.rows[key]; !changed && want(r.KeyValue) {
			found = append(found, r.KeyValue)
		}
	}
	slices.SortFunc(found, func(a, b *mvccpb.KeyValue) int { return bytes.Compare(a.Key, b.Key) })
	return found
}

// find returns the rows from key up to end, sorted. As in etcd, an empty end means the key alone, and "\x00" means all that follow.
func (d *draft) find(key, end []byte) []*mvccpb.KeyValue {
	if len(end) > 0 {
		in := within(key, end)
		return d.all(func(kv *mvccpb.KeyValue) bool { return in(kv.Key) })
	}
	if r := d.row(string(key)); r.KeyValue != nil {
		return []*mvccpb.KeyValue{r.KeyValue}
	}
	return nil
}

func within(key, end []byte) func([]byte) bool {
	return func(k []byte) bool {
		if len(end) == 0 {
			return bytes.Equal(k, key)
		}
		return bytes.Compare(k, key) >= 0 && (bytes.Equal(end, []byte{0}) || bytes.Compare(k, end) < 0)
	}
}

// begin starts a revision. close adds it to the draft if anything has changed.
func (d *draft) begin() *changeSet { return newChangeSet(d.revision + 1) }

func (d *draft) close(m *changeSet) {
	if len(m.events) > 0 {
		d.revision = m.revision
		d.changeSets = append(d.changeSets, m)
	}
}

func (d *draft) put(m *changeSet, key, value []byte, lease int64) (previous *mvccpb.KeyValue) {
	previous = d.row(string(key)).KeyValue
	kv := &mvccpb.KeyValue{Key: key, Value: value, Lease: lease, CreateRevision: m.revision, ModRevision: m.revision, Version: 1}
	if previous != nil {
		kv.CreateRevision, kv.Version = previous.CreateRevision, previous.Version+1
	}
	d.rows[string(key)] = row{kv, int64(len(m.events))}
	m.events = append(m.events, &mvccpb.Event{Type: mvccpb.Event_PUT, Kv: kv, PrevKv: previous})
	return previous
}

func (d *draft) delete(m *changeSet, rows []*mvccpb.KeyValue) {
	for _, kv := range rows {
		d.rows[string(kv.Key)] = row{}
		gone := &mvccpb.KeyValue{Key: kv.Key, ModRevision: m.revision}
		m.events = append(m.events, &mvccpb.Event{Type: mvccpb.Event_DELETE, Kv: gone, PrevKv: kv})
	}
}

// revoke ends existing leases and deletes their keys, with one revision per lease.
func (d *draft) revoke(leases ...int64) {
	held := make(map[int64][]*mvccpb.KeyValue)
	for _, id := range leases {
		held[id] = nil
	}
	for _, kv := range d.all(func(kv *mvccpb.KeyValue) bool { _, ends := held[kv.Lease]; return ends }) {
		held[kv.Lease] = append(held[kv.Lease], kv)
	}
	for _, id := range leases {
		m := d.begin()
		d.delete(m, held[id])
		d.close(m)
		d.leases[id] = 0
	}
}
