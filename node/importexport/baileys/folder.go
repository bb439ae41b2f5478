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
	// retiredFile is what creds.json is called once the account has moved.
	retiredFile = "creds.json.moved"
)

// The kinds of files, by the beginning of their names.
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

// openFolder reads the account that a directory has. It returns nil if there is none.
func openFolder(path string) *folder {
	f := &folder{path: path}
	raw, err := os.ReadFile(filepath.Join(path, credsFile))
	if err == nil {
		f.creds, err = parseCreds(raw)
	}
	// A gateway that is started after the account has moved begins a new one beside it.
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
		if former, err := parseCreds(raw); err != nil || former.jid != f.creds.jid {
			return fmt.Errorf("%s is of another account: put it elsewhere first", to)
		}
	}
	renamed := err == nil // by another command, unless there is a new creds.json
	if err := os.Rename(from, to); err != nil && !(renamed && errors.Is(err, fs.ErrNotExist)) {
		return err
	}
	f.isRetired = true
	return nil
}

// file is one beside creds.json. Its name is its kind, an ID and .json.
type file struct{ name, kind, id string }

// files returns those of each kind, sorted by name, and when the last of them changed.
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
