package database

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"syscall"
	"time"

	"modernc.org/sqlite" // pure Go
)

// migrationRetry is the interval at which we check whether another node is still migrating.
const migrationRetry = 50 * time.Millisecond

const (
	// readConns is the number of connections for reads, so that one long read doesn't block the others.
	readConns = 2
	// readCache limits the page cache of such a connection, which the next commit invalidates anyway. A negative size is in KiB.
	readCache = "cache_size(-512)"
	// lockWait is how long a statement waits for a lock that another connection holds.
	lockWait = 5 * time.Second
)

func busyTimeout(d time.Duration) string { return fmt.Sprintf("busy_timeout(%d)", d.Milliseconds()) }

// openSQLite opens a file. Each transaction starts with BEGIN IMMEDIATE, so what it reads cannot change before it
// commits. Several processes may share the file, but one that is paused during a write blocks them all. That is why
// clusters use Postgres.
func openSQLite(cfg Config) (*DB, error) {
	file := strings.TrimPrefix(strings.TrimPrefix(cfg.URL, "sqlite:"), "//")
	if file == "" {
		return nil, errors.New("the file name is missing; use sqlite:FILE")
	}
	if err := File(file).create(); err != nil {
		return nil, err
	}
	users, err := lockUsers(file)
	if err != nil {
		return nil, err
	}
	db, err := connectSQLite(file, users)
	if err != nil {
		_ = users.Close()
		return nil, err
	}
	reads, err := connectSQLite(file, nil, "query_only(ON)", readCache)
	if err != nil {
		_ = db.Close()
		return nil, err
	}
	reads.SetMaxOpenConns(readConns)
	reads.SetMaxIdleConns(readConns) // a new connection parses the whole schema
	return &DB{
		DB: db, Reads: reads, Kind: "sqlite", File: File(file), users: users, queue: newConnQueue(1),
		otherNodes: func(context.Context) ([]string, error) { return users.others() },
		openPolls:  func() (*sql.DB, error) { return connectSQLite(file, nil) },
		lock:       func(ctx context.Context, fn func() error) error { return fileLock(ctx, file, fn) },
		trimWAL:    newWAL(file, db).trim,
	}, nil
}

// connectSQLite opens a file, with at most one connection. users may be nil; otherwise closing the result closes it.
func connectSQLite(file string, users *usersLock, pragmas ...string) (*sql.DB, error) {
	settings := url.Values{"_txlock": {"immediate"}, "_pragma": append([]string{
		busyTimeout(lockWait),
		"journal_mode(WAL)",
		"synchronous(FULL)", // if a power cut undid a commit, a ratchet step would be used twice
		"foreign_keys(ON)",
		"secure_delete(ON)",  // see sqlite_wipe.go
		"temp_store(MEMORY)", // a container may have no writable temporary directory
		"journal_size_limit(" + strconv.Itoa(maxWALSize) + ")", // the log shrinks again after a large transaction
	}, pragmas...)}
	connector, err := sqlite.NewConnector("file:" + url.PathEscape(file) + "?" + settings.Encode())
	if err != nil {
		return nil, err
	}
	db := sql.OpenDB(sqliteConnector{connector, newTranslator(), users})
	db.SetMaxOpenConns(1)
	return db, nil
}

func fileLock(ctx context.Context, database string, fn func() error) error {
	f, err := openBeside(database, ".migrate")
	if err != nil {
		return err
	}
	defer f.Close()
	for {
		err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		if err == nil {
			return fn()
		}
		if !errors.Is(err, syscall.EWOULDBLOCK) && !errors.Is(err, syscall.EINTR) {
			return err
		}
		select {
		case <-time.After(migrationRetry):
		case <-ctx.Done():
			return fmt.Errorf("waiting for another node's migration: %w", ctx.Err())
		}
	}
}
