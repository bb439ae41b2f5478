package admin

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"strings"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// A quarantine records that an account's data crashed a process. The write isn't fenced, because it is made on behalf
// of the dead process: the next owner may have raised the fence already, and the write would be rejected just when it
// is needed. That is safe. The record is true whoever owns the account, repeating it has no effect, and a false one
// could at worst cause a quarantine. Only the owner can end a quarantine early, and that write is fenced.

//go:embed statements/quarantine.sql
var quarantineSQL string

const (
	// MinQuarantine is the length of an account's first quarantine. Each further crash doubles it.
	MinQuarantine = 10 * time.Minute
	// MaxQuarantine is the maximum length of a quarantine.
	MaxQuarantine = 24 * time.Hour
	// QuarantineMemory is how long after a quarantine another crash still counts as a repeat.
	QuarantineMemory = 24 * time.Hour
	// maxCause is the maximum length of a stored cause, in bytes.
	maxCause = 500
)

// Crash describes a crash of a process, and the account that caused it.
type Crash struct {
	Cliente ownership.Cliente
	Process ownership.Process // the process that died
	Ago     time.Duration     // time since the crash
	Cause   string            // description
}

// QuarantineStore records quarantines. It runs no migrations, because the crashed process has already run them.
type QuarantineStore struct{ db *database.DB }

// NewQuarantineStore returns a QuarantineStore that uses the connections of db.
func NewQuarantineStore(db *database.DB) *QuarantineStore { return &QuarantineStore{db} }

// OpenQuarantineStore opens a QuarantineStore with connections of its own. It checks for a pooler right away, but otherwise
// connects on first use.
func OpenQuarantineStore(cfg database.Config) (*QuarantineStore, error) {
	cfg.MaxConns = 2
	ctx, cancel := context.WithTimeout(context.Background(), 2*database.HostTimeout) // to choose a host, and to connect to it
	defer cancel()
	db, err := database.Open(ctx, cfg)
	if err != nil {
		return nil, err
	}
	return &QuarantineStore{db}, nil
}

// Close closes the connections.
func (s *QuarantineStore) Close() error { return s.db.Close() }

// Quarantine records a crash and returns the remaining time of the account's quarantine. It returns 0 if the quarantine
// is already over, or the crash was recorded before.
func (s *QuarantineStore) Quarantine(ctx context.Context, crash Crash) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, database.StatementTimeout)
	defer cancel()
	var remaining int64
	err := s.db.QueryRowContext(ctx, quarantineSQL,
		int64(crash.Cliente), crash.Process.Incarnation, crash.Process.Node, sanitizeCause(crash.Cause),
		MinQuarantine.Microseconds(), max(0, crash.Ago).Microseconds(), MaxQuarantine.Microseconds(), QuarantineMemory.Microseconds(),
	).Scan(&remaining)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, nil
	}
	return max(0, time.Duration(remaining)*time.Microsecond), err
}

// sanitizeCause removes NUL and invalid UTF-8, which a database rejects, and truncates text to maxCause bytes.
func sanitizeCause(text string) string {
	text = strings.ToValidUTF8(strings.ReplaceAll(text, "\x00", ""), "")
	return strings.ToValidUTF8(text[:min(len(text), maxCause)], "")
}
