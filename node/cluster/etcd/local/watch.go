package local

import (
	"context"
	"sync"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/node/lib/notify"
)

// moment holds the changes of one revision, and links to the next. A slow watcher follows the links, so it needs no queue, and moments that
// all have seen are garbage.
type moment struct {
	revision int64
	events   []*mvccpb.Event
	next     *moment
	passed   chan struct{} // closed when next is set
}

func newMoment(revision int64) *moment {
	return &moment{revision: revision, passed: make(chan struct{})}
}

// history holds the latest revisions, for new watches.
type history struct {
	first, last *moment
	events      int // in all moments
}

// kept is the minimum number of events in the history, once there were that many. Far fewer happen between reading all keys and starting
// the watch.
const kept = 10_000

// begin returns a history with the last revision, without its deletions. etcd keeps the same after a compaction.
func begin(s *state) history {
	m := newMoment(s.revision)
	for _, r := range s.rows {
		if r.ModRevision == s.revision {
			m.events = append(m.events, &mvccpb.Event{Type: mvccpb.Event_PUT, Kv: r.KeyValue})
		}
	}
	return history{first: m, last: m, events: len(m.events)}
}

func (h *history) add(moments []*moment) {
	for _, m := range moments {
		h.events += len(m.events)
		h.last.next = m
		close(h.last.passed)
		h.last = m
	}
	for h.first != h.last && h.events-len(h.first.events) >= kept {
		h.events -= len(h.first.events)
		h.first = h.first.next
	}
}

// before returns the moment that links to the given revision; 0 means the next one. It returns nil if the history doesn't go back that far.
func (h *history) before(revision int64) *moment {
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
	return &moment{revision: revision - 1, next: m, passed: closed}
}

// NewWatcher returns a watcher. The caller closes it.
func (a *Authority) NewWatcher() clientv3.Watcher {
	w := &watcher{a: a, asked: &notify.Change{}}
	w.life, w.end = context.WithCancel(a.life)
	return w
}

type watcher struct {
	a     *Authority
	asked *notify.Change // raised by RequestProgress
	life  context.Context
	end   context.CancelFunc
	work  sync.WaitGroup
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
	stop := context.AfterFunc(w.life, cancel)
	asked := w.asked.Wait()
	w.work.Go(func() {
		defer close(out)
		defer cancel()
		defer stop()
		w.follow(ctx, m, within(op.KeyBytes(), op.RangeBytes()), asked, out)
	})
	return out
}

func (w *watcher) follow(ctx context.Context, m *moment, wanted func(key []byte) bool, asked <-chan struct{},
	out chan<- clientv3.WatchResponse) {
	for {
		response := clientv3.WatchResponse{}
		select {
		case <-m.passed:
			m = m.next
			for _, e := range m.events {
				if wanted(e.Kv.Key) {
					response.Events = append(response.Events, e)
				}
			}
			if response.Events == nil {
				continue
			}
		case <-asked:
			asked = w.asked.Wait()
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
	w.asked.Raise()
	return nil
}

// Close ends the watches.
func (w *watcher) Close() error {
	w.end()
	w.work.Wait()
	return nil
}
