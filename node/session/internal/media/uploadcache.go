package media

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"session-manager/node/account"
	"session-manager/node/media/inspect"
	"session-manager/node/media/transfer"
	"session-manager/node/ownership"
)

const (
	maxCachedUploads = 1000           // per node
	uploadTTL        = 12 * time.Hour // WhatsApp keeps uploads for weeks
)

// uploadCache remembers recent uploads, so that a file that is sent to many people is uploaded once.
type uploadCache struct {
	mu      sync.Mutex // guards entries
	entries *simplelru.LRU[uploadKey, *upload]
}

func newUploadCache() *uploadCache {
	entries, err := simplelru.NewLRU[uploadKey, *upload](maxCachedUploads, nil)
	if err != nil { // only for a size that isn't positive
		panic(err)
	}
	return &uploadCache{entries: entries}
}

// uploadKey identifies an account's file together with the options that it was inspected with.
type uploadKey struct {
	cliente ownership.Cliente
	sum     [32]byte
	opts    inspect.Options
}

type upload struct {
	info inspect.Info
	file transfer.File

	finished chan struct{} // closed when the upload has succeeded or failed
	ok       bool
	at       time.Time
}

// do returns a cached upload, waits for one in flight, or else calls run.
func (u *uploadCache) do(ctx context.Context, key uploadKey, run func() (upload, error)) (upload, error) {
	for {
		entry, isNew := u.claim(key)
		if isNew {
			return u.runAndFinish(key, entry, run)
		}
		select {
		case <-entry.finished:
		case <-ctx.Done():
			return upload{}, account.ErrMediaBusy
		}
		if entry.ok {
			return *entry, nil
		}
	}
}

func (u *uploadCache) runAndFinish(key uploadKey, entry *upload, run func() (upload, error)) (result upload, err error) {
	err = errPanicked // overwritten unless run panics
	defer func() { u.finish(key, entry, result, err) }()
	result, err = run()
	return result, err
}

var errPanicked = errors.New("panic")

func (u *uploadCache) claim(key uploadKey) (entry *upload, isNew bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if entry, ok := u.entries.Get(key); ok && time.Since(entry.at) < uploadTTL {
		return entry, false
	}
	entry = &upload{finished: make(chan struct{}), at: time.Now()}
	u.entries.Add(key, entry)
	return entry, true
}

func (u *uploadCache) finish(key uploadKey, entry *upload, result upload, err error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	entry.info, entry.file, entry.ok = result.info, result.file, err == nil
	if current, _ := u.entries.Peek(key); err != nil && current == entry {
		u.entries.Remove(key)
	}
	close(entry.finished)
}
