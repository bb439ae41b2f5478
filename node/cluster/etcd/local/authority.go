// Package local replaces the etcd server for a node that runs without --etcd. Revisions, leases and watches behave as
// in etcd, but there is no log, no election and no server, so an idle authority uses almost no CPU. It implements only
// the requests that node/cluster/etcd makes, and only the current revision can be read. Start reading at
// Authority.write.
//
// One goroutine writes. It commits all pending changes together (10,000 concurrent changes take about 20 commits) and
// responds when they are on disk. Until then they are invisible, so no visible revision is ever used twice, even after
// a power loss.
//
// If the disk fails or a page is damaged, the write returns an error and its outcome is unknown. The next change starts
// a new file with exactly the state that was visible. Reads and renewals don't need the disk. A file that is damaged at
// startup is an error that describes the remedy. Leases end as soon as they are due, and get a full TTL after a
// restart.
//
// The data is in member/snap/db, as the database of an etcd without a log that is compacted at its last revision, so a
// real etcd can open it. Each start rewrites the file, which keeps it small. Open also converts the directory of an
// embedded etcd, including the entries that are only in its log (upgrade.go).
package local

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// Config holds the settings of an Authority.
type Config struct {
	Dir string // created if absent; used by one process at a time
	Log *slog.Logger
}

// Authority is an in-process replacement for etcd. Its KV, Grant, KeepAliveOnce, Revoke and NewWatcher behave like
// those of an etcd client. It is safe for concurrent use.
type Authority struct {
	clientv3.KV
	dir        string
	log        *slog.Logger
	lock       *os.File
	file       *file // used by the writer only; nil after a failure
	requests   chan *request
	clock      clock
	ctx        context.Context // canceled by Close
	cancel     context.CancelFunc
	writerDone chan struct{} // closed when the writer has ended

	mu      sync.RWMutex // guards the fields below
	state   *state       // as committed to disk
	history history
}

// Open loads the data in Dir, which may have been left by a crash or by an embedded etcd. It returns ErrDirInUse while
// another process uses Dir. If ctx has ended, an embedded etcd's data isn't converted.
func Open(ctx context.Context, cfg Config) (*Authority, error) {
	a, err := open(ctx, cfg)
	if err != nil {
		return nil, fmt.Errorf("embedded etcd in %s: %w", cfg.Dir, err)
	}
	return a, nil
}

func open(ctx context.Context, cfg Config) (*Authority, error) {
	lock, err := lockDir(cfg.Dir)
	if err != nil {
		return nil, err
	}
	state, err := loadDir(ctx, cfg)
	if err != nil {
		_ = lock.Close()
		return nil, err
	}
	file, err := create(cfg.Dir, state)
	if err != nil {
		_ = lock.Close()
		return nil, err
	}
	a := &Authority{
		dir: cfg.Dir, log: cfg.Log, lock: lock, file: file, state: state, history: newHistory(state),
		requests: make(chan *request), writerDone: make(chan struct{}),
	}
	a.KV = clientv3.NewKVFromKVClient(kv{a}, nil)
	a.ctx, a.cancel = context.WithCancel(context.Background())
	a.clock.start(state.leases)
	go a.write()
	return a, nil
}

// Close ends the watches and makes all later calls fail. A second Close does nothing.
func (a *Authority) Close() {
	a.cancel()
	<-a.writerDone
	a.file.close()
	a.file = nil
	_ = a.lock.Close()
}

// request is a change that waits for the writer.
type request struct {
	ctx   context.Context
	apply func(*draft) error // changes nothing if it fails
	err   error              // returned by apply
	done  chan error         // capacity 1
}

// change submits a change and returns when it is on disk. After an error of ctx or of the disk, the outcome is unknown.
func (a *Authority) change(ctx context.Context, do func(*draft) error) error {
	r := &request{ctx: ctx, apply: do, done: make(chan error, 1)}
	select {
	case a.requests <- r:
	case <-ctx.Done():
		return ctx.Err()
	case <-a.ctx.Done():
		return rpctypes.ErrGRPCStopped
	}
	select {
	case err := <-r.done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// retryExpiry is the pause before the next attempt to store the end of a lease.
const retryExpiry = time.Second

// write is the writer. It wakes for changes, and when a lease may have ended.
func (a *Authority) write() {
	defer close(a.writerDone)
	expiry := time.NewTimer(a.clock.next())
	defer expiry.Stop()
	for {
		var batch []*request
		select {
		case r := <-a.requests:
			batch = a.collectBatch(r)
		case <-expiry.C:
		case <-a.ctx.Done():
			return
		}
		next := a.commit(batch)
		expiry.Reset(next)
	}
}

// collectBatch returns r and all other pending requests.
func (a *Authority) collectBatch(r *request) []*request {
	batch := []*request{r}
	for {
		select {
		case r := <-a.requests:
			batch = append(batch, r)
		default:
			return batch
		}
	}
}

// commit applies a batch and ends the leases that are due. It returns the time until the next lease may expire.
func (a *Authority) commit(batch []*request) (next time.Duration) {
	d := newDraft(a.state) // only this goroutine changes a.state
	if ended := a.clock.ended(); len(ended) > 0 {
		d.revoke(ended...)
	}
	for _, r := range batch {
		if r.err = r.ctx.Err(); r.err == nil { // otherwise its caller has given up
			r.err = r.apply(d)
		}
	}
	err := a.save(d)
	if err == nil {
		a.publish(d)
	}
	for _, r := range batch {
		if r.err == nil {
			r.err = err
		}
		r.done <- r.err
	}
	if err != nil {
		return retryExpiry
	}
	return a.clock.next()
}

// save writes a draft to disk. After a failure the content of the file is unknown, so the next change starts a new
// file.
func (a *Authority) save(d *draft) (err error) {
	if d.isEmpty() {
		return nil
	}
	if a.file == nil {
		a.file, err = create(a.dir, a.state)
	}
	if err == nil {
		err = a.file.save(d)
	}
	if err == nil {
		return nil
	}
	err = fmt.Errorf("cannot write to %s; check the free disk space: %w", a.dir, err)
	if a.file != nil { // otherwise this was logged before
		a.log.Error("writing ownership data failed", "err", err)
	}
	a.file.close()
	a.file = nil
	return err
}

// publish makes a committed draft visible.
func (a *Authority) publish(d *draft) {
	a.mu.Lock()
	defer a.mu.Unlock()
	d.apply()
	a.clock.update(d.leases)
	a.history.add(d.changeSets)
}
