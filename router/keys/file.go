package keys

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"time"

	"session-manager/node/lib/textfile"
	"session-manager/node/lib/tick"
	"session-manager/node/ownership"
)

// prefix makes a leaked key easy to recognize in logs and repositories.
const prefix = "smk_"

// File is a keys file that is reloaded when it changes. A key that is revoked in the file stops working within the
// interval given to Watch, without a restart. Share adds the keys of the whole cluster.
type File struct {
	path    string
	set     atomic.Pointer[Set]
	read    os.FileInfo // state of the file when it was last read; used only by Watch
	changed func()      // called after each change; may be nil

	shared  atomic.Pointer[Set] // keys of the whole cluster
	pending atomic.Bool         // the cluster's keys haven't been read yet
	lookups lookups             // requests to read them again
}

// ExpectShared announces that Share will load the keys of the cluster.
func (f *File) ExpectShared() { f.pending.Store(true) }

// IsComplete reports whether all keys are loaded, so that a key unknown to Check is invalid.
func (f *File) IsComplete() bool { return !f.pending.Load() }

// Path returns the path of the file.
func (f *File) Path() string { return f.path }

// OnChange sets a function that is called after the keys have changed. Call it once, before Watch.
func (f *File) OnChange(changed func()) { f.changed = changed }

// Open reads a keys file.
func Open(path string) (*File, error) {
	f := newFile(path)
	if _, err := f.reload(); err != nil {
		return nil, err
	}
	return f, nil
}

// Admin returns a File that exists only in memory, and holds one operator's key with the name "admin".
func Admin(key string) *File {
	f := newFile("")
	f.set.Store(&Set{{Name: "admin", All: true, Scopes: defaultScopes(true), hash: sha256.Sum256([]byte(key))}})
	return f
}

func newFile(path string) *File {
	f := &File{path: path, lookups: lookups{requested: make(chan struct{}, 1)}}
	f.shared.Store(new(Set))
	return f
}

// Check returns the grant of a key, or nil if the key is unknown.
func (f *File) Check(key []byte) *Grant {
	if g := f.set.Load().Check(key); g != nil {
		return g
	}
	return f.shared.Load().Check(key)
}

// Current returns the current version of a grant, or nil if its key was revoked or has expired, or if its secret has ended.
func (f *File) Current(g *Grant) *Grant {
	for _, set := range [...]*Set{f.set.Load(), f.shared.Load()} {
		for _, current := range *set {
			if current.hash == g.hash && !current.expired() {
				return current.Without(g.withheld)
			}
		}
	}
	return nil
}

// Len returns the number of keys in the file.
func (f *File) Len() int { return len(*f.set.Load()) }

// Watch reloads the file whenever it changes, checking at the given interval, until ctx is done. If the file can't be
// read, it logs an error and keeps the current keys.
func (f *File) Watch(ctx context.Context, interval time.Duration, log *slog.Logger) {
	if f.path == "" {
		return
	}
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(tick.Second().Within(interval)):
		}
		switch changed, err := f.reload(); {
		case err != nil:
			log.Error("reloading API keys failed; keeping the current keys", "file", f.path, "err", err)
		case changed:
			log.Info("reloaded API keys", "file", f.path, "keys", f.Len())
			if f.changed != nil {
				f.changed()
			}
		}
	}
}

func (f *File) reload() (changed bool, err error) {
	info, err := os.Stat(f.path)
	if err != nil {
		return false, fmt.Errorf("API keys: %w", err)
	}
	// Modification times are too coarse for two edits in a row, but each edit creates a new file.
	if f.read != nil && os.SameFile(info, f.read) && info.ModTime().Equal(f.read.ModTime()) && info.Size() == f.read.Size() {
		return false, nil
	}
	s, err := load(f.path)
	if err != nil {
		return false, err
	}
	f.set.Store(&s)
	f.read = info
	return true, nil
}

func load(path string) (Set, error) {
	text, err := textfile.Read(path)
	if err != nil {
		return nil, fmt.Errorf("API keys: %w", err)
	}
	s, err := Parse(string(text))
	if err != nil {
		return nil, fmt.Errorf("API keys %s: %w", path, err)
	}
	return s, nil
}

// List returns the grants in a file. A missing file has none.
func List(path string) (Set, error) {
	s, err := load(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	return s, err
}

// Create adds a key for the given accounts, or for all of them and the operator's routes, and returns it. The file is
// created if necessary, and holds only the key's hash.
func Create(path, name string, all bool, clientes []ownership.Cliente) (key string, err error) {
	return CreateWith(path, Grant{Name: name, All: all, Clientes: clientes, Scopes: defaultScopes(all)})
}

// CreateWith adds a key with the permissions of g to the file, and returns it.
func CreateWith(path string, g Grant) (key string, err error) {
	if key, err = New(&g); err != nil {
		return "", err
	}
	return key, edit(path, func(s Set) (Set, error) {
		if s.find(g.Name) >= 0 {
			return nil, fmt.Errorf("key %q: %w", g.Name, ErrNameTaken)
		}
		return append(s, &g), nil
	})
}

// New returns a new key with the permissions of g, and puts its hash into g. The key itself isn't stored.
func New(g *Grant) (key string, err error) {
	if !validName(g.Name) {
		return "", fmt.Errorf("key %q: %w", g.Name, ErrInvalidName)
	}
	g.Chats = sortedSet(g.Chats)
	if err := g.Validate(); err != nil {
		return "", fmt.Errorf("key %q: %w", g.Name, err)
	}
	key = Generate()
	g.hash = sha256.Sum256([]byte(key))
	return key, nil
}

// Generate returns a random key.
func Generate() string {
	var secret [32]byte
	rand.Read(secret[:])
	return prefix + base64.RawURLEncoding.EncodeToString(secret[:])
}

// Revoke removes a key from the file.
func Revoke(path, name string) error {
	return edit(path, func(s Set) (Set, error) {
		at := s.find(name)
		if at < 0 {
			return nil, fmt.Errorf("key %q: %w", name, ErrUnknownName)
		}
		return append(s[:at:at], s[at+1:]...), nil
	})
}

// edit rewrites the file under a lock, so that concurrent edits aren't lost. It drops comments.
func edit(path string, change func(Set) (Set, error)) error {
	lock, err := os.OpenFile(path+".lock", os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return fmt.Errorf("API keys: %w", err)
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return fmt.Errorf("lock API keys: %w", err)
	}
	s, err := List(path)
	if err != nil {
		return err
	}
	if s, err = change(s); err != nil {
		return err
	}
	temporary, err := os.CreateTemp(filepath.Dir(path), ".keys-*") // 0600
	if err != nil {
		return fmt.Errorf("API keys: %w", err)
	}
	defer os.Remove(temporary.Name())
	_, err = temporary.WriteString(s.String())
	if err := errors.Join(err, copyPermissions(temporary, path), temporary.Sync(), temporary.Close()); err != nil {
		return fmt.Errorf("API keys: %w", err)
	}
	if err := os.Rename(temporary.Name(), path); err != nil {
		return fmt.Errorf("API keys: %w", err)
	}
	return nil
}

// copyPermissions gives f the owner and mode of the file that it replaces, if there is one. Only root can change the
// owner.
func copyPermissions(f *os.File, replaces string) error {
	var old syscall.Stat_t
	if err := syscall.Stat(replaces, &old); err != nil {
		return nil
	}
	_ = f.Chown(int(old.Uid), int(old.Gid))
	return f.Chmod(os.FileMode(old.Mode).Perm())
}
