package database

import (
	"context"
	"database/sql/driver"

	"github.com/hashicorp/golang-lru/v2/simplelru"
)

// statementCache holds the most recently used prepared statements of one SQLite connection, because most take longer to
// parse than to execute. Like the connection, it isn't safe for concurrent use.
type statementCache struct {
	conn driverConn
	lru  *simplelru.LRU[string, *preparedStatement] // by text
}

type preparedStatement struct {
	driver.Stmt
	busy    bool // its rows are being read, so it can't be executed
	evicted bool // to be closed with its rows
}

// maxPrepared is more than the number of our statements. The text of some of whatsmeow's depends on the number of values.
const maxPrepared = 256

func newStatementCache(conn driverConn) statementCache {
	lru, err := simplelru.NewLRU(maxPrepared, func(_ string, s *preparedStatement) {
		if s.evicted = s.busy; !s.busy {
			_ = s.Close()
		}
	})
	if err != nil {
		panic(err) // the size is a constant above 0
	}
	return statementCache{conn, lru}
}

func (c statementCache) close() { c.lru.Purge() }

// get returns the prepared statement with that text, or nil if its rows are being read.
func (c statementCache) get(ctx context.Context, text string) (*preparedStatement, error) {
	if s, ok := c.lru.Get(text); ok {
		if s.busy {
			return nil, nil
		}
		return s, nil
	}
	stmt, err := c.conn.PrepareContext(ctx, text)
	if err != nil {
		return nil, err
	}
	s := &preparedStatement{Stmt: stmt}
	c.lru.Add(text, s)
	return s, nil
}

// exec executes a translated statement that returns no rows.
func (c statementCache) exec(ctx context.Context, text string, args []driver.NamedValue) (driver.Result, error) {
	s, err := c.get(ctx, text)
	switch {
	case err != nil:
		return nil, err
	case s == nil:
		return c.conn.ExecContext(ctx, text, args)
	}
	return s.Stmt.(driver.StmtExecContext).ExecContext(ctx, args)
}

// query executes a translated statement that returns rows.
func (c statementCache) query(ctx context.Context, text string, args []driver.NamedValue) (driver.Rows, error) {
	s, err := c.get(ctx, text)
	switch {
	case err != nil:
		return nil, err
	case s == nil:
		return c.conn.QueryContext(ctx, text, args)
	}
	rows, err := s.Stmt.(driver.StmtQueryContext).QueryContext(ctx, args)
	if err != nil {
		return nil, err
	}
	s.busy = true
	return &preparedRows{rows, s}, nil
}

// preparedRows are the rows of a prepared statement.
type preparedRows struct {
	driver.Rows
	stmt *preparedStatement
}

// Close makes the statement available again.
func (r *preparedRows) Close() error {
	err := r.Rows.Close()
	if r.stmt.busy = false; r.stmt.evicted {
		r.stmt.evicted = false
		_ = r.stmt.Stmt.Close()
	}
	return err
}
