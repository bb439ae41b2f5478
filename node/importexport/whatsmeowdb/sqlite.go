package whatsmeowdb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"go.mau.fi/util/dbutil"
)

// quiet is how long a gateway's file may stay unchanged before it looks like an old copy. Accounts that are in use change it hourly.
const quiet = 24 * time.Hour

// file is the path of a SQLite database, without symbolic links: SQLite looks for the -wal beside the file itself.
type file string

// openFile copies a SQLite file, and opens the copy.
func openFile(ctx context.Context, path string, warn func(string)) (*gateway, error) {
	f, err := findFile(path)
	if err != nil {
		return nil, err
	}
	if err := f.idle(ctx); err != nil {
		return nil, err
	}
	if since := time.Since(f.changed()); since > quiet {
		warn(fmt.Sprintf("%s hasn't changed for %d hours. If it is a copy, name the gateway's own file: old keys ruin the account",
			f, int(since.Hours())))
	}
	if f.lacksLog() {
		warn(fmt.Sprintf("there is no %s-wal. That is fine if the gateway stopped in good order. "+
			"If %s is a copy, its latest keys are missing: name the gateway's own file", filepath.Base(string(f)), f))
	}
	db, err := f.openCopy(ctx)
	if err != nil {
		return nil, err
	}
	return &gateway{name: string(f), readable: db, place: f}, nil
}

func findFile(path string) (file, error) {
	found, err := filepath.EvalSymlinks(path)
	if errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("there is no file %q. %s", path, anotherPlace)
	}
	if err != nil {
		return "", err
	}
	if about, err := os.Stat(found); err != nil || about.IsDir() {
		return "", errors.Join(err, fmt.Errorf("%s is a directory: name the file in it. %s", path, anotherPlace))
	}
	return file(found), nil
}

// changed returns when the file or its log was last written.
func (f file) changed() (last time.Time) {
	for _, suffix := range parts {
		if about, err := os.Stat(string(f) + suffix); err == nil && about.ModTime().After(last) {
			last = about.ModTime()
		}
	}
	return last
}

// lacksLog reports whether the header asks for a write-ahead log, and there is none (https://www.sqlite.org/fileformat2.html, offset 18).
func (f file) lacksLog() bool {
	opened, err := os.Open(string(f))
	if err != nil {
		return false
	}
	defer opened.Close()
	version := make([]byte, 1)
	if _, err := opened.ReadAt(version, 18); err != nil || version[0] != 2 {
		return false
	}
	_, err = os.Stat(string(f) + "-wal")
	return errors.Is(err, fs.ErrNotExist)
}

func (f file) live(context.Context) (*dbutil.Database, error) {
	// What is deleted is overwritten: the file must not keep the keys.
	return openSQLite(string(f), "secure_delete(ON)", "synchronous(FULL)")
}

// openSQLite opens a file that exists.
func openSQLite(path string, pragmas ...string) (*dbutil.Database, error) {
	settings := url.Values{"mode": {"rw"}, "_txlock": {"immediate"},
		"_pragma": append([]string{"busy_timeout(5000)", "foreign_keys(ON)", "temp_store(MEMORY)"}, pragmas...)}
	db, err := sql.Open("sqlite", "file:"+url.PathEscape(path)+"?"+settings.Encode())
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(1)
	return wrap(db, "sqlite")
}
