package baileys

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

const (
	credsFile = "creds.json"
	// retiredFile is the name of creds.json after the account has been retired.
	retiredFile = "creds.json.moved"
)

// The kinds of files, by name prefix.
const (
	preKeys    = "pre-key-"
	sessions   = "session-"
	senderKeys = "sender-key-"
	identities = "identity-key-"
	syncKeys   = "app-state-sync-key-"
	lidPairs   = "lid-mapping-"
	tokens     = "tctoken-"
)

// folder is a directory with one account.
type folder struct {
	path      string
	creds     *creds
	isRetired bool
	err       error // why the account can't be used; creds is nil then
}

// openFolder reads the account in a directory. It returns nil if there is none.
func openFolder(path string) *folder {
	f := &folder{path: path}
	raw, err := os.ReadFile(filepath.Join(path, credsFile))
	if err == nil {
		f.creds, err = parseCreds(raw)
	}
	// A gateway that starts after the account was retired creates a new, unpaired creds.json next to the retired one.
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, errNotPaired) {
		if raw, readErr := os.ReadFile(filepath.Join(path, retiredFile)); readErr == nil {
			f.isRetired = true
			f.creds, err = parseCreds(raw)
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		f.creds, f.err = nil, fmt.Errorf("%s: %w", filepath.Join(path, credsFile), err)
	}
	return f
}

// retire renames creds.json, without which Baileys finds no account.
func (f *folder) retire() error {
	if f.isRetired {
		return nil
	}
	from, to := filepath.Join(f.path, credsFile), filepath.Join(f.path, retiredFile)
	raw, err := os.ReadFile(to)
	if err == nil {
		if previous, err := parseCreds(raw); err != nil || previous.jid != f.creds.jid {
			return fmt.Errorf("%s belongs to another account; move it away first", to)
		}
	}
	renamed := err == nil // another command has already renamed it, unless there is a new creds.json
	if err := os.Rename(from, to); err != nil && !(renamed && errors.Is(err, fs.ErrNotExist)) {
		return err
	}
	f.isRetired = true
	return nil
}

// file is a key file next to creds.json. Its name consists of its kind, an ID and ".json".
type file struct{ name, kind, id string }

// files returns the key files by kind, sorted by name, and the latest modification time.
func (f *folder) files() (map[string][]file, time.Time, error) {
	entries, err := os.ReadDir(f.path)
	if err != nil {
		return nil, time.Time{}, err
	}
	out := make(map[string][]file)
	var changed time.Time
	for _, entry := range entries {
		name, isJSON := strings.CutSuffix(entry.Name(), ".json")
		if info, err := entry.Info(); err == nil && isJSON && info.ModTime().After(changed) {
			changed = info.ModTime()
		}
		for _, kind := range []string{preKeys, sessions, senderKeys, identities, syncKeys, lidPairs, tokens} {
			if id, ok := strings.CutPrefix(name, kind); ok && isJSON && !strings.HasPrefix(name, "sender-key-memory-") {
				out[kind] = append(out[kind], file{name: entry.Name(), kind: kind, id: id})
			}
		}
	}
	return out, changed, nil
}
