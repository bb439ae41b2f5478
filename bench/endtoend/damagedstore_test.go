package endtoend_test

import (
	"database/sql"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
)

// damageTable overwrites the start of a table's first page, in a SQLite file that isn't in use.
func (f *fixture) damageTable(path, table string) {
	db, err := sql.Open("sqlite", path)
	f.must(err)
	var offset int64
	err = db.QueryRow("SELECT (rootpage - 1) * page_size FROM sqlite_schema, pragma_page_size WHERE name = ?", table).Scan(&offset)
	f.must(errors.Join(err, db.Close()))

	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	f.must(err)
	_, err = file.WriteAt(make([]byte, 512), offset)
	f.must(errors.Join(err, file.Close()))
}

func TestDamagedSQLitePageIsReported(t *testing.T) {
	t.Parallel()
	const advice = "'session-manager manual backups'"
	dir := t.TempDir()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true, StoreDir: dir}).withOutbox()
	_, err := f.node.Terminate(waitCtx(t))
	f.must(err)
	f.damageTable(filepath.Join(dir, "store.db"), "whatsmeow_sessions")
	f.must(f.node.Start(waitCtx(t)))

	var got struct {
		Code, Message string
		Retryable     bool
	}
	for range 2 { // the first failure also ends the account's connection
		f.call("POST", "/send", textTo(f.ana, "hola"), http.StatusInternalServerError, &got)
		if got.Code != "STORE_DAMAGED" || got.Retryable || !strings.Contains(got.Message, advice) {
			t.Errorf("a send: got %+v, want a final error that points to the restore", got)
		}
	}

	// Intact tables still work, and that doesn't end the report.
	f.call("GET", "/chats", nil, http.StatusOK, nil)
	f.enqueue(textTo(f.ana, "next week", nextWeek()))
	f.call("GET", "/readyz", nil, http.StatusServiceUnavailable, &got)
	if !strings.Contains(got.Message, advice) {
		t.Errorf("/readyz: got %q, want it to point to the restore", got.Message)
	}
	if n := strings.Count(f.node.Log(), `"the database is damaged"`); n != 1 || !strings.Contains(f.node.Log(), advice) {
		t.Errorf("the log reports the damage %d times, want once, with advice", n)
	}
}
