// Package local replaces the etcd server for a node that runs without --etcd. Revisions, leases and watches behave as in etcd, and the data
// is stored in etcd's own database format, so an etcd can open it. There is no log, no election and no server, and an idle authority uses
// almost no CPU.
//
// It implements the requests that node/cluster/etcd makes. Only the current revision can be read: earlier ones are compacted at once.
//
// One goroutine writes. It commits all waiting changes together and answers them when they are on disk. Until then they are invisible, so
// no visible revision is ever used twice, even after a power loss.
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

// Config says where the authority keeps its data.
type Config struct {
	Dir string // made if absent; one process at a time
	Log *slog.Logger
}

// Authority is safe for concurrent use. KV, Grant, KeepAliveOnce, Revoke and NewWatcher behave like those of an etcd client.
type Authority struct {
	clientv3.KV
	dir      string
	log      *slog.Logger
	lock     *os.File
	file     *file // used by the writer only; nil after a failure
	requests chan *request
	clock    clock
	life     context.Context // ends with Close
	end      context.CancelFunc
	written  chan struct{} // closed when the writer has ended

	mu      sync.RWMutex // guards what follows
	state   *state       // as committed to disk
	history history
}

// Open loads the data in Dir, also after a crash, and also that of the etcd which releases up to 700ff08 ran there. It returns ErrDirInUse
// while another process uses Dir. If ctx has ended, the data of such an etcd isn't converted.
func Open(ctx context.Context, cfg Config) (*Authority, error) {
	a, err := open(ctx, cfg)
	if err != nil {
		return nil, fmt.Errorf("the node's etcd in %s: %w", cfg.Dir, err)
	}
	return a, nil
}

func open(ctx context.Context, cfg Config) (*Authority, error) {
	lock, err := lockDir(cfg.Dir)
	if err != nil {
		return nil, err
	}
	state, err := takeUp(ctx, cfg)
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
		dir: cfg.Dir, log: cfg.Log, lock: lock, file: file, state: state, history: begin(state),
		requests: make(chan *request), written: make(chan struct{}),
	}
	a.KV = clientv3.NewKVFromKVClient(kv{a}, nil)
	a.life, a.end = context.WithCancel(context.Background())
	a.clock.begin(state.leases)
	go a.write()
	return a, nil
}

// Close ends the watches and makes all later calls fail. A second Close does nothing.
func (a *Authority) Close() {
	a.end()
	<-a.written
	a.file.close()
	a.file = nil
	_ = a.lock.Close()
}

// request is a change that waits for the writer.
type request struct {
	ctx  context.Context
	make func(*draft) error // if it fails, it has changed nothing
	err  error              // returned by make
	done chan error         // capacity 1
}

// change makes a change, and returns when it is on disk. After an error of ctx or of the disk, the outcome is unknown.
func (a *Authority) change(ctx context.Context, do func(*draft) error) error {
	r := &request{ctx: ctx, make: do, done: make(chan error, 1)}
	select {
	case a.requests <- r:
	case <-ctx.Done():
		return ctx.Err()
	case <-a.life.Done():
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
	defer close(a.written)
	expiry := time.NewTimer(a.clock.next())
	defer expiry.Stop()
	for {
		var batch []*request
		select {
		case r := <-a.requests:
			batch = a.waiting(r)
		case <-expiry.C:
		case <-a.life.Done():
			return
		}
		next := a.commit(batch)
		expiry.Reset(next)
	}
}

// waiting returns r and all other waiting requests.
func (a *Authority) waiting(r *request) []*request {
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

// commit makes the changes of a batch and ends the leases that are due. It returns how long to wait for the next one.
func (a *Authority) commit(batch []*request) (next time.Duration) {
	d := newDraft(a.state) // only this goroutine changes a.state
	if ended := a.clock.ended(); len(ended) > 0 {
		d.revoke(ended...)
	}
	for _, r := range batch {
		if r.err = r.ctx.Err(); r.err == nil { // otherwise its caller has given up
			r.err = r.make(d)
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

// save writes a draft to disk. After a failure the content of the file is unknown, so the next change begins with a new file.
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
	err = fmt.Errorf("%s can't be written, see that its disk has room: %w", a.dir, err)
	if a.file != nil { // otherwise this was logged before
		a.log.Error("ownership can't be changed", "err", err)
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
	a.history.add(d.moments)
}
