package local

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"syscall"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"google.golang.org/protobuf/proto"
)

// file is an etcd database that is compacted at its last revision and has neither a log nor members. An etcd that starts on it becomes the
// only member, with all keys and leases.
type file struct {
	db   *bolt.DB // nil after a panic
	disk *os.File // opened by db
}

func databaseDir(dir string) string { return filepath.Join(memberDir(dir), "snap") }
func database(dir string) string    { return filepath.Join(databaseDir(dir), "db") }

// create writes a state to a new file, which replaces the existing one atomically.
func create(dir string, s *state) (*file, error) {
	if err := os.MkdirAll(databaseDir(dir), 0o700); err != nil {
		return nil, err
	}
	path := database(dir)
	tmp := path + ".tmp"
	if err := os.Remove(tmp); err != nil && !errors.Is(err, os.ErrNotExist) { // left by an interrupted start
		return nil, err
	}
	f, err := openFile(tmp, false)
	if err == nil {
		err = f.save(&draft{state: newState(), revision: s.revision, rows: s.rows, leases: s.leases})
	}
	if err == nil {
		err = os.Rename(tmp, path)
	}
	for _, parent := range []string{databaseDir(dir), memberDir(dir), dir} {
		if err == nil {
			err = syncDir(parent)
		}
	}
	if err != nil {
		f.close()
		_ = os.Remove(tmp) // the disk may be full
		return nil, err
	}
	return f, nil
}

// openFile opens a database, and creates it if it is absent, except for reading. NoFreelistSync must stay off: with it, bbolt searches for
// free pages after each failure, in a goroutine whose panics can't be recovered.
func openFile(path string, readOnly bool) (*file, error) {
	f := &file{}
	err := f.try(func() (err error) {
		f.db, err = bolt.Open(path, 0o600, &bolt.Options{ReadOnly: readOnly, OpenFile: f.open})
		return err
	})
	if err != nil {
		f.close()
		return nil, err
	}
	return f, nil
}

func (f *file) open(path string, flags int, mode os.FileMode) (disk *os.File, err error) {
	f.disk, err = os.OpenFile(path, flags, mode)
	return f.disk, err
}

// try turns a panic of bbolt into an error. bbolt panics if a page is damaged or unreadable.
func (f *file) try(do func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			f.db = nil // it may still hold its locks, and Close would wait for them forever
			err = fmt.Errorf("database panic: %v", p)
		}
	}()
	return do()
}

func (f *file) close() {
	if f == nil {
		return
	}
	if f.db != nil {
		_ = f.db.Close()
		return
	}
	_ = syscall.Flock(int(f.disk.Fd()), syscall.LOCK_UN) // the file stays mapped, which would keep the lock
	_ = f.disk.Close()
}

// save returns when the draft is on disk. After an error the outcome is unknown.
func (f *file) save(d *draft) error {
	return f.try(func() error { return f.db.Update(d.save) })
}

func (d *draft) save(tx *bolt.Tx) error {
	keys, err := tx.CreateBucketIfNotExists(keyBucket)
	if err != nil {
		return err
	}
	leases, err := tx.CreateBucketIfNotExists(leaseBucket)
	if err != nil {
		return err
	}
	meta, err := tx.CreateBucketIfNotExists(metaBucket)
	if err != nil {
		return err
	}
	return errors.Join(saveRows(keys, d), saveLeases(leases, d), saveRevision(meta, d.revision))
}

func saveRows(keys *bolt.Bucket, d *draft) error {
	for key, r := range d.rows {
		if previous, ok := d.state.rows[key]; ok {
			if err := keys.Delete(previous.position()); err != nil {
				return err
			}
		}
		if r.KeyValue == nil {
			continue
		}
		value, err := proto.Marshal(r.KeyValue)
		if err != nil {
			return err
		}
		if err := keys.Put(r.position(), value); err != nil {
			return err
		}
	}
	return nil
}

// position returns the row's key in the file.
func (r row) position() []byte { return position{r.ModRevision, r.sub}.bytes() }

func saveLeases(leases *bolt.Bucket, d *draft) error {
	for id, ttl := range d.leases {
		key := binary.BigEndian.AppendUint64(nil, uint64(id))
		if ttl == 0 {
			if err := leases.Delete(key); err != nil {
				return err
			}
			continue
		}
		value, err := proto.Marshal(&leasepb.Lease{ID: id, TTL: ttl})
		if err != nil {
			return err
		}
		if err := leases.Put(key, value); err != nil {
			return err
		}
	}
	return nil
}

// saveRevision marks everything before the revision as compacted, so that an etcd knows the revision even if all of its
// keys were deleted.
func saveRevision(meta *bolt.Bucket, revision int64) error {
	compacted := position{revision: revision}.bytes()
	return errors.Join(meta.Put(compactionScheduled, compacted), meta.Put(compactionDone, compacted),
		meta.Put(storageVersion, []byte("3.7.0")))
}

// load reads the file of an authority or of an etcd, which may contain all revisions since the last compaction.
func load(path string) (*state, error) {
	s := newState()
	f, err := openFile(path, true)
	if err == nil {
		defer f.close()
		err = f.try(func() error { return f.db.View(s.load) })
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read its database; if it is damaged, move this directory away and the node creates a new one (%w)", err)
	}
	return s, nil
}

func (s *state) load(tx *bolt.Tx) error {
	if keys := tx.Bucket(keyBucket); keys != nil {
		if err := keys.ForEach(s.loadRow); err != nil {
			return err
		}
	}
	if leases := tx.Bucket(leaseBucket); leases != nil {
		if err := leases.ForEach(s.loadLease); err != nil {
			return err
		}
	}
	if meta := tx.Bucket(metaBucket); meta != nil {
		for _, name := range [][]byte{compactionScheduled, compactionDone} {
			compacted := meta.Get(name)
			if compacted == nil {
				continue
			}
			p, _, err := parsePosition(compacted)
			if err != nil {
				return err
			}
			s.revision = max(s.revision, p.revision)
		}
		if index := meta.Get(consistentIndex); len(index) == 8 {
			s.entries = binary.BigEndian.Uint64(index)
		}
	}
	return nil
}

// loadRow must be called in the order of revisions.
func (s *state) loadRow(key, value []byte) error {
	kv := &mvccpb.KeyValue{}
	if err := proto.Unmarshal(value, kv); err != nil {
		return fmt.Errorf("database row %x: %w", key, err)
	}
	p, deleted, err := parsePosition(key)
	if err != nil {
		return err
	}
	s.revision = max(s.revision, p.revision)
	if deleted {
		delete(s.rows, string(kv.Key))
	} else {
		s.rows[string(kv.Key)] = row{kv, p.sub}
	}
	return nil
}

func (s *state) loadLease(_, value []byte) error {
	l := &leasepb.Lease{}
	if err := proto.Unmarshal(value, l); err != nil {
		return fmt.Errorf("lease in the database: %w", err)
	}
	s.leases[l.ID] = max(l.TTL, minTTL)
	return nil
}
