package database

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

// ErrorClass is the class of a database error. It decides how the error is handled.
type ErrorClass uint8

const (
	// Unexpected is any error that fits no other class.
	Unexpected ErrorClass = iota
	// Unavailable means that the database is unreachable or cannot execute statements, for example because its disk is
	// full or it is read-only.
	Unavailable
	// BadValue means that the database rejects a value: SQLSTATE classes 21, 22, 23 and 54, or a value that is too big.
	BadValue
	// Conflict means that a transaction was aborted in favour of others and may be retried: SQLSTATE class 40.
	Conflict
)

// Classify returns the class of an error.
func Classify(err error) ErrorClass {
	var pg *pgconn.PgError
	var lite *sqlite.Error
	switch {
	case isPoolerFull(err):
		return Unavailable
	case errors.As(err, &pg):
		return classifyPostgres(pg.Code)
	case errors.As(err, &lite):
		return classifySQLite(lite.Code())
	case isEncodingError(err):
		return BadValue
	case isConnectionError(err):
		return Unavailable
	}
	return Unexpected
}

// IsOwnFault reports whether the database has caused an error, and not a value or the code within a transaction.
func IsOwnFault(err error) bool {
	isFromServer := errors.As(err, new(*pgconn.PgError)) || errors.As(err, new(*sqlite.Error))
	return Classify(err) == Unavailable || isFromServer && Classify(err) != BadValue
}

// classifyPostgres classifies a SQLSTATE (https://www.postgresql.org/docs/current/errcodes-appendix.html).
func classifyPostgres(code string) ErrorClass {
	if len(code) != 5 {
		return Unexpected
	}
	switch code[:2] {
	case "08", // connection
		"25", // read-only, idle too long
		"28", // login rejected
		"3D", // the database does not exist
		"53", // disk full, out of memory, too many connections
		"55", // locked
		"57", // shutdown, cancelled
		"58": // I/O error
		return Unavailable
	case "21", // the same row twice in one statement
		"22", // data
		"23", // constraints
		"54": // too long for an index
		return BadValue
	case "40":
		return Conflict
	}
	if code == "42501" { // insufficient_privilege
		return Unavailable
	}
	return Unexpected
}

// classifySQLite classifies a result code (https://www.sqlite.org/rescode.html).
func classifySQLite(code int) ErrorClass {
	if code == sqlite3.SQLITE_CONSTRAINT_TRIGGER { // raised by a trigger that someone added
		return Unexpected
	}
	switch code & 0xff {
	case sqlite3.SQLITE_TOOBIG, sqlite3.SQLITE_CONSTRAINT, sqlite3.SQLITE_MISMATCH:
		return BadValue
	case sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED, sqlite3.SQLITE_READONLY, sqlite3.SQLITE_IOERR, sqlite3.SQLITE_FULL,
		sqlite3.SQLITE_CANTOPEN, sqlite3.SQLITE_PROTOCOL, sqlite3.SQLITE_NOMEM, sqlite3.SQLITE_PERM,
		sqlite3.SQLITE_AUTH, sqlite3.SQLITE_INTERRUPT:
		return Unavailable
	}
	return Unexpected
}

// isConnectionError reports whether an error that didn't come from the database server is due to the connection.
func isConnectionError(err error) bool {
	var network net.Error
	var connect *pgconn.ConnectError
	if errors.As(err, &network) || errors.As(err, &connect) || pgconn.Timeout(err) || pgconn.SafeToRetry(err) {
		return true
	}
	for _, known := range []error{io.EOF, io.ErrUnexpectedEOF, net.ErrClosed, driver.ErrBadConn, sql.ErrConnDone, sql.ErrTxDone,
		context.DeadlineExceeded, context.Canceled} {
		if errors.Is(err, known) {
			return true
		}
	}
	for _, known := range []string{"closed pool", "database is closed", "conn closed"} { // neither package has a sentinel
		if strings.Contains(err.Error(), known) {
			return true
		}
	}
	return false
}

// IsConnectError reports whether a statement never ran because no connection could be made.
func IsConnectError(err error) bool {
	var connect *pgconn.ConnectError
	return errors.As(err, &connect)
}

// isEncodingError reports whether the driver failed to encode a value, such as a number that is too large.
func isEncodingError(err error) bool { // neither has a sentinel
	return strings.Contains(err.Error(), "unable to encode") || strings.Contains(err.Error(), "sql: converting argument")
}

const (
	// maxRetries limits the retries of a transaction. After that many conflicts in a row, something else is wrong.
	maxRetries = 20
	retryDelay = 2 * time.Millisecond // multiplied by the number of the attempt
)

// WaitBeforeRetry waits for a random delay that grows with attempt. It returns false if the retries are used up or ctx
// has ended.
func WaitBeforeRetry(ctx context.Context, attempt int) bool {
	if attempt > maxRetries {
		return false
	}
	timer := time.NewTimer(rand.N(time.Duration(attempt) * retryDelay))
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// IsConflict reports whether err is a conflict, after which the transaction may be retried.
func IsConflict(err error) bool { return err != nil && Classify(err) == Conflict }

// IsCode reports whether err is a Postgres error with this SQLSTATE.
func IsCode(err error, code string) bool {
	var e *pgconn.PgError
	return errors.As(err, &e) && e.Code == code
}

// IsUnusable reports whether an error at startup means that the file is damaged or isn't a database, that Postgres is too old, or
// that a migration blocks the database.
func IsUnusable(err error) bool {
	return isDamage(err) || errors.Is(err, errOldPostgres) || errors.Is(err, ErrMigrated) || errors.Is(err, ErrMigrationIncomplete)
}

// isDamage reports whether SQLite has found its file damaged.
func isDamage(err error) bool {
	var lite *sqlite.Error
	if !errors.As(err, &lite) {
		return false
	}
	code := lite.Code() & 0xff // the higher bits only add detail
	return code == sqlite3.SQLITE_NOTADB || code == sqlite3.SQLITE_CORRUPT
}
