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

// A conviction records that a cliente's data crashed a process. It isn't protected by the fence, because it is written
// on behalf of the dead process. The next owner may have raised the fence already, and the write would be refused just
// when it is needed. That is safe: a conviction is true whoever owns the cliente, repeating it has no effect, and a
// false one could at worst cause a rest. Only the owner can end a rest early, and that write is fenced.

//go:embed statements/convict.sql
var convictSQL string

const (
	// MinQuarantine is how long a cliente rests after its first crash. Each further crash doubles it.
	MinQuarantine = 10 * time.Minute
	// MaxQuarantine is the maximum duration of a rest.
	MaxQuarantine = 24 * time.Hour
	// QuarantineMemory is how long after a rest another crash still counts as a further one.
	QuarantineMemory = 24 * time.Hour
	// maxCause is the maximum length of a stored cause, in bytes.
	maxCause = 500
)

// Crash is the death of a process, and the cliente that caused it.
type Crash struct {
	Cliente ownership.Cliente
	Process ownership.Process // the process that died
	Ago     time.Duration     // time since the crash
	Cause   string            // description
}

// QuarantineStore records convictions. It runs no migrations, because the dead process has already run them.
type QuarantineStore struct{ db *database.DB }

// NewQuarantineStore returns a QuarantineStore that uses the connections of db.
func NewQuarantineStore(db *database.DB) *QuarantineStore { return &QuarantineStore{db} }

// OpenQuarantineStore opens a QuarantineStore with connections of its own. It checks for a pooler right away, but otherwise
// connects on first use.
func OpenQuarantineStore(cfg database.Config) (*QuarantineStore, error) {
	cfg.MaxConns = 2
	ctx, cancel := context.WithTimeout(context.Background(), database.HostTimeout)
	defer cancel()
	db, err := database.Open(ctx, cfg)
	if err != nil {
		return nil, err
	}
	return &QuarantineStore{db}, nil
}

// Close closes the connections.
func (s *QuarantineStore) Close() error { return s.db.Close() }

// Convict records a crash and returns how long the cliente rests from now on. It returns 0 if the rest is already over,
// or the crash was recorded before.
func (s *QuarantineStore) Convict(ctx context.Context, crash Crash) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, database.AnswerTime)
	defer cancel()
	var left int64
	err := s.db.QueryRowContext(ctx, convictSQL,
		int64(crash.Cliente), crash.Process.Incarnation, crash.Process.Node, cleanCause(crash.Cause),
		MinQuarantine.Microseconds(), max(0, crash.Ago).Microseconds(), MaxQuarantine.Microseconds(), QuarantineMemory.Microseconds()).Scan(&left)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, nil
	}
	return max(0, time.Duration(left)*time.Microsecond), err
}

// cleanCause returns text without what a database refuses (NUL, invalid UTF-8), cut to maxCause bytes.
func cleanCause(text string) string {
	text = strings.ToValidUTF8(strings.ReplaceAll(text, "\x00", ""), "")
	return strings.ToValidUTF8(text[:min(len(text), maxCause)], "")
}
