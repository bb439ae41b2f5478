package whatsmeowdb

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"go.mau.fi/util/dbutil"
)

// fileSuffixes are the suffixes of the files that make up a SQLite database.
var fileSuffixes = []string{"", "-wal", "-journal"}

// openCopy copies the database to a private directory and opens the copy. It removes the directory right away, so that
// no keys are left behind if this process dies. SQLite keeps using the open file.
func (f file) openCopy(ctx context.Context) (*dbutil.Database, error) {
	dir, err := os.MkdirTemp("", "session-manager-import-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	to := filepath.Join(dir, "copy")
	for _, suffix := range fileSuffixes {
		if err := copyFile(string(f)+suffix, to+suffix); err != nil && (suffix == "" || !errors.Is(err, fs.ErrNotExist)) {
			return nil, explainCopy(err)
		}
	}
	db, err := openSQLite(to, "journal_mode(MEMORY)")
	if err != nil {
		return nil, err
	}
	if err := upgrade(ctx, db, string(f)); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return db, nil
}

func explainCopy(err error) error {
	if errors.Is(err, syscall.ENOSPC) {
		return fmt.Errorf("%w: set TMPDIR to a directory with more space", err)
	}
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%w: run this as the gateway's user, or as root", err)
	}
	return err
}

func copyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}
