package database

import (
	"context"
	"database/sql/driver"
	"encoding/json"
	"errors"
	"fmt"
)

// sqliteConnector opens SQLite connections that accept statements written for Postgres.
type sqliteConnector struct {
	driver.Connector
	translator *translator
	users      *usersLock // may be nil
}

// Close is called when the database is closed.
func (c sqliteConnector) Close() error {
	if c.users == nil {
		return nil
	}
	return c.users.Close()
}

// driverConn is the set of driver interfaces that SQLite's connections implement.
type driverConn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ConnPrepareContext
	driver.ExecerContext
	driver.QueryerContext
	driver.Pinger
	driver.SessionResetter
	driver.Validator
}

type sqliteConn struct {
	driverConn
	translator *translator
	prepared   statementCache
}

// Connect opens a connection.
func (c sqliteConnector) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	lite, ok := conn.(driverConn)
	if !ok {
		return nil, fmt.Errorf("SQLite's driver has changed: %T", conn)
	}
	if err := keepPlans(conn); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return sqliteConn{lite, c.translator, newStatementCache(lite)}, nil
}

// Close closes the connection and its prepared statements.
func (c sqliteConn) Close() error {
	c.prepared.close()
	return c.driverConn.Close()
}

// CheckNamedValue also accepts lists.
func (sqliteConn) CheckNamedValue(v *driver.NamedValue) error {
	if listLen(v.Value) >= 0 {
		return nil
	}
	return driver.ErrSkip
}

// QueryContext executes a statement that returns rows.
func (c sqliteConn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	stmt := c.translator.translate(query)
	args, err := encodeLists(args)
	if err != nil {
		return nil, err
	}
	if stmt.before != "" {
		if _, err := c.prepared.exec(ctx, stmt.before, args); err != nil {
			return nil, err
		}
	}
	return c.prepared.query(ctx, stmt.text, args)
}

// ExecContext executes a statement that returns no rows.
func (c sqliteConn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	stmt := c.translator.translate(query)
	if stmt.each {
		return c.execEach(ctx, stmt, args)
	}
	args, err := encodeLists(args)
	if err != nil {
		return nil, err
	}
	if stmt.before != "" {
		if _, err := c.prepared.exec(ctx, stmt.before, args); err != nil {
			return nil, err
		}
	}
	return c.prepared.exec(ctx, stmt.text, args)
}

// execEach executes a statement once for each element of its lists, which must have the same length. Either all
// executions take effect, or none does.
func (c sqliteConn) execEach(ctx context.Context, stmt statement, args []driver.NamedValue) (_ driver.Result, err error) {
	n := 0
	for _, arg := range args {
		n = max(n, listLen(arg.Value))
	}
	if n > 1 || n == 1 && stmt.before != "" {
		uncancelable := context.WithoutCancel(ctx) // if ctx ended now, an executed statement would look like a failed one
		if _, err := c.prepared.exec(uncancelable, "SAVEPOINT each", nil); err != nil {
			return nil, err
		}
		defer func() {
			if err == nil {
				_, err = c.prepared.exec(uncancelable, "RELEASE each", nil)
			}
			if err != nil { // SQLite keeps the transaction open, even after a failed commit
				_, _ = c.driverConn.ExecContext(uncancelable, "ROLLBACK TO each; RELEASE each", nil)
			}
		}()
	}
	var total int64
	rowArgs := make([]driver.NamedValue, len(args))
	for i := range n {
		for j, arg := range args {
			rowArgs[j] = arg
			rowArgs[j].Value = listElement(arg.Value, i)
		}
		if stmt.before != "" {
			if _, err := c.prepared.exec(ctx, stmt.before, rowArgs); err != nil {
				return nil, err
			}
		}
		result, err := c.prepared.exec(ctx, stmt.text, rowArgs)
		if err != nil {
			return nil, err
		}
		rows, err := result.RowsAffected()
		if err != nil {
			return nil, err
		}
		total += rows
	}
	return driver.RowsAffected(total), nil
}

// listLen returns the length of a list, or -1 if v isn't one.
func listLen(v any) int {
	switch list := v.(type) {
	case []string:
		return len(list)
	case []int64:
		return len(list)
	case []bool:
		return len(list)
	case [][]byte:
		return len(list)
	}
	return -1
}

// listElement returns element i of a list, or v itself if it isn't one.
func listElement(v any, i int) any {
	switch list := v.(type) {
	case []string:
		return list[i]
	case []int64:
		return list[i]
	case []bool:
		return list[i]
	case [][]byte:
		return list[i]
	}
	return v
}

// encodeLists returns the parameters with lists encoded as JSON.
func encodeLists(args []driver.NamedValue) ([]driver.NamedValue, error) {
	for i, arg := range args {
		if listLen(arg.Value) < 0 {
			continue
		}
		text, err := json.Marshal(arg.Value)
		if err != nil {
			return nil, err
		}
		args[i].Value = string(text)
	}
	return args, nil
}
