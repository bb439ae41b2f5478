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

// staleAfter is how long a gateway's file may stay unchanged before it looks like an old copy. Active accounts change
// it hourly.
const staleAfter = 24 * time.Hour

// file is the path of a SQLite database with symbolic links resolved, because SQLite looks for the -wal file next to
// the real one.
type file string

// openFile copies a SQLite file, and opens the copy.
func openFile(ctx context.Context, path string, warn func(string)) (*gateway, error) {
	f, err := findFile(path)
	if err != nil {
		return nil, err
	}
	if err := f.checkIdle(ctx); err != nil {
		return nil, err
	}
	if since := time.Since(f.modTime()); since > staleAfter {
		warn(fmt.Sprintf("%s hasn't changed for %d hours. If it is a copy, use the gateway's own file instead: outdated keys break the account",
			f, int(since.Hours())))
	}
	if f.lacksWAL() {
		warn(fmt.Sprintf("there is no %s-wal, which is normal after a clean shutdown. "+
			"If %s is a copy, its latest keys are missing; use the gateway's own file instead", filepath.Base(string(f)), f))
	}
	db, err := f.openCopy(ctx)
	if err != nil {
		return nil, err
	}
	return &gateway{name: string(f), reader: db, location: f}, nil
}

func findFile(path string) (file, error) {
	found, err := filepath.EvalSymlinks(path)
	if errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("the file %q does not exist. %s", path, pathHint)
	}
	if err != nil {
		return "", err
	}
	if info, err := os.Stat(found); err != nil || info.IsDir() {
		return "", errors.Join(err, fmt.Errorf("%s is a directory; specify the database file in it. %s", path, pathHint))
	}
	return file(found), nil
}

// modTime returns when the file or its log was last written.
func (f file) modTime() (last time.Time) {
	for _, suffix := range fileSuffixes {
		if info, err := os.Stat(string(f) + suffix); err == nil && info.ModTime().After(last) {
			last = info.ModTime()
		}
	}
	return last
}

// lacksWAL reports whether the header specifies WAL mode but there is no -wal file
// (https://www.sqlite.org/fileformat2.html, offset 18).
func (f file) lacksWAL() bool {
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

func (f file) openLive(context.Context) (*dbutil.Database, error) {
	// Overwrite deleted data, so that the file doesn't retain the keys. With less than EXTRA, a power failure can undo a commit.
	return openSQLite(string(f), "secure_delete(ON)", "synchronous(EXTRA)")
}

// openSQLite opens an existing file.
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
