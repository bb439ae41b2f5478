package database

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// wipeFixture is a SQLite file in which the rows of the owners KEPT and GONE are interleaved.
type wipeFixture struct {
	*DB
	t *testing.T
}

// openWipeFixture opens a file without adding rows.
func openWipeFixture(t *testing.T, url string) wipeFixture {
	t.Helper()
	db, err := Open(t.Context(), Config{URL: url})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return wipeFixture{db, t}
}

func newWipeFixture(t *testing.T, pragma string) wipeFixture {
	t.Helper()
	f := openWipeFixture(t, "sqlite:"+filepath.Join(t.TempDir(), "store.db"))
	f.exec(pragma + "; CREATE TABLE t (owner TEXT, number TEXT, body TEXT, PRIMARY KEY (owner, number)); CREATE INDEX i ON t (number); BEGIN")
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 4000 {
		owner, words := []string{"KEPT", "GONE"}[random.IntN(2)], random.IntN(100)
		if i%100 == 0 {
			words = 3000 // spans several pages
		}
		f.exec("INSERT INTO t VALUES ($1, $2, $3)", owner, fmt.Sprint(random.Int64(), owner), strings.Repeat(owner+" ", words))
	}
	f.exec("COMMIT")
	return f
}

func (f wipeFixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f wipeFixture) exec(statement string, args ...any) {
	f.t.Helper()
	if _, err := f.ExecContext(f.t.Context(), statement, args...); err != nil {
		f.t.Fatal(err)
	}
}

func (f wipeFixture) text(query string) (text string) {
	f.t.Helper()
	if err := f.QueryRowContext(f.t.Context(), query).Scan(&text); err != nil {
		f.t.Fatal(err)
	}
	return text
}

// traces counts the occurrences of GONE in the file and its log.
func (f wipeFixture) traces() (n int) {
	f.t.Helper()
	for _, suffix := range []string{"", "-wal"} {
		content, err := os.ReadFile(string(f.File) + suffix)
		if err != nil {
			f.t.Fatal(err)
		}
		n += bytes.Count(content, []byte("GONE"))
	}
	return n
}

func (f wipeFixture) checksum() [sha256.Size]byte {
	return sha256.Sum256([]byte(f.text("SELECT group_concat(number || body ORDER BY number) FROM t WHERE owner = 'KEPT'")))
}

func TestWipeRemovesEveryCopyOfDeletedRows(t *testing.T) {
	t.Parallel()
	for name, pragma := range map[string]string{"this release": "SELECT 1", "an earlier release": "PRAGMA secure_delete = OFF"} {
		t.Run("deleted by "+name, func(t *testing.T) {
			t.Parallel()
			f := newWipeFixture(t, pragma)
			before := f.checksum()
			f.exec("DELETE FROM t WHERE owner = 'GONE'; PRAGMA secure_delete = ON; PRAGMA wal_checkpoint(TRUNCATE)")
			if f.traces() == 0 {
				t.Error("the deletion and a checkpoint have left nothing to wipe")
			}
			if err := f.Wipe(t.Context()); err != nil {
				t.Fatal(err)
			}
			if n := f.traces(); n > 0 {
				t.Errorf("%d traces are left", n)
			}
			if result := f.text("PRAGMA integrity_check"); result != "ok" || f.checksum() != before {
				t.Errorf("the other rows have changed; the integrity check says %s", result)
			}
		})
	}
}

func TestWipeKeepsRowsThatAreWrittenIntoPagesThatWereFree(t *testing.T) {
	t.Parallel()
	f := newWipeFixture(t, "PRAGMA secure_delete = OFF")
	f.exec("DELETE FROM t WHERE owner = 'GONE'")
	var all []uint32
	for number := uint32(2); fmt.Sprint(number-1) != f.text("PRAGMA page_count"); number++ {
		all = append(all, number)
	}
	f.exec("INSERT INTO t SELECT owner, number || ' again', body FROM t LIMIT 1000")
	before := f.checksum()
	if err := f.clearPages(t.Context(), all); err != nil {
		t.Fatal(err)
	}
	if result := f.text("PRAGMA integrity_check"); result != "ok" || f.checksum() != before {
		t.Errorf("the rows have changed; the integrity check says %s", result)
	}
}

func TestWipeDoesNotSucceedWhileAReaderUsesTheLog(t *testing.T) {
	t.Parallel()
	f := newWipeFixture(t, "SELECT 1")
	rows, err := f.Reads.QueryContext(t.Context(), "SELECT body FROM t")
	if err != nil || !rows.Next() {
		t.Fatal(err)
	}
	defer rows.Close()
	f.exec("DELETE FROM t WHERE owner = 'GONE'")
	ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
	defer cancel()
	if err := f.Wipe(ctx); err == nil {
		t.Error("Wipe succeeded although the reader still sees the deleted rows")
	}
	if err := errors.Join(rows.Close(), f.Wipe(t.Context())); err != nil || f.traces() > 0 {
		t.Errorf("after the read: %v, with %d traces", err, f.traces())
	}
	if got := f.text("PRAGMA busy_timeout"); got != fmt.Sprint(lockWait.Milliseconds()) {
		t.Errorf("writes now wait %s ms for a lock", got)
	}
}

func TestWipeRejectsAFileWithPagesThatItDoesNotKnow(t *testing.T) {
	t.Parallel()
	f := newWipeFixture(t, "PRAGMA auto_vacuum = FULL; VACUUM")
	if err := f.Wipe(t.Context()); !errors.Is(err, errPageFormat) {
		t.Errorf("got %v, want %v", err, errPageFormat)
	}
}

func TestRepeatedWipesGetAQuarterOfTheTime(t *testing.T) {
	t.Parallel()
	const pass = 4 * time.Second
	var budget wipeBudget
	start := time.Now()
	now, busy := start, time.Duration(0)
	for ; now.Sub(start) < time.Hour; busy += pass {
		delay := budget.delay(now)
		if busy < wipeBurst && delay > 0 {
			t.Fatalf("a wipe waits %v after only %v of work", delay, busy)
		}
		now = now.Add(delay + pass)
		budget.spend(now.Add(-pass), now)
	}
	if busy < 15*time.Minute || busy > 16*time.Minute {
		t.Errorf("wipes ran for %v of an hour", busy)
	}
}
