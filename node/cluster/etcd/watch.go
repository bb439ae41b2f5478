package etcd

import (
	"context"
	"errors"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/node/lib/tick"
)

// follow keeps the view current until ctx ends. When a watch breaks, it reads all keys again.
func (v *View) follow(ctx context.Context) {
	defer v.events.close()
	for {
		start := time.Now()
		err := v.watch(ctx)
		if ctx.Err() != nil {
			return
		}
		if errors.Is(err, errWatchSilent) {
			continue
		}
		v.client.log.Warn("etcd watch ended; reloading all keys", "err", err)
		for isRead := false; !isRead; start = time.Now() {
			select {
			case <-ctx.Done():
				return
			case <-time.After(time.Until(start.Add(v.client.timing.Renew))): // limits the rate if etcd rejects each watch immediately
			}
			isRead = v.reload(ctx) == nil
		}
		v.client.log.Info("etcd view is in sync again", "revision", v.Revision())
	}
}

// watch applies changes from the view's revision on, until the watch breaks: etcd lost its leader, compacted the
// revision, closed the stream, or ignored progress requests for a TTL (a server that hangs keeps its connections).
//
// The watch includes the view's revision, which apply skips, because etcd reports no progress for a watch that starts
// in the future.
//
// A broken connection doesn't end the watch. The client reconnects and resumes after the last revision it has seen,
// which may be in the future. A silent watch therefore returns errWatchSilent, and is replaced by one from the view's
// revision.
func (v *View) watch(ctx context.Context) error {
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(ctx))
	defer cancel()
	// A new watcher has its own stream, so progress reported for an earlier watch can't be attributed to this one.
	w := v.client.watcher()
	defer w.Close()
	opening := time.AfterFunc(max(v.client.timing.Renew, v.client.timing.TTL-v.silence()), cancel)
	stream := w.Watch(ctx, v.client.prefix, clientv3.WithPrefix(), clientv3.WithPrevKV(),
		clientv3.WithRev(v.Revision()), clientv3.WithProgressNotify())
	if !opening.Stop() {
		return errors.New("timed out creating the watch")
	}
	requesterDone := make(chan struct{})
	go func() {
		defer close(requesterDone)
		v.requestProgress(ctx, w)
	}()
	defer func() {
		cancel()
		<-requesterDone
	}()
	maxSilence := 2 * v.client.timing.Renew
	quiet := time.NewTimer(maxSilence)
	defer quiet.Stop()
	for {
		select {
		case r, ok := <-stream:
			if !ok {
				return errors.New("stream closed")
			}
			if err := r.Err(); err != nil {
				return err
			}
			quiet.Reset(maxSilence)
			v.apply(completeUpTo(r), r.Events)
		case <-quiet.C:
			switch age := v.silence(); {
			case age < maxSilence: // nothing has changed
				quiet.Reset(tick.Second().Within(maxSilence))
				continue
			case age < v.client.timing.TTL:
				return errWatchSilent
			}
			return fmt.Errorf("no response from etcd for %v", v.client.timing.TTL)
		}
	}
}

// silence returns the time since etcd last confirmed the view or sent a page of keys. Unlike Age, it leaves a new watch
// its full time after a long read.
func (v *View) silence() time.Duration { return min(v.Age(), time.Since(v.listed)) }

var errWatchSilent = errors.New("watch is silent")

// completeUpTo returns the revision up to which the watch has delivered everything. That isn't always the header's: a
// watch that is catching up gets its events in batches, each with etcd's current revision in the header.
func completeUpTo(r clientv3.WatchResponse) int64 {
	if n := len(r.Events); n > 0 {
		return r.Events[n-1].Kv.ModRevision
	}
	return r.Header.Revision // a progress notification
}

// requestProgress requests progress notifications until ctx ends: when a renewal reports a different revision, and
// every Renew if there are no renewals. They arrive as watch responses without events.
func (v *View) requestProgress(ctx context.Context, w clientv3.Watcher) {
	timer := time.NewTimer(tick.Second().Within(v.client.timing.Renew))
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-v.needProgress:
		case <-timer.C:
			timer.Reset(tick.Second().Within(v.client.timing.Renew))
			if v.Age() < v.client.timing.Renew+v.client.timing.Renew/4 { // renewals come at the same interval, plus their latency
				continue
			}
		}
		requestCtx, cancel := context.WithTimeout(ctx, v.client.timing.RenewTimeout)
		_ = w.RequestProgress(requestCtx) // Age and watch notice a missing response
		cancel()
	}
}
