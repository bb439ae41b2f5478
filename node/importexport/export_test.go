package importexport_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/importexport"
	"session-manager/node/store"
)

// crashingDestination and crashingExportStore simulate a process that dies during an export.
type crashingDestination struct {
	importexport.Destination
	*crashPoint
}

func (d crashingDestination) Has(ctx context.Context, jid types.JID) (exists bool, err error) {
	err = d.call(func() error { exists, err = d.Destination.Has(ctx, jid); return err })
	return exists, err
}

func (d crashingDestination) Put(ctx context.Context, jid types.JID, read func(func(importexport.Rows) error) error) error {
	return d.call(func() error { return d.Destination.Put(ctx, jid, read) })
}

type crashingExportStore struct {
	importexport.ExportStore
	*crashPoint
}

func (d crashingExportStore) BeginExport(ctx context.Context, m importexport.Move) error {
	return d.call(func() error { return d.ExportStore.BeginExport(ctx, m) })
}

func (d crashingExportStore) ReadRows(ctx context.Context, m importexport.Move, put func(importexport.Rows) error) error {
	return d.call(func() error { return d.ExportStore.ReadRows(ctx, m, put) })
}

func (d crashingExportStore) EndExport(ctx context.Context, m importexport.Move) error {
	return d.call(func() error { return d.ExportStore.EndExport(ctx, m) })
}

func (d crashingExportStore) UndoExport(ctx context.Context, m importexport.Move) error {
	return d.call(func() error { return d.ExportStore.UndoExport(ctx, m) })
}

func runExport(t *testing.T, s *store.Store, g *gateway, l *crashPoint) error {
	t.Helper()
	e := &importexport.Export{Destination: crashingDestination{g, l}, Store: crashingExportStore{s.Exporter, l}, Place: "the file", Run: "r"}
	_, err := e.Execute(t.Context(), 51)
	return err
}

// The process dies at each call of an export in turn. While the other gateway has the account, it can't be started
// here, and repeating the command finishes the job.
func TestExportSurvivesCrashAtEachStep(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	for _, after := range []bool{false, true} {
		t.Run(fmt.Sprintf("after=%v", after), func(t *testing.T) {
			t.Parallel()
			for n, died := 0, true; died; n++ {
				s, g := openStore(t), &gateway{}
				if err := runImport(t, &gateway{rows: crashTestRows(3)}, s, &crashPoint{left: -1}, "r"); err != nil {
					t.Fatal(err)
				}
				stop(t, s, 51, 10)
				err := runExport(t, s, g, &crashPoint{left: n, after: after})
				if died = err != nil; died && !errors.Is(err, errCrashed) {
					t.Fatal(err)
				}
				if paired, err := s.Accounts.Paired(t.Context(), 51); err != nil || paired && g.runs() || !died && paired {
					t.Fatalf("crash at call %d: at the destination = %v, paired here = %v, %v", n, g.runs(), paired, err)
				}
				if err := runExport(t, s, g, &crashPoint{left: -1}); err != nil && died {
					t.Fatalf("retry after a crash at call %d: %v", n, err)
				}
				if paired, err := s.Accounts.Paired(t.Context(), 51); err != nil || paired || ratchet(g.rows) != 3 {
					t.Errorf("crash at call %d: paired here = %v, %v; the destination has ratchet step %d", n, paired, err, ratchet(g.rows))
				}
			}
		})
	}
}

// An account stays here if the destination doesn't accept it. An old copy at the destination isn't mistaken for the
// result of an earlier export.
func TestFailedExportIsUndone(t *testing.T) {
	t.Parallel()
	s := openStore(t)
	if err := runImport(t, &gateway{rows: accountRows(ana, 3)}, s, &crashPoint{left: -1}, "r"); err != nil {
		t.Fatal(err)
	}
	want := "account 51 is running; stop it first (POST /session/stop)"
	if err := runExport(t, s, &gateway{}, &crashPoint{left: -1}); err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
	stop(t, s, 51, 10)
	full := errors.New("disk full")
	e := &importexport.Export{Destination: fullDisk{&gateway{}, full}, Store: s.Exporter, Place: "the file", Run: "r"}
	if _, err := e.Execute(t.Context(), 51); !errors.Is(err, full) {
		t.Error(err)
	}
	old := &gateway{rows: accountRows(ana, 1)}
	if err := runExport(t, s, old, &crashPoint{left: -1}); err == nil || ratchet(old.rows) != 1 {
		t.Errorf("an old copy was mistaken for the exported account: %v", err)
	}
	if paired, err := s.Accounts.Paired(t.Context(), 51); err != nil || !paired {
		t.Errorf("the account is gone: %v", err)
	}
}

type fullDisk struct {
	importexport.Destination
	err error
}

func (f fullDisk) Put(context.Context, types.JID, func(func(importexport.Rows) error) error) error {
	return f.err
}

// A second command takes over an export that is still running, and fails. The account must end up at exactly one
// gateway.
func TestConcurrentExports(t *testing.T) {
	t.Parallel()
	s, g := openStore(t), &gateway{}
	if err := runImport(t, &gateway{rows: accountRows(ana, 3)}, s, &crashPoint{left: -1}, "r"); err != nil {
		t.Fatal(err)
	}
	stop(t, s, 51, 10)
	interrupted := func() {
		e := &importexport.Export{Destination: fullDisk{g, context.Canceled}, Store: s.Exporter, Place: "the file", Run: "second"}
		if _, err := e.Execute(t.Context(), 51); !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	}
	e := &importexport.Export{Destination: g, Store: hookedExportStore{s.Exporter, interrupted}, Place: "the file", Run: "first"}
	_, err := e.Execute(t.Context(), 51)
	paired, pairedErr := s.Accounts.Paired(t.Context(), 51)
	if pairedErr != nil || paired == g.runs() || (err == nil) != g.runs() {
		t.Errorf("paired here = %v, at the destination = %v; errors: %v, %v", paired, g.runs(), err, pairedErr)
	}
}

// hookedExportStore calls do after an export has read its rows.
type hookedExportStore struct {
	importexport.ExportStore
	do func()
}

func (m hookedExportStore) ReadRows(ctx context.Context, move importexport.Move, put func(importexport.Rows) error) error {
	err := m.ExportStore.ReadRows(ctx, move, put)
	m.do()
	return err
}
