package local

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"
)

// replay applies the changes that an embedded etcd has in its log, but not yet in its database. As the only member of
// its cluster, that etcd would apply all of them at its next start, acknowledged or not.
func (s *state) replay(log string) error {
	entries, err := readLog(log, s.entries)
	d := newDraft(s)
	for i := 0; err == nil && i < len(entries); i++ {
		err = d.applyEntry(entries[i])
	}
	if err != nil {
		return fmt.Errorf("cannot read its log; if it is damaged, move this directory away and the node creates a new one (%w)", err)
	}
	d.apply()
	return nil
}

// readLog returns the entries after the given index. It drops a torn last entry, as after a power loss: that was never applied.
func readLog(dir string, after uint64) (entries []*raftpb.Entry, err error) {
	defer func() {
		if p := recover(); p != nil { // etcd's package panics on some damaged logs
			entries, err = nil, fmt.Errorf("%v", p)
		}
	}()
	files, err := fs.Glob(os.DirFS(dir), "*.wal")
	if err != nil || len(files) == 0 { // etcd died before it created one
		return nil, err
	}
	snapshots, err := wal.ValidSnapshotEntries(zap.NewNop(), dir)
	if err != nil {
		return nil, err
	}
	var start *walpb.Snapshot // a log can be read from any snapshot on
	for _, s := range snapshots {
		if s.GetIndex() <= after {
			start = s
		}
	}
	if start == nil {
		return nil, fmt.Errorf("no snapshot at or before entry %d, where the database ends", after)
	}
	w, err := wal.OpenForRead(zap.NewNop(), dir, start)
	if err != nil {
		return nil, err
	}
	defer w.Close()
	if _, _, entries, err = w.ReadAll(); err != nil {
		return nil, err
	}
	// ReadAll takes a truncated file for a torn last entry, even if other files follow it.
	var number, first uint64
	last := files[len(files)-1]
	if _, err := fmt.Sscanf(last, "%16x-%16x.wal", &number, &first); err != nil {
		return nil, fmt.Errorf("%s: %w", last, err)
	}
	if end := start.GetIndex() + uint64(len(entries)); end+1 < first {
		return nil, fmt.Errorf("entries %d to %d are missing", end+1, first-1)
	}
	return entries[min(after-start.GetIndex(), uint64(len(entries))):], nil
}

// applyEntry applies a log entry, unless etcd would reject it.
func (d *draft) applyEntry(e *raftpb.Entry) error {
	if e.GetType() != raftpb.EntryNormal {
		return nil // a membership change
	}
	r := &pb.InternalRaftRequest{}
	if err := proto.Unmarshal(e.Data, r); err != nil {
		return fmt.Errorf("entry %d: %w", e.GetIndex(), err)
	}
	switch {
	case r.Put != nil:
		r.Txn = singleOp(&pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: r.Put}})
	case r.DeleteRange != nil:
		r.Txn = singleOp(&pb.RequestOp{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: r.DeleteRange}})
	case r.LeaseGrant != nil && !d.hasLease(r.LeaseGrant.ID):
		d.leases[r.LeaseGrant.ID] = max(r.LeaseGrant.TTL, minTTL)
	case r.LeaseRevoke != nil && d.hasLease(r.LeaseRevoke.ID):
		d.revoke(r.LeaseRevoke.ID)
	}
	if r.Txn == nil {
		return nil
	}
	if _, err := d.txn(r.Txn); errors.Is(err, errUnsupported) {
		return fmt.Errorf("entry %d: %w", e.GetIndex(), err)
	}
	return nil
}
