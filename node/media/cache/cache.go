// Package cache is an on-disk LRU cache of downloaded media files. Concurrent requests for the same file share one
// fetch. Start at Cache.Get.
package cache

import (
	"container/list"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Key identifies a file of one account. Computing it requires the file's decryption key, so a sender can't read another
// cached file by claiming its hash. Accounts don't share entries, so that each one's files can be deleted with it.
type Key struct {
	account int64
	hash    [sha256.Size]byte
}

// KeyOf returns the key of an account's file, given all attributes that its message has for it.
func KeyOf(account int64, parts ...[]byte) Key {
	h := sha256.New()
	_ = binary.Write(h, binary.BigEndian, account)
	for _, part := range parts {
		_ = binary.Write(h, binary.BigEndian, uint64(len(part)))
		_, _ = h.Write(part)
	}
	return Key{account, [sha256.Size]byte(h.Sum(nil))}
}

// fetchTimeout bounds a fetch. A fetch continues after its callers have given up, since they are likely to retry.
const fetchTimeout = 5 * time.Minute

// Source is a fetched file.
type Source interface {
	io.ReaderAt
	io.Closer
	Size() int64
}

// Fetch downloads a file.
type Fetch func(ctx context.Context) (Source, error)

// Cache is a directory of files. It is safe for concurrent use. When the files exceed its size, it evicts the least
// recently used ones.
type Cache struct {
	dir      string
	maxBytes int64        // bytes
	reading  atomic.Int64 // bytes of the open files, which keep their space even if they are dropped

	ctx    context.Context // parent context of all fetches
	cancel context.CancelFunc
	wg     sync.WaitGroup

	mu      sync.Mutex            // guards the fields below
	used    int64                 // bytes of the entries and of the files being written
	entries map[Key]*list.Element // elements of lru
	lru     list.List             // of *entry, most recently used first
	fetches map[fetchKey]*fetch
}

// fetchKey identifies a fetch by file and origin. A file may be gone from one origin and still exist at another.
type fetchKey struct {
	key    Key
	origin string
}

type entry struct {
	key    Key
	size   int64
	expiry *time.Timer // evicts the entry when its time is up
}

// New returns a cache of maxBytes in dir, and deletes the directory's previous content. If maxBytes is 0 or dir is
// empty, nothing is cached.
func New(dir string, maxBytes int64) (*Cache, error) {
	c := &Cache{dir: dir, maxBytes: maxBytes, entries: make(map[Key]*list.Element), fetches: make(map[fetchKey]*fetch)}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	if err := os.RemoveAll(dir); err != nil {
		return nil, err
	}
	if dir == "" || maxBytes == 0 {
		c.maxBytes = 0
		return c, nil
	}
	return c, os.MkdirAll(dir, 0o700)
}

// Close cancels all fetches and waits for them.
func (c *Cache) Close() {
	c.cancel()
	c.wg.Wait()
}

// Get returns a file from the cache, or fetches it with get and caches it for ttl. Concurrent calls with the same key and origin share
// one fetch. Errors come from get or ctx. The caller must close the file.
func (c *Cache) Get(ctx context.Context, key Key, origin string, ttl time.Duration, get Fetch) (Source, error) {
	c.mu.Lock()
	if cached := c.openLocked(key); cached != nil {
		c.mu.Unlock()
		return cached, nil
	}
	from := fetchKey{key, origin}
	f := c.fetches[from]
	if f == nil {
		f = &fetch{ttl: ttl, done: make(chan struct{}), readers: 1} // the fetch itself reads the file to cache it
		c.fetches[from] = f
		c.wg.Go(func() { c.run(from, f, get) })
	}
	f.readers++
	c.mu.Unlock()
	r := &reader{f, c}
	select {
	case <-f.done:
	case <-ctx.Done():
		_ = r.Close()
		return nil, ctx.Err()
	}
	if f.err != nil {
		return nil, f.err
	}
	return r, nil
}

// fetch is a download in flight, or its result while that is being read.
type fetch struct {
	ttl  time.Duration
	done chan struct{} // closed when file and err are set
	file Source
	err  error

	readers int  // guarded by Cache.mu
	dropped bool // the file must not be cached; guarded by Cache.mu
}

// run fetches a file and caches it if there is room.
func (c *Cache) run(from fetchKey, f *fetch, get Fetch) {
	ctx, cancel := context.WithTimeout(c.ctx, fetchTimeout)
	defer cancel()
	f.file, f.err = safeFetch(ctx, get)
	if f.err != nil {
		c.removeFetch(from) // before waking the callers, so that a retry starts a new fetch
		close(f.done)
		return
	}
	close(f.done)
	defer (&reader{f, c}).Close()
	c.store(from.key, f)
	c.removeFetch(from)
}

// safeFetch calls get and converts a panic to an error.
func safeFetch(ctx context.Context, get Fetch) (_ Source, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	return get(ctx)
}

func (c *Cache) removeFetch(from fetchKey) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.fetches, from)
}

// store copies a file into the cache, unless it is too large or the disk is full.
func (c *Cache) store(key Key, f *fetch) {
	size := f.file.Size()
	if size > c.maxBytes || c.maxBytes == 0 {
		return
	}
	c.mu.Lock()
	for c.used += size; c.used > c.maxBytes && c.lru.Len() > 0; {
		c.dropLocked(c.lru.Back())
	}
	c.mu.Unlock()
	copied, err := c.write(f.file)
	c.mu.Lock()
	defer c.mu.Unlock()
	if f.dropped || c.entries[key] != nil { // the latter if it was cached from another origin
		err = errors.Join(err, os.Remove(copied), errNotWanted)
	}
	if err == nil {
		err = os.Rename(copied, c.path(key))
	}
	if err != nil {
		c.used -= size
		return
	}
	c.entries[key] = c.lru.PushFront(&entry{key, size, time.AfterFunc(f.ttl, func() { c.Drop(key) })})
}

// Drop removes a file from the cache, if present.
func (c *Cache) Drop(key Key) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.entries[key]; e != nil {
		c.dropLocked(e)
	}
}

// DropAccounts removes all files of the accounts from the cache. Their fetches in flight continue, but aren't cached.
func (c *Cache) DropAccounts(accounts []int64) {
	if len(accounts) == 0 {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for from, f := range c.fetches {
		f.dropped = f.dropped || slices.Contains(accounts, from.key.account)
	}
	for key, e := range c.entries {
		if slices.Contains(accounts, key.account) {
			c.dropLocked(e)
		}
	}
}

// Clear removes all files from the cache.
func (c *Cache) Clear() {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, e := range c.entries {
		c.dropLocked(e)
	}
}

// DiskUsage returns an upper estimate of the bytes that the cache takes on disk.
func (c *Cache) DiskUsage() int64 {
	const perFile = 16 << 10 // even a tiny file takes an inode, and ext4 has one for this many bytes

	c.mu.Lock()
	defer c.mu.Unlock()
	return c.used + c.reading.Load() + int64(len(c.entries))*perFile
}

// IsEmpty reports whether no file is cached or being fetched.
func (c *Cache) IsEmpty() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.entries)+len(c.fetches) == 0
}

var errNotWanted = errors.New("the file was dropped, or is already cached")

func (c *Cache) path(key Key) string { return filepath.Join(c.dir, hex.EncodeToString(key.hash[:])) }

// write copies a file into the directory and returns the path of the copy.
func (c *Cache) write(from Source) (name string, err error) {
	to, err := os.CreateTemp(c.dir, "new-*")
	if err != nil {
		return "", err
	}
	_, err = io.Copy(to, io.NewSectionReader(from, 0, from.Size()))
	if err = errors.Join(err, to.Close()); err != nil {
		err = errors.Join(err, os.Remove(to.Name()))
	}
	return to.Name(), err
}

func (c *Cache) dropLocked(e *list.Element) {
	old := c.lru.Remove(e).(*entry)
	old.expiry.Stop()
	delete(c.entries, old.key)
	c.used -= old.size
	_ = os.Remove(c.path(old.key)) // open readers are unaffected
}

// openLocked opens a cached file, or returns nil.
func (c *Cache) openLocked(key Key) Source {
	e := c.entries[key]
	if e == nil {
		return nil
	}
	f, err := os.Open(c.path(key))
	if err != nil { // the file was removed externally
		c.dropLocked(e)
		return nil
	}
	c.lru.MoveToFront(e)

	size := e.Value.(*entry).size
	c.reading.Add(size)
	return cachedFile{f, size, sync.OnceFunc(func() { c.reading.Add(-size) })}
}

// cachedFile is an open file in the cache directory.
type cachedFile struct {
	*os.File
	size    int64
	release func()
}

// Close closes the file.
func (f cachedFile) Close() error {
	defer f.release()
	return f.File.Close()
}

// Size returns the size of the file in bytes.
func (f cachedFile) Size() int64 { return f.size }

// reader is a reference to a fetched file. Closing the last one closes the file.
type reader struct {
	*fetch
	cache *Cache
}

// ReadAt implements io.ReaderAt.
func (r *reader) ReadAt(b []byte, offset int64) (int, error) { return r.file.ReadAt(b, offset) }

// Size returns the size of the file in bytes.
func (r *reader) Size() int64 { return r.file.Size() }

// Close releases the reference.
func (r *reader) Close() error {
	r.cache.mu.Lock()
	r.readers--
	isLast := r.readers == 0
	r.cache.mu.Unlock()
	if isLast {
		return r.file.Close()
	}
	return nil
}
