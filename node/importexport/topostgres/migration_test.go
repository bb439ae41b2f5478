package topostgres

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/database"
)

func TestEveryTableIsCopied(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f = fixtureFor(t, f.File, databases.URL(t))
	f.run()
	f.wantEqual()
	for _, table := range dataTables() {
		f.want(f.to, "SELECT count(*) FROM "+table, "1")
	}
	kept := "SELECT uuid, counter, web_version FROM "
	f.want(f.to, kept+"birth", f.query(f.from, kept+blockedBirth)...)
	f.want(f.to, "SELECT generation, bootstrapped, revision FROM birth", "8|0|0")
	f.want(f.to, "SELECT count(last_change) FROM clientes", "0")
	f.want(f.to, "SELECT tgname FROM pg_trigger WHERE tgenabled = 'D'")

	f.wantUsable(false, true)
	f.must(open(t, f.To))
	if err := open(t, "sqlite:"+f.File); !errors.Is(err, database.ErrMigrated) || !errors.Is(err, database.ErrMisconfigured) {
		t.Errorf("opening the source: got %v, want ErrMigrated and ErrMisconfigured", err)
	}
}

func TestInterruptedRunCanBeRepeated(t *testing.T) {
	t.Parallel()
	for step := 1; step <= 5; step++ {
		t.Run(fmt.Sprint("after step ", step), func(t *testing.T) {
			if step != 3 {
				testbin.Slow(t)
			}
			t.Parallel()
			f := newFixture(t)
			f.runUntil(step)
			f.wantUsable(step < 4, step == 5)
			if err := open(t, f.To); errors.Is(err, database.ErrMigrationIncomplete) != (step > 1 && step < 5) {
				t.Errorf("opening the target: got %v", err)
			}
			if step < 4 { // the node runs again in between
				f.exec(f.from, "UPDATE whatsmeow_sessions SET session = x'01'; DELETE FROM sends")
			}
			f.run()
			f.wantEqual()
			f.wantUsable(false, true)
			f.want(f.to, "SELECT generation FROM birth", "8")
		})
	}
}

func TestRepeatAfterSuccessChangesNothing(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := newFixture(t)
	f.run()
	f.exec(f.to, "UPDATE birth SET bootstrapped = true; UPDATE whatsmeow_sessions SET session = 'newer'")
	if f.run().Changed {
		t.Error("the repeat reports a change")
	}
	f.want(f.to, "SELECT session FROM whatsmeow_sessions", "newer")
	f.want(f.to, "SELECT generation, bootstrapped FROM birth", "8|1")
}

func TestSourceMovesToOnlyOneTarget(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	stale := newFixture(t)
	stale.runUntil(3)
	fixtureFor(t, stale.File, newTarget(t)).run()
	for _, f := range []*fixture{stale, fixtureFor(t, stale.File, databases.URL(t))} {
		f.wantRunFails(ErrOtherTarget.Error())
		if _, err := f.Undo(t.Context()); !errors.Is(err, ErrOtherTarget) {
			t.Errorf("undo: got %v, want ErrOtherTarget", err)
		}
		f.wantUsable(false, false)
	}
}

func TestTargetWithOtherDataIsUntouched(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	t.Run("another application", func(t *testing.T) {
		f := fixtureFor(t, newFixture(t).File, databases.URL(t))
		f.exec(f.to, "CREATE TABLE deliveries (id int)") // an early version of our schema had this name too
		f.wantRunFails("it has the table deliveries")
		f.want(f.to, "SELECT tablename FROM pg_tables WHERE schemaname = 'public'", "deliveries")
		f.wantUsable(true, false)
	})
	t.Run("another cluster", func(t *testing.T) {
		f := newFixture(t)
		f.exec(f.to, "INSERT INTO birth (id, uuid, generation, bootstrapped, revision) VALUES (1, 'other', 1, true, 1)")
		f.wantRunFails("a node has already used this database")
		f.want(f.to, "SELECT uuid FROM birth", "other")
	})
	t.Run("a row that arrives during the run", func(t *testing.T) {
		f := newFixture(t)
		f.afterStep = func(int) error {
			_, err := f.to.Exec("INSERT INTO acts (id, act) VALUES ('id', 'act')")
			return err
		}
		f.wantRunFails("its table acts has rows")
	})
	t.Run("another store's migration", func(t *testing.T) {
		f := newFixture(t)
		f.runUntil(2)
		f.exec(f.from, "UPDATE birth SET uuid = 'other'")
		f.wantRunFails("another store")
	})
}

func TestRunningNodesAreRejected(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for url, want := range map[string]string{"sqlite:" + f.File: ErrSourceInUse.Error(), f.To: "connected to the target (n1)"} {
		t.Run(url[:6], func(t *testing.T) {
			f := fixtureFor(t, f.File, f.To)
			node, err := store.Open(t.Context(), store.Config{
				URL: url, Process: ownership.Process{Node: "n1", Incarnation: "i1"}, Log: slog.New(slog.DiscardHandler)})
			f.must(err)
			defer node.Close()
			f.wantRunFails(want)
			f.wantUsable(true, false)
		})
	}
}

func TestUnsuitableSourceIsRejected(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	for _, c := range []struct{ change, want string }{
		{"CREATE TABLE extra (id INTEGER)", "unknown table extra"},
		{"ALTER TABLE events ADD COLUMN extra TEXT", "events.extra"},
		{"INSERT INTO goose_db_version (version_id, is_applied) VALUES (9999, 1)", "9999 in SQLite"},
		{"UPDATE birth SET backup = 'made'", "accept-backup"},
		{"UPDATE birth SET file_id = 'other', file_in_use = true, file_id_stable = true", "accept-backup"},
		{"DELETE FROM birth", "no node has ever used"},
	} {
		f := newFixture(t)
		f.exec(f.from, c.change)
		f.wantRunFails(c.want)
		f.wantUsable(c.change != "DELETE FROM birth", false)
	}
}

func TestOlderSchemaIsUpgradedFirst(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := fixtureFor(t, filepath.Join(t.TempDir(), "store.db"), newTarget(t))
	dump, err := os.ReadFile("../../store/testdata/700ff08/sqlite.sql")
	f.must(err)
	f.exec(f.from, string(dump))
	f.run()
	f.wantEqual()
	f.want(f.to, "SELECT count(*) > 0 FROM whatsmeow_device", "1")
}

func TestUndoReturnsToTheSource(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	for _, step := range []int{4, 5} {
		f := newFixture(t)
		f.runUntil(step)
		for _, changes := range []bool{true, false} {
			if result, err := f.Undo(t.Context()); err != nil || result.Changed != changes {
				t.Fatalf("after step %d: got %+v, %v; want Changed = %v", step, result, err, changes)
			}
			f.wantUsable(true, false)
		}
		f.must(open(t, "sqlite:"+f.File))
		f.exec(f.from, "DELETE FROM sends")
		f.run()
		f.wantEqual()
	}
}

func TestUndoRejectsAUsedTarget(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := newFixture(t)
	f.run()
	writer, err := f.to.Begin() // a running cluster must not be locked, so Undo must not wait for its transactions
	f.must(err)
	defer writer.Rollback()
	_, err = writer.Exec("DELETE FROM sends")
	f.must(err)
	f.exec(f.to, "UPDATE birth SET bootstrapped = true")
	ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
	defer cancel()
	if _, err := f.Undo(ctx); !errors.Is(err, ErrTargetUsed) {
		t.Errorf("after a node has started: got %v, want ErrTargetUsed", err)
	}
	f.must(writer.Rollback())

	for _, use := range []string{
		"UPDATE birth SET bootstrapped = false, generation = 9",
		"UPDATE birth SET generation = 8; UPDATE whatsmeow_sessions SET session = 'newer'",
	} {
		f.exec(f.to, use)
		if _, err := f.Undo(t.Context()); !errors.Is(err, ErrTargetUsed) {
			t.Errorf("after %s: got %v, want ErrTargetUsed", use, err)
		}
		f.wantUsable(false, true)
	}
}
