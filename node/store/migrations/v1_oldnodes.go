package migrations

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"go.mau.fi/util/dbutil"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// ErrOldNodes means that the database can't be upgraded yet.
var ErrOldNodes = errors.New("a release before 1.0 still uses the database")

const procedure = "Nothing was changed. If a node of 1.0 is waiting and you have no backup yet, stop it first, because it upgrades " +
	"the database as soon as the last old node stops. To upgrade, stop all nodes, back up the database, install 1.0 everywhere, " +
	"and start the nodes. To postpone the upgrade, install the previous release here again"

// oldLockSuffix names the file beside a SQLite database that releases 0.3 to 0.5 lock.
const oldLockSuffix = ".users"

// CheckFile returns ErrOldNodes if an old process has a SQLite database open. It serves a node that can't lock its data directory, and so
// never reaches Run.
func CheckFile(file string) error {
	if errors.Is(tryLock(file+oldLockSuffix), syscall.EWOULDBLOCK) {
		return fmt.Errorf("%w (%s). %s", ErrOldNodes, file, procedure)
	}
	return nil
}

// checkNoOldNodes returns ErrOldNodes if a process of a release before 1.0 shows a sign of life. No single sign is enough: a node that is
// cut off from the database has only its key in etcd, and one that is cut off from etcd lacks that key. Processes of 1.0 show none of the
// signs, so they don't wait for each other.
func checkNoOldNodes(ctx context.Context, db *database.Client, o Options) error {
	for _, sign := range []struct {
		name string
		find func(context.Context, *database.Client) ([]string, error)
	}{
		{"connected to Postgres", oldConnections},
		{"running on heartbeats", freshHeartbeats},
		{"locked by a running process", o.oldFileLocks},
		{"listed in etcd", o.oldMembers},
	} {
		found, err := sign.find(ctx, db)
		if err != nil {
			return fmt.Errorf("check that all nodes have stopped for the upgrade to 1.0: %w", err)
		}
		if len(found) > 0 {
			slices.Sort(found)
			return fmt.Errorf("%w (%s: %s). %s", ErrOldNodes, sign.name, strings.Join(found, ", "), procedure)
		}
	}
	return nil
}

// oldConnections returns the nodes whose connections are named "sm INCARNATION NODE". Commands have the name "operator".
func oldConnections(ctx context.Context, db *database.Client) ([]string, error) {
	if db.Kind() != "postgres" {
		return nil, nil
	}
	return queryNames(ctx, db, `SELECT DISTINCT regexp_replace(application_name, '^sm \S+ ', '') FROM pg_stat_activity
		WHERE datname = current_database() AND application_name LIKE 'sm %'`)
}

// freshHeartbeats returns the nodes that may be running accounts without etcd (rule 5).
func freshHeartbeats(ctx context.Context, db *database.Client) ([]string, error) {
	return queryNames(ctx, db, `SELECT DISTINCT node FROM notes
		WHERE noted_at > (extract(epoch FROM clock_timestamp()) * 1000000)::bigint - $1::bigint`,
		ownership.DefaultTiming().TakeoverDelay.Microseconds())
}

func queryNames(ctx context.Context, db *database.Client, query string, args ...any) ([]string, error) {
	rows, err := db.Query(ctx, query, args...)
	return dbutil.ConvertRowFn[string](dbutil.ScanSingleColumn[string]).NewRowIter(rows, err).AsList()
}

// oldMembers returns the nodes in etcd that publish no version.
func (o Options) oldMembers(ctx context.Context, _ *database.Client) (names []string, err error) {
	if o.Members == nil {
		return nil, nil
	}

	members, err := o.Members(ctx)
	for _, m := range members {
		if m.Version == 0 {
			names = append(names, m.Name)
		}
	}
	return names, err
}

// oldFileLocks returns the locked files beside a SQLite database. Releases before 0.3 lock only their data directory. If a node of 1.0
// has locked that directory, it does the upgrade itself.
func (o Options) oldFileLocks(_ context.Context, db *database.Client) (locked []string, err error) {
	file := string(db.Pool.File)
	if file == "" {
		return nil, nil
	}

	paths := []string{file + oldLockSuffix}
	if dir := filepath.Dir(file); !isSameDir(dir, o.DataDir) {
		paths = append(paths, filepath.Join(dir, "lock"))
	}

	for _, path := range paths {
		switch err := tryLock(path); {
		case errors.Is(err, syscall.EWOULDBLOCK):
			locked = append(locked, path)
		case err != nil && !errors.Is(err, fs.ErrNotExist):
			return nil, err
		}
	}
	return locked, nil
}

func isSameDir(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// tryLock locks an existing file without waiting, and unlocks it again.
func tryLock(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()

	return syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
}
