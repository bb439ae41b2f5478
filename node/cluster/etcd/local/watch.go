package local

import (
	"context"
	"sync"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/node/lib/notify"
)

// changeSet holds the changes of one revision, and links to the next. A slow watcher follows the links, so it needs no
// queue, and change sets that all watchers have passed are garbage collected.
type changeSet struct {
	revision int64
	events   []*mvccpb.Event
	next     *changeSet
	hasNext  chan struct{} // closed when next is set
}

func newChangeSet(revision int64) *changeSet {
	return &changeSet{revision: revision, hasNext: make(chan struct{})}
}

// history holds the latest revisions, for new watches.
type history struct {
	first, last *changeSet
	events      int // total over all change sets
}

// minHistoryEvents is the minimum number of events in the history, once there were that many. Far fewer happen between
// reading all keys and starting the watch.
const minHistoryEvents = 10_000

// newHistory returns a history with the last revision, without its deletions. etcd keeps the same after a compaction.
func newHistory(s *state) history {
	m := newChangeSet(s.revision)
	for _, r := range s.rows {
		if r.ModRevision == s.revision {
			m.events = append(m.events, &mvccpb.Event{Type: mvccpb.Event_PUT, Kv: r.KeyValue})
		}
	}
	return history{first: m, last: m, events: len(m.events)}
}

func (h *history) add(sets []*changeSet) {
	for _, m := range sets {
		h.events += len(m.events)
		h.last.next = m
		close(h.last.hasNext)
		h.last = m
	}
	for h.first != h.last && h.events-len(h.first.events) >= minHistoryEvents {
		h.events -= len(h.first.events)
		h.first = h.first.next
	}
}

// before returns the change set that links to the given revision; 0 means the next one. It returns nil if the history
// doesn't go back that far.
func (h *history) before(revision int64) *changeSet {
	if revision == 0 || revision > h.last.revision {
		return h.last
	}
	if revision < h.first.revision {
		return nil
	}
	m := h.first
	for m.revision < revision {
		m = m.next
	}
	return &changeSet{revision: revision - 1, next: m, hasNext: closed}
}

// NewWatcher returns a watcher. The caller closes it.
func (a *Authority) NewWatcher() clientv3.Watcher {
	w := &watcher{a: a, progress: &notify.Change{}}
	w.ctx, w.cancel = context.WithCancel(a.ctx)
	return w
}

type watcher struct {
	a        *Authority
	progress *notify.Change // signaled by RequestProgress
	ctx      context.Context
	cancel   context.CancelFunc
	work     sync.WaitGroup
}

// Watch sends each revision as one response, with the previous values. It supports the options WithRev, WithPrefix and WithRange.
func (w *watcher) Watch(ctx context.Context, key string, options ...clientv3.OpOption) clientv3.WatchChan {
	op := clientv3.OpGet(key, options...)
	out := make(chan clientv3.WatchResponse, 1)
	w.a.mu.RLock()
	m, oldest := w.a.history.before(op.Rev()), w.a.history.first.revision
	w.a.mu.RUnlock()
	if m == nil {
		out <- clientv3.WatchResponse{Header: header(oldest), CompactRevision: oldest, Canceled: true}
		close(out)
		return out
	}
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(w.ctx, cancel)
	progress := w.progress.Wait()
	w.work.Go(func() {
		defer close(out)
		defer cancel()
		defer stop()
		w.follow(ctx, m, within(op.KeyBytes(), op.RangeBytes()), progress, out)
	})
	return out
}

func (w *watcher) follow(ctx context.Context, m *changeSet, wanted func(key []byte) bool, progress <-chan struct{},
	out chan<- clientv3.WatchResponse) {
	for {
		response := clientv3.WatchResponse{}
		select {
		case <-m.hasNext:
			m = m.next
			for _, e := range m.events {
				if wanted(e.Kv.Key) {
					response.Events = append(response.Events, e)
				}
			}
			if response.Events == nil {
				continue
			}
		case <-progress:
			progress = w.progress.Wait()
		case <-ctx.Done():
			return
		}
		response.Header = header(m.revision)
		select {
		case out <- response:
		case <-ctx.Done():
			return
		}
	}
}

// RequestProgress makes each watch report the revision up to which it has sent everything.
func (w *watcher) RequestProgress(context.Context) error {
	w.progress.Broadcast()
	return nil
}

// Close ends the watches.
func (w *watcher) Close() error {
	w.cancel()
	w.work.Wait()
	return nil
}
