package local

import (
	"bytes"
	"testing"

	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
)

// Our format is that of etcd's own packages, for writing and for reading.
func TestFormatIsEtcds(t *testing.T) {
	for ours, theirs := range map[string][]byte{
		string(keyBucket): schema.Key.Name(), string(leaseBucket): schema.Lease.Name(), string(metaBucket): schema.Meta.Name(),
		string(compactionBegun): schema.ScheduledCompactKeyName, string(compactionDone): schema.FinishedCompactKeyName,
		string(consistentIndex): schema.MetaConsistentIndexKeyName, string(storageVersion): schema.MetaStorageVersionName,
	} {
		if ours != string(theirs) {
			t.Errorf("%q is %q", ours, theirs)
		}
	}
	for _, p := range []place{{}, {1, 0}, {300, 7}, {1<<63 - 1, 1<<63 - 1}} {
		theirs := mvcc.RevToBytes(mvcc.Revision{Main: p.revision, Sub: p.sub}, mvcc.NewRevBytes())
		if !bytes.Equal(p.bytes(), theirs) {
			t.Errorf("%v is %x, want %x", p, p.bytes(), theirs)
		}
		for _, deleted := range []bool{false, true} {
			b := theirs
			if deleted {
				b = append(bytes.Clone(b), 't')
			}
			if got, gone, err := parsePlace(b); got != p || gone != deleted || gone != mvcc.IsTombstone(b) || err != nil {
				t.Errorf("%x is %v, %v, %v", b, got, gone, err)
			}
		}
	}
	for _, b := range []string{"", "short", "12345678-12345678", "12345678_12345678x", "12345678_12345678tt"} {
		if p, _, err := parsePlace([]byte(b)); err == nil {
			t.Errorf("%q is %v", b, p)
		}
	}
}
