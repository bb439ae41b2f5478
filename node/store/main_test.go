package store

import (
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	signallog "go.mau.fi/libsignal/logger"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.uber.org/goleak"

	"session-manager/bench/testkit/postgres"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/events/chats"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store/chatindex"
	"session-manager/node/store/contacts"
	"session-manager/node/store/eventlog"
)

var databases postgres.Tests

func TestMain(m *testing.M) {
	if url := os.Getenv(staleOwnerEnv); url != "" {
		os.Exit(runStaleOwner(url))
	}
	signallog.Configure("") // libsignal creates its logger on first use, which is a data race in parallel tests
	limitParallelism()
	code := databases.Run(m)
	if code == 0 {
		if err := goleak.Find(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
	}
	os.Exit(code)
}

var discardLogger = slog.New(slog.DiscardHandler)

// maxParallel limits the tests that run at once, so that they stay below the 200 connections of the shared Postgres server.
const maxParallel = 8

// limitParallelism lowers -test.parallel to maxParallel.
func limitParallelism() {
	flag.Parse()
	if parallel := flag.Lookup("test.parallel").Value.(flag.Getter); parallel.Get().(int) > maxParallel {
		_ = parallel.Set(strconv.Itoa(maxParallel))
	}
}

// volume returns how much data a test uses: quick by default, and full under make test-all.
func volume(quick, full int) int {
	if testbin.All() {
		return full
	}
	return quick
}

// onBoth runs a test on a Postgres database and on a SQLite file. Both have the current schema and no rows.
func onBoth(t *testing.T, test func(t *testing.T, url string)) {
	onEach(t, newPostgres, newSQLite, test)
}

// onBothInBothForms is like onBoth, and runs the test on a plain and on an encrypted store of each kind.
func onBothInBothForms(t *testing.T, test func(t *testing.T, s *Store)) {
	t.Run("plain", func(t *testing.T) {
		t.Parallel()
		onBoth(t, func(t *testing.T, url string) { test(t, openStore(t, url, "n1")) })
	})
	t.Run("encrypted", func(t *testing.T) {
		t.Parallel()
		onBoth(t, func(t *testing.T, url string) { test(t, openEncrypted(t, url)) })
	})
}

// onEmpty runs a test on a Postgres database and on a SQLite file that have no tables.
func onEmpty(t *testing.T, test func(t *testing.T, url string)) {
	onEach(t,
		func(t *testing.T) string { return databases.URL(t) },
		func(t *testing.T) string { return "sqlite:" + filepath.Join(t.TempDir(), "store.db") },
		test)
}

// onUpgraded runs a test on a Postgres database and on a SQLite file that have the data of release 700ff08, migrated to the
// current schema.
func onUpgraded(t *testing.T, test func(t *testing.T, url string)) {
	upgrade := func(t *testing.T, url string) string {
		loadRelease(t, url, "700ff08")
		migrateURL(t, url)
		return url
	}
	onEach(t,
		func(t *testing.T) string { return upgrade(t, databases.URL(t)) },
		func(t *testing.T) string { return upgradedSQLite.copy(t, func(url string) { upgrade(t, url) }) },
		test)
}

// onEach runs a test as two parallel subtests, each with the URL that its function returns.
func onEach(t *testing.T, postgresURL, sqliteURL func(*testing.T) string, test func(t *testing.T, url string)) {
	t.Run("postgres", func(t *testing.T) {
		t.Parallel()
		test(t, postgresURL(t))
	})
	t.Run("sqlite", func(t *testing.T) {
		t.Parallel()
		test(t, sqliteURL(t))
	})
}

// newPostgres returns the URL of a new Postgres database with the current schema and no rows.
func newPostgres(t *testing.T) string {
	t.Helper()
	return databases.Prepared(t, func(url string) { migrateURL(t, url) })
}

// newSQLite returns the URL of a new SQLite file with the current schema and no rows.
func newSQLite(t *testing.T) string {
	t.Helper()
	return migratedSQLite.copy(t, func(url string) { migrateURL(t, url) })
}

// sqliteTemplate is a SQLite file that is prepared once and then copied, because migrations take longer than most tests.
type sqliteTemplate struct {
	mu      sync.Mutex // guards content
	content []byte
}

var migratedSQLite, upgradedSQLite sqliteTemplate

// copy returns the URL of a new copy of the template, alone in its directory. The first call runs prepare to fill the template.
func (s *sqliteTemplate) copy(t *testing.T, prepare func(url string)) string {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.content == nil {
		file := filepath.Join(t.TempDir(), "template.db")
		prepare("sqlite:" + file)
		var err error
		if s.content, err = os.ReadFile(file); err != nil {
			t.Fatal(err)
		}
	}
	file := filepath.Join(t.TempDir(), "store.db")
	if err := os.WriteFile(file, s.content, 0o600); err != nil {
		t.Fatal(err)
	}
	return "sqlite:" + file
}

var roleCount atomic.Int64

// newRoleName returns an unused name for a Postgres role. Roles belong to the server, which all tests share.
func newRoleName() string { return fmt.Sprint("role_", roleCount.Add(1)) }

// migrateURL brings a database to the current schema.
func migrateURL(t *testing.T, url string) {
	t.Helper()
	s, err := Open(testContext(t), Config{URL: url, Log: discardLogger})
	if err == nil {
		err = s.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
}

// testProcess returns the process of a node that uses the database at url. Its incarnation is unique on the shared Postgres server,
// because a raise that times out terminates the former owner's transactions in all databases, including those of parallel tests.
func testProcess(url, node string) ownership.Process {
	address, _, _ := strings.Cut(url, "?")
	return ownership.Process{Node: node, Incarnation: "of-" + node + "-" + path.Base(address)}
}

// openStore opens a store as the given node, and closes it when the test ends.
func openStore(t *testing.T, url, node string) *Store {
	t.Helper()
	s, err := Open(testContext(t), Config{URL: url, Process: testProcess(url, node), Log: discardLogger})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// testContext returns a context that ends with the test, or after a timeout that only a hanging test reaches.
func testContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), 5*testwait.Timeout)
	t.Cleanup(cancel)
	return ctx
}

// acquire raises the fence to a token of generation 1, and returns the account and its hold.
func acquire(t *testing.T, s *Store, c ownership.Cliente, revision int64) (*Account, *ownership.Hold) {
	t.Helper()
	return acquireWithToken(t, s, c, ownership.Token{Generation: 1, Revision: revision})
}

func acquireWithToken(t *testing.T, s *Store, c ownership.Cliente, token ownership.Token) (*Account, *ownership.Hold) {
	t.Helper()
	if _, _, err := s.Fences.Raise(testContext(t), c, token, nil); err != nil {
		t.Fatal(err)
	}
	lease := ownership.NewLease(1, time.Now(), time.Hour, time.Second)
	hold := ownership.NewHold(context.Background(), c, token, lease)
	t.Cleanup(func() { hold.End(ownership.ErrReleased) })
	return s.Account(hold, nil), hold
}

// dumpTables returns the content of all tables except the fences, as text.
func dumpTables(t *testing.T, s *Store) string {
	t.Helper()
	query := "SELECT table_name FROM information_schema.tables WHERE table_schema = 'public' ORDER BY 1"
	if s.DB.Kind() == "sqlite" {
		query = "SELECT name FROM sqlite_master WHERE type = 'table' ORDER BY 1"
	}
	var text strings.Builder
	for _, table := range queryColumn(t, s, query) {
		if table == "fences" {
			continue
		}
		rows, err := s.DB.RawDB.Query("SELECT * FROM " + table)
		if err != nil {
			t.Fatal(err)
		}
		names, _ := rows.Columns()
		var lines []string
		for rows.Next() {
			values := make([]any, len(names))
			for i := range values {
				values[i] = new(any)
			}
			if err := rows.Scan(values...); err != nil {
				t.Fatal(err)
			}
			line := table
			for i, v := range values {
				value := *v.(*any)
				if text, ok := value.([]byte); ok {
					value = string(text)
				}
				line += fmt.Sprintf(" %s=%v", names[i], value)
			}
			lines = append(lines, line)
		}
		if err := errors.Join(rows.Err(), rows.Close()); err != nil {
			t.Fatal(err)
		}
		text.WriteString(strings.Join(lines, "\n") + "\n")
	}
	return text.String()
}

// queryColumn runs a query with one column and returns its values as text.
func queryColumn(t *testing.T, s *Store, query string) (list []string) {
	t.Helper()
	rows, err := s.DB.RawDB.Query(query)
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	for rows.Next() {
		var v sql.NullString
		if err := rows.Scan(&v); err != nil {
			t.Fatal(err)
		}
		list = append(list, v.String)
	}
	return list
}

// purgeDevices deletes the remaining rows of logged-out devices. A logout may leave some on a slow machine.
func purgeDevices(t *testing.T, s *Store) {
	t.Helper()
	for {
		if n, err := s.Eraser.PruneDevices(testContext(t), 0, 500); err != nil {
			t.Fatal(err)
		} else if n == 0 {
			return
		}
	}
}

// lastSequence returns the highest sequence in an account's log.
func lastSequence(t *testing.T, s *Store, c ownership.Cliente) int64 {
	t.Helper()
	_, last, err := s.Events.SequenceRange(testContext(t), c)
	if err != nil {
		t.Fatal(err)
	}
	return last
}

// chatReader returns a reader of the chats in s.
func chatReader(s *Store) chats.Reader {
	return chats.Reader{Log: struct {
		*eventlog.Store
		*contacts.Directory
		*chatindex.Index
	}{s.Events, s.Contacts, s.Index}}
}

// whatsmeowStore returns whatsmeow's own store of a device, which has no caches and doesn't check the fence.
func whatsmeowStore(s *Store, device *wastore.Device) *sqlstore.SQLStore {
	return sqlstore.NewSQLStore(sqlstore.NewWithWrappedDB(s.DB.Database, nil), *device.ID)
}
