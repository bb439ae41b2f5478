package cache

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"session-manager/node/lib/testwait"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// fakeFile is a file that counts how often it was closed.
type fakeFile struct {
	*bytes.Reader
	closed *atomic.Int32
}

func (f fakeFile) Close() error { f.closed.Add(1); return nil }

func open(t *testing.T, dir string, maxBytes int64) *Cache {
	t.Helper()
	c, err := New(dir, maxBytes)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// read reads a file through the cache, checks its content, and reports whether it had to be fetched.
func read(t *testing.T, c *Cache, name string, size int) (isFetched bool) {
	t.Helper()
	content := bytes.Repeat([]byte(name), size)
	f, err := c.Get(t.Context(), KeyOf(1, []byte(name)), "", 24*time.Hour, func(context.Context) (Source, error) {
		isFetched = true
		return fakeFile{bytes.NewReader(content), new(atomic.Int32)}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if got, err := io.ReadAll(io.NewSectionReader(f, 0, f.Size())); err != nil || !bytes.Equal(got, content) {
		t.Errorf("%s has %d bytes: %v", name, len(got), err)
	}
	return isFetched
}

// waitCached waits until all fetched files are cached.
func waitCached(c *Cache) { c.wg.Wait() }

// The least recently used files are evicted, and files that are too large are not cached.
func TestLeastRecentlyUsedIsEvicted(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "cache")
	if err := os.MkdirAll(filepath.Join(dir, "left", "behind"), 0o700); err != nil {
		t.Fatal(err)
	}
	c := open(t, dir, 10)
	for _, step := range []struct {
		name      string
		size      int
		isFetched bool
	}{
		{"a", 4, true}, {"b", 4, true}, {"a", 4, false}, {"c", 4, true}, {"a", 4, false}, {"b", 4, true}, {"a", 4, false}, {"c", 4, true},
		{"d", 11, true}, {"d", 11, true}, {"c", 4, false},
	} {
		if got := read(t, c, step.name, step.size); got != step.isFetched {
			t.Errorf("%s: fetched = %v", step.name, got)
		}
		waitCached(c)
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != 2 || c.used != 8 {
		t.Errorf("%v, %d bytes: %v", files, c.used, err)
	}
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	if !read(t, c, "c", 4) {
		t.Error("a file that is gone was not fetched")
	}
}

// Concurrent callers share one fetched file, which stays open until the last of them closes it. A canceled caller
// doesn't cancel the fetch.
func TestConcurrentCallersShareOneFetch(t *testing.T) {
	for _, maxBytes := range []int64{0, 100} {
		c := open(t, filepath.Join(t.TempDir(), "cache"), maxBytes)
		started, proceed, closed, fetches := make(chan struct{}), make(chan struct{}), new(atomic.Int32), new(atomic.Int32)
		get := func(context.Context) (Source, error) {
			fetches.Add(1)
			close(started)
			<-proceed
			return fakeFile{bytes.NewReader([]byte("hola")), closed}, nil
		}
		cancelCtx, cancel := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		wg.Go(func() {
			if _, err := c.Get(cancelCtx, Key{}, "", 24*time.Hour, get); !errors.Is(err, context.Canceled) {
				t.Error(err)
			}
		})
		<-started
		cancel()
		wg.Wait()
		readers := make([]Source, 10)
		var joined sync.WaitGroup
		for i := range readers {
			joined.Go(func() {
				f, err := c.Get(t.Context(), Key{}, "", 24*time.Hour, get)
				if err != nil {
					t.Error(err)
				}
				readers[i] = f
			})
		}
		testwait.Eventually(t, "all callers to join the fetch", func() bool {
			c.mu.Lock()
			defer c.mu.Unlock()
			return c.fetches[fetchKey{}].readers > len(readers) // the fetch itself counts too
		})
		close(proceed)
		joined.Wait()
		waitCached(c)
		for i, f := range readers {
			if closed.Load() != 0 {
				t.Fatalf("the file was closed before reader %d", i)
			}
			b := make([]byte, 4)
			if n, err := f.ReadAt(b, 0); string(b[:n]) != "hola" {
				t.Errorf("%q, %v", b[:n], err)
			}
			_ = f.Close()
		}
		if closed.Load() != 1 || fetches.Load() != 1 {
			t.Errorf("fetched %d times, closed %d times", fetches.Load(), closed.Load())
		}
	}
}

// Errors are not cached: an immediate retry starts a new fetch.
func TestErrorsAreNotCached(t *testing.T) {
	c := open(t, filepath.Join(t.TempDir(), "cache"), 100)
	for i := range 1000 {
		gone := fmt.Errorf("gone %d", i)
		if _, err := c.Get(t.Context(), KeyOf(1, []byte("a")), "", 24*time.Hour, func(context.Context) (Source, error) {
			return nil, gone
		}); err != gone {
			t.Fatalf("try %d: %v", i, err)
		}
	}
	if _, err := c.Get(t.Context(), KeyOf(1, []byte("a")), "", 24*time.Hour, func(context.Context) (Source, error) {
		panic("on purpose")
	}); err == nil {
		t.Error("Get returned no error after a panic")
	}
	if !read(t, c, "a", 4) {
		t.Error("the file wasn't fetched again after the failures")
	}
}

// A file is gone from one origin while it is fetched from others. Each caller gets the result of its own origin, and
// one copy is cached.
func TestOriginsAreFetchedIndependently(t *testing.T) {
	c := open(t, filepath.Join(t.TempDir(), "cache"), 100)
	gone, arrived, proceed := errors.New("gone"), make(chan struct{}), make(chan struct{})
	get := func(err error) Fetch {
		return func(context.Context) (Source, error) {
			arrived <- struct{}{}
			<-proceed
			return fakeFile{bytes.NewReader([]byte("hola")), new(atomic.Int32)}, err
		}
	}
	var wg sync.WaitGroup
	for at, want := range map[string]error{"a": gone, "b": nil, "c": nil} {
		wg.Go(func() {
			f, err := c.Get(t.Context(), Key{}, at, 24*time.Hour, get(want))
			if !errors.Is(err, want) {
				t.Errorf("from %s: %v", at, err)
			}
			if err == nil {
				_ = f.Close()
			}
		})
	}
	for range 3 {
		<-arrived
	}
	close(proceed)
	wg.Wait()
	waitCached(c)
	if files, err := os.ReadDir(c.dir); err != nil || len(files) != 1 || c.used != 4 {
		t.Errorf("%v, %d bytes: %v", files, c.used, err)
	}
}

// Keys differ even if the concatenation of their parts is equal.
func TestKeyOfSeparatesParts(t *testing.T) {
	if KeyOf(1, []byte("ab"), []byte("c")) == KeyOf(1, []byte("a"), []byte("bc")) {
		t.Error("two files have one key")
	}
}

// A dropped file is fetched again. Dropping an unknown file does nothing.
func TestDrop(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "cache")
	c := open(t, dir, 100)
	read(t, c, "a", 4)
	waitCached(c)
	c.Drop(KeyOf(1, []byte("a")))
	c.Drop(KeyOf(1, []byte("b")))
	if files, err := os.ReadDir(dir); err != nil || len(files) != 0 || c.used != 0 {
		t.Errorf("%v, %d bytes: %v", files, c.used, err)
	}
	if !read(t, c, "a", 4) {
		t.Error("the dropped file was still cached")
	}
}

func TestDropAccountsRemovesTheirFilesAndDownloads(t *testing.T) {
	dir := t.TempDir()
	c := open(t, dir, 100)
	get := func(account int64, name string, during func()) {
		t.Helper()
		f, err := c.Get(t.Context(), KeyOf(account, []byte(name)), "", 24*time.Hour, func(context.Context) (Source, error) {
			during()
			return fakeFile{bytes.NewReader([]byte(name)), new(atomic.Int32)}, nil
		})
		if err != nil {
			t.Fatal(err)
		}
		_ = f.Close()
		c.wg.Wait()
	}
	get(1, "shared", func() {})
	get(2, "shared", func() {})
	get(1, "in flight", func() { c.DropAccounts([]int64{1}) })
	files, err := os.ReadDir(dir)
	if err != nil || len(files) != 1 || c.entries[KeyOf(2, []byte("shared"))] == nil {
		t.Errorf("got the files %v, %v; want only that of account 2", files, err)
	}
	if c.DropAccounts([]int64{2}); !c.IsEmpty() || c.used != 0 {
		t.Errorf("%d bytes are still in use", c.used)
	}
}

func TestFileExpiresAfterItsTTL(t *testing.T) {
	c := open(t, t.TempDir(), 100)
	f, err := c.Get(t.Context(), Key{}, "", time.Millisecond, func(context.Context) (Source, error) {
		return fakeFile{bytes.NewReader([]byte("a")), new(atomic.Int32)}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	testwait.Eventually(t, "an empty cache", c.IsEmpty)
}

// A slow reader keeps a file on disk after the cache has dropped it.
func TestDiskUsageIncludesOpenFiles(t *testing.T) {
	c := open(t, t.TempDir(), 100)
	read(t, c, "a", 40)
	waitCached(c)
	f, err := c.Get(t.Context(), KeyOf(1, []byte("a")), "", time.Hour, nil)
	if err != nil {
		t.Fatal(err)
	}

	c.Clear()
	if got := c.DiskUsage(); got != 40 {
		t.Errorf("with a reader: got %d bytes, want 40", got)
	}

	_ = f.Close()
	_ = f.Close()
	if got := c.DiskUsage(); got != 0 {
		t.Errorf("without readers: got %d bytes, want 0", got)
	}
}
