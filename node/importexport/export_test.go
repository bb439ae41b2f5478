package importexport_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/importexport"
	"session-manager/node/store"
)

// dyingDestination and dyingExports are a process that dies in the middle of an export.
type dyingDestination struct {
	importexport.Destination
	*life
}

func (d dyingDestination) Has(ctx context.Context, jid types.JID) (there bool, err error) {
	err = d.call(func() error { there, err = d.Destination.Has(ctx, jid); return err })
	return there, err
}

func (d dyingDestination) Put(ctx context.Context, jid types.JID, read func(func(importexport.Rows) error) error) error {
	return d.call(func() error { return d.Destination.Put(ctx, jid, read) })
}

type dyingExports struct {
	importexport.ExportStore
	*life
}

func (d dyingExports) BeginExport(ctx context.Context, m importexport.Move) error {
	return d.call(func() error { return d.ExportStore.BeginExport(ctx, m) })
}

func (d dyingExports) ReadRows(ctx context.Context, m importexport.Move, put func(importexport.Rows) error) error {
	return d.call(func() error { return d.ExportStore.ReadRows(ctx, m, put) })
}

func (d dyingExports) EndExport(ctx context.Context, m importexport.Move) error {
	return d.call(func() error { return d.ExportStore.EndExport(ctx, m) })
}

func (d dyingExports) UndoExport(ctx context.Context, m importexport.Move) error {
	return d.call(func() error { return d.ExportStore.UndoExport(ctx, m) })
}

func take(t *testing.T, s *store.Store, g *gateway, l *life) error {
	t.Helper()
	e := &importexport.Export{Destination: dyingDestination{g, l}, Store: dyingExports{s, l}, Place: "the file", Run: "r"}
	_, err := e.Carry(t.Context(), 51)
	return err
}

// TestAnExportThatDies lets the process die at each call of an export. While the other gateway has the account, nothing can start it here,
// and the same command finishes the job.
func TestAnExportThatDies(t *testing.T) {
	for _, after := range []bool{false, true} {
		t.Run(fmt.Sprintf("after=%v", after), func(t *testing.T) {
			for n, died := 0, true; died; n++ {
				s, g := openStore(t), &gateway{}
				if err := bring(t, &gateway{rows: rowsOf(ana, 3)}, s, &life{left: -1}, "r"); err != nil {
					t.Fatal(err)
				}
				stop(t, s, 51, 10)
				err := take(t, s, g, &life{left: n, after: after})
				if died = err != nil; died && !errors.Is(err, errDied) {
					t.Fatal(err)
				}
				if paired, err := s.Paired(t.Context(), 51); err != nil || paired && g.runs() || !died && paired {
					t.Fatalf("died at call %d: it is there: %v, and here: %v, %v", n, g.runs(), paired, err)
				}
				if err := take(t, s, g, &life{left: -1}); err != nil && died {
					t.Fatalf("died at call %d, and then: %v", n, err)
				}
				if paired, err := s.Paired(t.Context(), 51); err != nil || paired || ratchet(g.rows) != 3 {
					t.Errorf("died at call %d: it is still here: %v, %v; there is step %d", n, paired, err, ratchet(g.rows))
				}
			}
		})
	}
}

// TestAFailedExportIsUndone checks that an account stays here if the other database doesn't take it, and that an account that is there
// already isn't mistaken for the result of an earlier export.
func TestAFailedExportIsUndone(t *testing.T) {
	s := openStore(t)
	if err := bring(t, &gateway{rows: rowsOf(ana, 3)}, s, &life{left: -1}, "r"); err != nil {
		t.Fatal(err)
	}
	want := "cliente 51 is running: stop it first (POST /session/stop)"
	if err := take(t, s, &gateway{}, &life{left: -1}); err == nil || err.Error() != want {
		t.Errorf("%v, want %s", err, want)
	}
	stop(t, s, 51, 10)
	full := errors.New("disk full")
	e := &importexport.Export{Destination: fullDisk{&gateway{}, full}, Store: s, Place: "the file", Run: "r"}
	if _, err := e.Carry(t.Context(), 51); !errors.Is(err, full) {
		t.Error(err)
	}
	old := &gateway{rows: rowsOf(ana, 1)}
	if err := take(t, s, old, &life{left: -1}); err == nil || ratchet(old.rows) != 1 {
		t.Errorf("an old copy was taken for the account: %v", err)
	}
	if paired, err := s.Paired(t.Context(), 51); err != nil || !paired {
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

// TestTwoExportsAtOnce has a second command take over an export that is not dead, and fail. The account must not be at both gateways then.
func TestTwoExportsAtOnce(t *testing.T) {
	s, g := openStore(t), &gateway{}
	if err := bring(t, &gateway{rows: rowsOf(ana, 3)}, s, &life{left: -1}, "r"); err != nil {
		t.Fatal(err)
	}
	stop(t, s, 51, 10)
	interrupted := func() {
		e := &importexport.Export{Destination: fullDisk{g, context.Canceled}, Store: s, Place: "the file", Run: "second"}
		if _, err := e.Carry(t.Context(), 51); !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	}
	e := &importexport.Export{Destination: g, Store: meanwhile{s, interrupted}, Place: "the file", Run: "first"}
	_, err := e.Carry(t.Context(), 51)
	paired, pairedErr := s.Paired(t.Context(), 51)
	if pairedErr != nil || paired == g.runs() || (err == nil) != g.runs() {
		t.Errorf("the account is here: %v, and there: %v; the command says %v, %v", paired, g.runs(), err, pairedErr)
	}
}

// meanwhile calls do while an export copies rows.
type meanwhile struct {
	importexport.ExportStore
	do func()
}

func (m meanwhile) ReadRows(ctx context.Context, move importexport.Move, put func(importexport.Rows) error) error {
	err := m.ExportStore.ReadRows(ctx, move, put)
	m.do()
	return err
}
