package database

import (
	"database/sql/driver"
	"fmt"
	"reflect"

	"modernc.org/libc"
	sqlite3 "modernc.org/sqlite/lib"
)

// keepPlans turns on SQLite's query planner stability guarantee for a new connection. Without it, the planner looks at the values of some
// parameters, and SQLite then compiles the statement again for every execution, which takes longer than most of our statements run.
// As on Postgres, a statement must therefore name a partial index's condition with literals.
//
// SQLite has no pragma for this setting and the driver has no option, so the connection's handle is read by reflection.
func keepPlans(conn driver.Conn) error {
	handle := reflect.Indirect(reflect.ValueOf(conn)).FieldByName("db")
	if handle.Kind() != reflect.Uintptr {
		return fmt.Errorf("SQLite's driver has changed: %T has no handle", conn)
	}
	tls := libc.NewTLS()
	defer tls.Close()
	args := libc.NewVaList(int32(1), uintptr(0)) // the new value, and no place for the result
	defer libc.Xfree(tls, args)
	if code := sqlite3.Xsqlite3_db_config(tls, uintptr(handle.Uint()), sqlite3.SQLITE_DBCONFIG_ENABLE_QPSG, args); code != sqlite3.SQLITE_OK {
		return fmt.Errorf("configuring SQLite's query planner: error %d", code)
	}
	return nil
}
