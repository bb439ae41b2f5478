package local

import (
	"bytes"
	"testing"

	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
)

// The names and encodings match those of etcd's own packages.
func TestFormatMatchesEtcd(t *testing.T) {
	for ours, theirs := range map[string][]byte{
		string(keyBucket): schema.Key.Name(), string(leaseBucket): schema.Lease.Name(), string(metaBucket): schema.Meta.Name(),
		string(compactionScheduled): schema.ScheduledCompactKeyName, string(compactionDone): schema.FinishedCompactKeyName,
		string(consistentIndex): schema.MetaConsistentIndexKeyName, string(storageVersion): schema.MetaStorageVersionName,
	} {
		if ours != string(theirs) {
			t.Errorf("got %q, want %q", ours, theirs)
		}
	}
	for _, p := range []position{{}, {1, 0}, {300, 7}, {1<<63 - 1, 1<<63 - 1}} {
		theirs := mvcc.RevToBytes(mvcc.Revision{Main: p.revision, Sub: p.sub}, mvcc.NewRevBytes())
		if !bytes.Equal(p.bytes(), theirs) {
			t.Errorf("%v is %x, want %x", p, p.bytes(), theirs)
		}
		for _, deleted := range []bool{false, true} {
			b := theirs
			if deleted {
				b = append(bytes.Clone(b), 't')
			}
			if got, gone, err := parsePosition(b); got != p || gone != deleted || gone != mvcc.IsTombstone(b) || err != nil {
				t.Errorf("%x is %v, %v, %v", b, got, gone, err)
			}
		}
	}
	for _, b := range []string{"", "short", "12345678-12345678", "12345678_12345678x", "12345678_12345678tt"} {
		if p, _, err := parsePosition([]byte(b)); err == nil {
			t.Errorf("invalid key %q was parsed as %v", b, p)
		}
	}
}
