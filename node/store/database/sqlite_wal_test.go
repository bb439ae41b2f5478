package database

import (
	"context"
	"os"
	"sync"
	"testing"
	"time"
)

func TestWALIsTruncatedUnderConstantReads(t *testing.T) {
	file, ctx := t.TempDir()+"/store.db", context.Background()
	db, err := Open(ctx, Config{URL: "sqlite:" + file})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.Exec("CREATE TABLE payloads (id INTEGER PRIMARY KEY, payload BLOB); CREATE TABLE more (id INTEGER)"); err != nil {
		t.Fatal(err)
	}
	quit := make(chan struct{})
	var reads sync.WaitGroup
	defer reads.Wait()
	defer close(quit)
	reading := make(chan struct{}, 1)
	reads.Go(func() {
		end := func() error { return nil }
		for {
			rows, err := db.Reads.Query("SELECT name FROM sqlite_master") // begins before the last one ends
			if err != nil || !rows.Next() {
				t.Error(err)
				return
			}
			time.Sleep(20 * time.Millisecond) // as long as a read may take
			_ = end()
			end = rows.Close
			select {
			case reading <- struct{}{}:
			case <-quit:
				_ = end()
				return
			default:
			}
		}
	})
	<-reading
	length := func() int64 {
		info, err := os.Stat(file + "-wal")
		if err != nil {
			t.Fatal(err)
		}
		return info.Size()
	}
	for written, before := 0, int64(0); written < 20*maxWALSize; written += 1 << 20 {
		if _, err := db.Exec("REPLACE INTO payloads (id, payload) VALUES (1, zeroblob(1 << 20))"); err != nil {
			t.Fatal(err)
		}
		db.TrimWAL(ctx)
		if now := length(); now < before {
			return
		} else {
			before = now
		}
	}
	t.Errorf("the log has %d bytes", length())
}
