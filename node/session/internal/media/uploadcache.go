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
	maxUploads = 1000           // that a node remembers
	uploadLife = 12 * time.Hour // WhatsApp keeps them for weeks
)

// uploadCache remembers what the media hosts have, so that a file for many people is uploaded once.
type uploadCache struct {
	mu    sync.Mutex // guards what follows
	known *simplelru.LRU[uploadKey, *upload]
}

func newUploadCache() *uploadCache {
	known, err := simplelru.NewLRU[uploadKey, *upload](maxUploads, nil)
	if err != nil { // the size is not positive
		panic(err)
	}
	return &uploadCache{known: known}
}

// uploadKey is a file of an account, and what a message says of it.
type uploadKey struct {
	cliente ownership.Cliente
	sum     [32]byte
	asked   inspect.Asked
}

type upload struct {
	info inspect.Info
	file transfer.File

	ended chan struct{} // closed once the fields above are set, or it has failed
	ok    bool
	at    time.Time
}

// do returns an upload that is known, or waits for one that is under way, or else carries it out.
func (u *uploadCache) do(ctx context.Context, key uploadKey, carryOut func() (upload, error)) (upload, error) {
	for {
		one, isNew := u.claim(key)
		if isNew {
			return u.carryOut(key, one, carryOut)
		}
		select {
		case <-one.ended:
		case <-ctx.Done():
			return upload{}, account.ErrMediaBusy
		}
		if one.ok {
			return *one, nil
		}
	}
}

func (u *uploadCache) carryOut(key uploadKey, one *upload, carryOut func() (upload, error)) (done upload, err error) {
	err = errPanicked // unless it returns
	defer func() { u.end(key, one, done, err) }()
	done, err = carryOut()
	return done, err
}

var errPanicked = errors.New("panic")

func (u *uploadCache) claim(key uploadKey) (one *upload, isNew bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if one, ok := u.known.Get(key); ok && time.Since(one.at) < uploadLife {
		return one, false
	}
	one = &upload{ended: make(chan struct{}), at: time.Now()}
	u.known.Add(key, one)
	return one, true
}

func (u *uploadCache) end(key uploadKey, one *upload, done upload, err error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	one.info, one.file, one.ok = done.info, done.file, err == nil
	if now, _ := u.known.Peek(key); err != nil && now == one {
		u.known.Remove(key)
	}
	close(one.ended)
}
