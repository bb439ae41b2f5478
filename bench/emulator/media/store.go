package media

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Errors returned by Open.
var (
	ErrExpired  = errors.New("the path is not signed, or has ended")
	ErrDropped  = errors.New("the file was deleted")
	ErrNotFound = errors.New("no file is there")
)

// buckets maps each media kind to its path segment.
var buckets = map[string]string{
	"image": "t62.7118-24", "video": "t62.7161-24", "audio": "t62.7117-24", "document": "t62.7119-24",
	"thumbnail-link": "t62.36144-24", "md-msg-hist": "t62.24694-24", "md-app-state": "t62.36147-24", "sticker-pack": "t62.15575-24",
	"picture": "t61.24694-24",
}

// Suffixes of files that aren't served.
const (
	partSuffix    = ".part" // an interrupted upload
	droppedSuffix = ".gone" // deleted from the hosts, but still available to phones
)

// mediaDir returns the media directory, creating it on first use.
func (h *Hosts) mediaDir() (string, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return "", fs.ErrClosed
	}
	if h.dir != "" {
		return h.dir, nil
	}
	dir, err := os.MkdirTemp(h.Dir, "whatsapp-emulator-media-*")
	h.dir = dir
	return dir, err
}

// Close waits for uploads in flight and deletes all files. The caller must close their connections first.
func (h *Hosts) Close() error {
	h.mu.Lock()
	h.closed = true
	dir, running := h.dir, slices.Collect(maps.Values(h.running))
	h.mu.Unlock()
	for _, u := range running {
		<-u.done
	}
	if dir == "" {
		return nil
	}
	return os.RemoveAll(dir)
}

// stem returns the prefix of a file's name, which derives from its hash.
func stem(hash []byte) string {
	return fmt.Sprintf("%d_%d_", binary.BigEndian.Uint32(hash), binary.BigEndian.Uint64(hash[4:])>>4)
}

// name returns a new, unique file name.
func (h *Hosts) name(stem string) string {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.last = max(h.last+1, h.Now().UnixNano())
	return fmt.Sprintf("%s%d_n.enc", stem, h.last)
}

// Upload stores a phone's encrypted file and returns its direct path.
func (h *Hosts) Upload(kind string, ciphertext []byte) (path string, err error) {
	dir, err := h.mediaDir()
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256(ciphertext)
	name := h.name(stem(sum[:]))
	f, err := os.Create(filepath.Join(dir, name))
	if err == nil {
		_, err = io.Copy(f, bytes.NewReader(ciphertext))
		err = errors.Join(err, f.Close())
	}
	return h.directPath(buckets[kind], name), err
}

// Open opens the file at a direct path. It returns ErrExpired, ErrDropped or ErrNotFound if the file is unavailable.
func (h *Hosts) Open(directPath string) (*os.File, error) {
	path, query, _ := strings.Cut(directPath, "?")
	q, err := url.ParseQuery(query)
	if err != nil || !h.validPath(path, q) {
		return nil, ErrExpired
	}
	dir, err := h.mediaDir()
	if err != nil {
		return nil, err
	}
	file := filepath.Join(dir, filepath.Base(path))
	f, err := os.Open(file)
	if !errors.Is(err, fs.ErrNotExist) {
		return f, err
	}
	if _, err = os.Stat(file + droppedSuffix); err == nil {
		return nil, ErrDropped
	}
	return nil, ErrNotFound
}

// Drop deletes the file at a direct path, as WhatsApp does after a few weeks. An empty path deletes all files. It
// returns the number of files deleted.
func (h *Hosts) Drop(directPath string) int {
	dir, err := h.mediaDir()
	if err != nil {
		return 0
	}
	pattern := "*_n.enc"
	if path, _, _ := strings.Cut(directPath, "?"); path != "" {
		pattern = filepath.Base(path)
	}
	found, _ := filepath.Glob(filepath.Join(dir, pattern)) // an invalid pattern matches nothing
	for _, file := range found {
		_ = os.Rename(file, file+droppedSuffix) // a concurrent call may have dropped it
	}
	return len(found)
}

// Reupload stores a file again on behalf of a phone and returns its new path.
func (h *Hosts) Reupload(directPath string) (string, error) {
	dir, err := h.mediaDir()
	if err != nil {
		return "", err
	}
	path, _, _ := strings.Cut(directPath, "?")
	old, bucket := filepath.Join(dir, filepath.Base(path)), filepath.Base(filepath.Dir(path))
	parts := strings.SplitAfterN(filepath.Base(path), "_", 3)
	if len(parts) < 3 {
		return "", ErrNotFound
	}
	name := h.name(parts[0] + parts[1])
	if os.Link(old, filepath.Join(dir, name)) != nil && os.Link(old+droppedSuffix, filepath.Join(dir, name)) != nil {
		return "", ErrNotFound
	}
	return h.directPath(bucket, name), nil
}
