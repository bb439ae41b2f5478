package database

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"hash/maphash"
	"reflect"
	"strings"
	"unicode/utf8"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
)

// Untrusted text reaches the store in many ways: names of people and groups, JIDs, message IDs. Postgres rejects text
// that contains NUL or isn't valid UTF-8, even as a parameter of a read. So all text is sanitized as it enters the
// driver, whether the statement is ours or whatsmeow's.

// connector opens connections that sanitize text and set the isolation level (see connection).
type connector struct{ driver.Connector }

// Connect opens a connection.
func (c connector) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := c.Connector.Connect(ctx)
	if c, ok := conn.(*stdlib.Conn); ok {
		return connection{c}, err
	}
	return conn, err
}

// connection is a connection to Postgres.
type connection struct{ *stdlib.Conn }

// CheckNamedValue sanitizes the text in a parameter.
func (c connection) CheckNamedValue(v *driver.NamedValue) error {
	switch value := v.Value.(type) {
	case string:
		v.Value = SanitizeText(value)
	case *string:
		if value != nil {
			v.Value = SanitizeText(*value)
		}
	case []string:
		clean := make([]string, len(value))
		for i, text := range value {
			clean[i] = SanitizeText(text)
		}
		v.Value = clean
	case driver.Valuer: // such as a JID
		if p := reflect.ValueOf(value); p.Kind() == reflect.Pointer && p.IsNil() {
			break
		}
		inner, err := value.Value()
		if err != nil {
			return err
		}
		if text, ok := inner.(string); ok {
			v.Value = SanitizeText(text)
		}
	}
	return c.Conn.CheckNamedValue(v)
}

// SanitizeText replaces every NUL and every invalid UTF-8 byte, which Postgres would reject.
func SanitizeText(text string) string {
	if strings.IndexByte(text, 0) < 0 && utf8.ValidString(text) {
		return text
	}
	return strings.ReplaceAll(strings.ToValidUTF8(text, "\uFFFD"), "\x00", "\uFFFD")
}

// BeginTx begins a READ COMMITTED transaction, whatever the default of the role or database. This package relies on
// that level: a statement that waited for a fence must see the fence's new state.
func (c connection) BeginTx(ctx context.Context, opts driver.TxOptions) (driver.Tx, error) {
	if opts.Isolation == driver.IsolationLevel(sql.LevelDefault) {
		opts.Isolation = driver.IsolationLevel(sql.LevelReadCommitted)
	}
	return c.Conn.BeginTx(ctx, opts)
}

// ExecContext retries a statement after a conflict, unless it is part of a transaction.
func (c connection) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (result driver.Result, err error) {
	args = c.withExecMode(ctx, query, args)
	err = c.retryOnConflict(ctx, func() error {
		result, err = c.Conn.ExecContext(ctx, query, args)
		return err
	})
	return result, err
}

// QueryContext retries like ExecContext. By the time it returns, pgx has read the first row, and with it any conflict.
func (c connection) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (rows driver.Rows, err error) {
	args = c.withExecMode(ctx, query, args)
	err = c.retryOnConflict(ctx, func() error {
		rows, err = c.Conn.QueryContext(ctx, query, args)
		return err
	})
	return rows, err
}

// Typed marks the context of a statement whose parameters have Postgres types that match their Go types.
func Typed(ctx context.Context) context.Context { return context.WithValue(ctx, typedKey{}, true) }

type typedKey struct{}

// withExecMode returns arguments that make pgx run a typed statement in one round trip if the connection hasn't seen it
// before. By default pgx would prepare it first, which only pays off from the second use on.
func (c connection) withExecMode(ctx context.Context, query string, args []driver.NamedValue) []driver.NamedValue {
	if ctx.Value(typedKey{}) == nil {
		return args
	}
	data := c.Conn.Conn().PgConn().CustomData()
	seen, _ := data[seenStatementsKey].(map[uint64]bool)
	id := maphash.String(statementSeed, query)
	if seen[id] {
		return args
	}
	if seen == nil || len(seen) >= maxSeen {
		seen = make(map[uint64]bool)
		data[seenStatementsKey] = seen
	}
	seen[id] = true
	return append([]driver.NamedValue{{Value: pgx.QueryExecModeExec}}, args...)
}

var statementSeed = maphash.MakeSeed()

const (
	seenStatementsKey = "seen statements"
	maxSeen           = 512 // as many as pgx keeps prepared
)

// retryOnConflict calls run again after each conflict, unless the connection is in a transaction.
func (c connection) retryOnConflict(ctx context.Context, run func() error) error {
	for attempt := 1; ; attempt++ {
		err := run()
		if err == nil || !IsConflict(err) || c.Conn.Conn().PgConn().TxStatus() != 'I' || !WaitBeforeRetry(ctx, attempt) {
			return err
		}
	}
}
