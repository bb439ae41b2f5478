package database

import (
	"context"
	"database/sql/driver"
	"testing"
)

// A list statement that fails must not leave its transaction open. SQLite has one connection for all writes, so
// whatever came next would never be committed.

const putChildren = "INSERT INTO children (parent) SELECT parent FROM unnest($1::bigint[]) AS v (parent)"

func openParentChildDB(t *testing.T) *DB {
	db, err := Open(context.Background(), Config{URL: "sqlite:" + t.TempDir() + "/store.db"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	for _, statement := range []string{
		"CREATE TABLE parents (id INTEGER PRIMARY KEY)",
		"CREATE TABLE children (parent INTEGER REFERENCES parents (id) DEFERRABLE INITIALLY DEFERRED)", // checked at commit
	} {
		if _, err := db.Exec(statement); err != nil {
			t.Fatal(err)
		}
	}
	return db
}

// assertCommits writes a row, and checks that another connection sees it and no children.
func assertCommits(t *testing.T, db *DB) {
	if _, err := db.Exec("INSERT INTO parents (id) VALUES (1)"); err != nil {
		t.Fatal(err)
	}
	others, err := db.OpenPolls()
	if err != nil {
		t.Fatal(err)
	}
	defer others.Close()
	var parents, children int
	if err := others.QueryRow("SELECT (SELECT count(*) FROM parents), (SELECT count(*) FROM children)").Scan(&parents, &children); err != nil {
		t.Fatal(err)
	}
	if parents != 1 || children != 0 {
		t.Errorf("another connection sees %d parents and %d children, want 1 and 0", parents, children)
	}
}

func TestListStatementRollsBackAfterFailedCommit(t *testing.T) {
	db := openParentChildDB(t)
	if _, err := db.Exec(putChildren, []int64{1, 2}); err == nil {
		t.Fatal("children without parents were stored")
	}
	assertCommits(t, db)
}

// cancelingConn cancels the caller's context during the first statement. Like SQLite's driver, it then returns the
// context's error, although the statement was executed.
type cancelingConn struct {
	driverConn
	cancel context.CancelFunc
}

func (l cancelingConn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	result, err := l.driverConn.ExecContext(ctx, query, args)
	l.cancel()
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return result, err
}

func TestListStatementRollsBackAfterCancel(t *testing.T) {
	db := openParentChildDB(t)
	conn, err := db.Conn(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	err = conn.Raw(func(c any) error {
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		lite := c.(sqliteConn)
		lite.driverConn = cancelingConn{lite.driverConn, cancel}
		_, err := lite.ExecContext(ctx, putChildren, []driver.NamedValue{{Ordinal: 1, Value: []int64{1, 2}}})
		return err
	})
	if err == nil {
		t.Error("the statement succeeded although its context was canceled")
	}
	if err := conn.Close(); err != nil {
		t.Fatal(err)
	}
	assertCommits(t, db)
}

func TestSQLiteKeepsItsReadConnectionsOpen(t *testing.T) {
	db, err := Open(t.Context(), Config{URL: "sqlite:" + t.TempDir() + "/store.db"})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	var release []func() error
	for range readConns {
		conn, err := db.Reads.Conn(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		release = append(release, conn.Close)
	}
	for _, release := range release {
		_ = release()
	}
	if idle := db.Reads.Stats().Idle; idle != readConns {
		t.Errorf("%d connections stay open, want %d", idle, readConns)
	}
}
