package database

import (
	"bufio"
	"bytes"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"session-manager/bench/testkit/testbin"
)

const (
	// These variables make the test binary act as a wipingProcess.
	wipeURLVariable    = "TEST_WIPE_URL"
	wipeWriterVariable = "TEST_WIPE_WRITER"

	// Each commit adds rowsPerCommit rows, and deletes all but the writer's latest rowsKept, so pages are constantly freed and reused.
	rowsPerCommit = 20
	rowsKept      = 500
)

func TestWipeKeepsCommittedRowsWhileProcessesWriteAndAreKilled(t *testing.T) {
	testbin.Slow(t)
	if url := os.Getenv(wipeURLVariable); url != "" {
		writeAndWipe(t, url)
		return
	}
	t.Parallel()

	url := "sqlite:" + filepath.Join(t.TempDir(), "store.db")
	f := openWipeFixture(t, url)
	f.exec("CREATE TABLE t (id TEXT PRIMARY KEY, writer INTEGER, number INTEGER, body BLOB); CREATE INDEX i ON t (writer, number)")
	f.must(f.Close())

	for range 20 {
		var processes []*wipingProcess
		for _, writer := range rand.Perm(3) {
			processes = append(processes, startWipingProcess(t, url, writer))
		}

		// The survivors take over the locks of a killed process. After the last kill, the next connection has to recover the log.
		for i, p := range processes {
			p.waitForWork(3 * (i + 1))
			time.Sleep(rand.N(50 * time.Millisecond)) // varies what the kill interrupts
			p.kill()
		}

		f := openWipeFixture(t, url)
		if result := f.text("PRAGMA integrity_check"); result != "ok" {
			t.Fatalf("the integrity check says %s", result)
		}
		for _, p := range processes {
			f.wantCommittedRows(p.writer, p.lastRow)
		}
		f.must(f.Close())
	}
}

// wantCommittedRows checks that a writer's latest rows are intact. The writer may have been killed between a commit and its report.
func (f wipeFixture) wantCommittedRows(writer, reported int) {
	f.t.Helper()
	var last, count int
	f.must(f.QueryRowContext(f.t.Context(), "SELECT max(number), count(*) FROM t WHERE writer = $1", writer).Scan(&last, &count))
	if last != reported && last != reported+rowsPerCommit || count != min(last, rowsKept) {
		f.t.Fatalf("writer %d has %d rows up to number %d, after it committed number %d", writer, count, last, reported)
	}

	for number := last - count + 1; number <= last; number++ {
		id, want := generateRow(writer, number)
		var got []byte
		err := f.QueryRowContext(f.t.Context(), "SELECT body FROM t WHERE id = $1", id).Scan(&got)
		if err != nil || !bytes.Equal(got, want) {
			f.t.Fatalf("row %d of writer %d is missing or has changed (error: %v)", number, writer, err)
		}
	}
}

// generateRow returns the same row in every process. The body has no zeros, so that clearing any of its bytes changes it.
func generateRow(writer, number int) (id string, body []byte) {
	random := rand.New(rand.NewPCG(uint64(writer), uint64(number)))
	size := 1 + random.IntN(500)
	if random.IntN(20) == 0 {
		size *= 80 // usually spans several pages
	}

	body = make([]byte, size)
	for i := range body {
		body[i] = byte(1 + random.IntN(255))
	}
	return fmt.Sprint(random.Uint64()), body
}

// wipingProcess is a child process that runs writeAndWipe.
type wipingProcess struct {
	t       *testing.T
	writer  int
	cmd     *exec.Cmd
	reports *bufio.Scanner

	wipes, commits int
	lastRow        int // the number of the last row whose commit was reported
}

func startWipingProcess(t *testing.T, url string, writer int) *wipingProcess {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), wipeURLVariable+"="+url, fmt.Sprint(wipeWriterVariable, "=", writer))
	output, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stderr = cmd.Stdout

	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test's context kills the process
	return &wipingProcess{t: t, writer: writer, cmd: cmd, reports: bufio.NewScanner(output)}
}

// readReport reads one line, and returns false if the process has ended. Any line but a report fails the test.
func (p *wipingProcess) readReport() bool {
	if !p.reports.Scan() {
		return false
	}

	if line := p.reports.Text(); line == "wiped" {
		p.wipes++
	} else if _, err := fmt.Sscanf(line, "committed %d", &p.lastRow); err == nil {
		p.commits++
	} else {
		p.t.Errorf("writer %d: %s", p.writer, line)
	}
	return true
}

// waitForWork waits until the process has reported n wipes and n commits.
func (p *wipingProcess) waitForWork(n int) {
	for p.wipes < n || p.commits < n {
		if !p.readReport() {
			p.t.Fatalf("writer %d has exited", p.writer)
		}
	}
}

// kill sends SIGKILL, and reads the remaining reports.
func (p *wipingProcess) kill() {
	_ = p.cmd.Process.Kill() // if the process has failed, its output says so
	for p.readReport() {
	}
	_ = p.cmd.Wait()
}

// writeAndWipe concurrently writes rows and wipes the file, as a node does, and prints each success. It runs until it is killed.
func writeAndWipe(t *testing.T, url string) {
	f := openWipeFixture(t, url)
	writer, err := strconv.Atoi(os.Getenv(wipeWriterVariable))
	f.must(err)

	// These are the steps of Wipe, without its long pauses while another process uses the log.
	go repeatAndReport(func() (string, error) {
		if err := f.clearAllPages(t.Context()); err != nil {
			return "", err
		}
		_, err := f.tryTruncateWAL(t.Context())
		return "wiped", err
	})

	// The count stays in memory, so that a lost commit leaves a gap instead of being repeated.
	var last int
	repeatAndReport(func() (string, error) {
		if last == 0 {
			if err := f.QueryRowContext(t.Context(), "SELECT coalesce(max(number), 0) FROM t WHERE writer = $1", writer).Scan(&last); err != nil {
				return "", err
			}
		}

		if err := f.commitRowsAfter(writer, last); err != nil {
			return "", err
		}
		last += rowsPerCommit
		return fmt.Sprint("committed ", last), nil
	})
}

// commitRowsAfter adds a writer's next rows, and deletes its oldest.
func (f wipeFixture) commitRowsAfter(writer, last int) error {
	ctx := f.t.Context()
	return inTransaction(ctx, f.DB.DB, nil, func(tx *sql.Tx) error {
		// All writers but one delete like an earlier release, which leaves pages for every wipe to rewrite.
		if _, err := tx.ExecContext(ctx, fmt.Sprint("PRAGMA secure_delete = ", writer == 0)); err != nil {
			return err
		}

		for number := last + 1; number <= last+rowsPerCommit; number++ {
			id, body := generateRow(writer, number)
			if _, err := tx.ExecContext(ctx, "INSERT INTO t VALUES ($1, $2, $3, $4)", id, writer, number, body); err != nil {
				return err
			}
		}

		_, err := tx.ExecContext(ctx, "DELETE FROM t WHERE writer = $1 AND number <= $2", writer, last+rowsPerCommit-rowsKept)
		return err
	})
}

// repeatAndReport runs step forever, and prints its reports. Any error but a timeout for a lock ends the process.
func repeatAndReport(step func() (report string, err error)) {
	for {
		start := time.Now()
		report, err := step()
		if err == nil {
			fmt.Println(report)
		} else if cause, ok := errors.AsType[*sqlite.Error](err); !ok || cause.Code()&0xff != sqlite3.SQLITE_BUSY {
			fmt.Println(err)
			os.Exit(1)
		}

		time.Sleep(rand.N(1 + 2*time.Since(start))) // SQLite's locks aren't fair, so the other processes could starve
	}
}
