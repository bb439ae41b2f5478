package media

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"session-manager/node/account"
	"session-manager/node/media/convert"
	"session-manager/node/media/inspect"
	"session-manager/node/media/transfer"
	"session-manager/node/ownership"
)

const (
	maxCachedUploads = 1000           // per node
	uploadTTL        = 12 * time.Hour // WhatsApp keeps uploads for weeks
)

// uploadCache remembers recent uploads, so that a file that is sent to many people is converted and uploaded once.
type uploadCache struct {
	mu      sync.Mutex // guards entries
	entries *simplelru.LRU[uploadKey, *cachedUpload]
}

func newUploadCache() *uploadCache {
	entries, err := simplelru.NewLRU[uploadKey, *cachedUpload](maxCachedUploads, nil)
	if err != nil { // only for a size that isn't positive
		panic(err)
	}
	return &uploadCache{entries: entries}
}

// uploadKey identifies an account's file together with the options that it was prepared with.
type uploadKey struct {
	cliente ownership.Cliente
	sum     [32]byte
	opts    inspect.Options
	mode    convert.Mode
}

type upload struct {
	info        inspect.Info
	file        transfer.File
	isMakeshift bool // the node was too busy to convert the file, so the next send should try again

	pending *cachedUpload // if set, another request has started the upload, and the other fields are empty
}

// cachedUpload is an upload that is in flight or has succeeded.
type cachedUpload struct {
	at       time.Time
	finished chan struct{} // closed when result and err are set
	result   upload
	err      error
}

// errOtherUploadFailed means that the upload that a request has waited for failed, and that the request should try for itself.
var errOtherUploadFailed = errors.New("another upload of the file failed")

// wait returns the result of the upload. It shares only errors that every request for the file would get.
func (c *cachedUpload) wait(ctx context.Context) (upload, error) {
	select {
	case <-c.finished:
	case <-ctx.Done():
		return upload{}, account.ErrMediaBusy
	}
	if c.err == nil || errors.Is(c.err, account.ErrFileUnsupported) || errors.Is(c.err, account.ErrFileTooLarge) {
		return c.result, c.err
	}
	return upload{}, errOtherUploadFailed
}

// do calls run, unless the cache has the upload. It then returns that as pending, for withSlots to wait for, so that a waiting
// request holds neither a slot nor its own copy of the file.
func (u *uploadCache) do(ctx context.Context, key uploadKey, run func() (upload, error)) (upload, error) {
	if ctx.Err() != nil {
		return upload{}, account.ErrMediaBusy
	}
	entry, isNew := u.claim(key)
	if !isNew {
		return upload{pending: entry}, nil
	}
	entry.err = errPanicked // overwritten unless run panics
	defer u.finish(key, entry)
	entry.result, entry.err = run()
	return entry.result, entry.err
}

var errPanicked = errors.New("panic")

func (u *uploadCache) claim(key uploadKey) (entry *cachedUpload, isNew bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if entry, ok := u.entries.Get(key); ok && time.Since(entry.at) < uploadTTL {
		return entry, false
	}
	entry = &cachedUpload{finished: make(chan struct{}), at: time.Now()}
	u.entries.Add(key, entry)
	return entry, true
}

func (u *uploadCache) finish(key uploadKey, entry *cachedUpload) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if current, _ := u.entries.Peek(key); current == entry && (entry.err != nil || entry.result.isMakeshift) {
		u.entries.Remove(key)
	}
	close(entry.finished)
}
