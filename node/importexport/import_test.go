package importexport_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/importexport"
	"session-manager/node/ownership"
	"session-manager/node/store"
)

// crashingSource and crashingImportStore simulate a process that dies during an import.
type crashingSource struct {
	importexport.Source
	*crashPoint
}

func (d crashingSource) Retire(ctx context.Context, jid types.JID) error {
	return d.call(func() error { return d.Source.Retire(ctx, jid) })
}

func (d crashingSource) Read(ctx context.Context, jid types.JID, put func(importexport.Rows) error) error {
	return d.call(func() error { return d.Source.Read(ctx, jid, put) })
}

type crashingImportStore struct {
	importexport.ImportStore
	*crashPoint
}

func (d crashingImportStore) BeginImport(ctx context.Context, m importexport.Move) error {
	return d.call(func() error { return d.ImportStore.BeginImport(ctx, m) })
}

func (d crashingImportStore) PutRows(ctx context.Context, m importexport.Move, rows importexport.Rows) error {
	return d.call(func() error { return d.ImportStore.PutRows(ctx, m, rows) })
}

func (d crashingImportStore) EndImport(ctx context.Context, m importexport.Move) error {
	return d.call(func() error { return d.ImportStore.EndImport(ctx, m) })
}

func (d crashingImportStore) StartImported(ctx context.Context, m importexport.Move, shared time.Duration) error {
	return d.call(func() error { return d.ImportStore.StartImported(ctx, m, shared) })
}

// runImport runs one import command.
func runImport(t *testing.T, g *gateway, s *store.Store, l *crashPoint, run string) error {
	t.Helper()
	i := &importexport.Import{Source: crashingSource{g, l}, Store: crashingImportStore{s.Importer, l},
		Place: "the file", Run: run, RetireFirst: g.keeps}
	accounts, err := g.Accounts(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	a, err := i.Find(t.Context(), accounts, ana.User, 51)
	if err != nil {
		return err
	}
	return i.Execute(t.Context(), a)
}

// The process dies at each call of an import in turn. The account never runs at both gateways, the other gateway may
// continue as long as it has the account, and repeating the command finishes the job with the latest ratchets.
func TestImportSurvivesCrashAtEachStep(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	for _, keeps := range []bool{false, true} {
		for _, after := range []bool{false, true} {
			t.Run(fmt.Sprintf("keeps=%v,after=%v", keeps, after), func(t *testing.T) {
				t.Parallel()
				for n, died := 0, true; died; n++ {
					s, g, steps := openStore(t), &gateway{rows: crashTestRows(1), keeps: keeps}, 1
					err := runImport(t, g, s, &crashPoint{left: n, after: after}, "first")
					if died = err != nil; died && !errors.Is(err, errCrashed) {
						t.Fatal(err)
					}
					if g.runs() && runsHere(t, s) || !died && !runsHere(t, s) {
						t.Fatalf("crash at call %d: runs at the source = %v, runs here = %v", n, g.runs(), runsHere(t, s))
					}
					if g.runs() { // the other gateway was restarted and exchanged messages
						steps, g.rows = 2, crashTestRows(2)
					}
					if err := runImport(t, g, s, &crashPoint{left: -1}, "second"); err != nil && !died && keeps {
						continue // the files are still there, and the account is here
					} else if err != nil {
						t.Fatalf("retry after a crash at call %d: %v", n, err)
					}
					var rows []importexport.Rows
					if err := s.Exporter.ReadRows(t.Context(), importexport.Move{Cliente: 51, JID: ana}, func(r importexport.Rows) error {
						rows = append(rows, r)
						return nil
					}); err != nil {
						t.Fatal(err)
					}
					if g.runs() || !runsHere(t, s) || ratchet(rows) != steps {
						t.Errorf("crash at call %d: runs at the source = %v, runs here = %v, ratchet step %d, want %d",
							n, g.runs(), runsHere(t, s), ratchet(rows), steps)
					}
				}
			})
		}
	}
}

// An import that would do harm is rejected with an explanation.
func TestUnsafeImportsAreRejected(t *testing.T) {
	t.Parallel()
	s := openStore(t)
	i := &importexport.Import{Source: &gateway{}, Store: s.Importer, Place: "the file", Run: "r"}
	other := types.JID{User: "5491100000052", Device: 3, Server: types.DefaultUserServer}
	second := types.JID{User: ana.User, Device: 2, Server: types.DefaultUserServer}
	if err := runImport(t, &gateway{rows: accountRows(ana, 1)}, s, &crashPoint{left: -1}, "r"); err != nil {
		t.Fatal(err)
	}
	stop(t, s, 51, 10) // a node has owned the account
	for _, c := range []struct {
		accounts []importexport.Account
		name     string
		cliente  ownership.Cliente
		want     string
	}{
		{[]importexport.Account{{JID: ana, PreKeys: 1}}, ana.User, 51,
			ana.String() + " was already imported as account 51; importing it again would roll back its keys"},
		{[]importexport.Account{{JID: ana, PreKeys: 1}}, ana.User, 52,
			ana.String() + " was already imported as account 51; importing it again would roll back its keys"},
		{[]importexport.Account{{JID: other, PreKeys: 1}}, other.User, 51,
			"account 51 is linked as " + ana.String() + "; choose another account ID, or log it out first"},
		{[]importexport.Account{{JID: other}}, other.String(), 52,
			other.String() + " was never fully linked (it has no pre-keys); link it again"},
		{[]importexport.Account{{JID: ana}, {JID: second}}, ana.User, 52,
			ana.User + " has several devices; specify one of them: " + ana.String() + " or " + second.String()},
		{[]importexport.Account{{JID: other, PreKeys: 1, Retired: true}}, other.User, 52, other.String() +
			" was already moved out of the file; look for it in the database that it was moved to, or link it again"},
		{nil, other.User, 52, "the file has no account " + other.User + "; omit --as to list its accounts"},
	} {
		if _, err := i.Find(t.Context(), c.accounts, c.name, c.cliente); err == nil || err.Error() != c.want {
			t.Errorf("%s as %s: %v\nwant %s", c.name, c.cliente, err, c.want)
		}
	}
}

// A second command executes after the first has imported the account but before a node owns it. The second finds
// nothing at the source, and must keep what the first has stored.
func TestConcurrentImports(t *testing.T) {
	t.Parallel()
	for _, keeps := range []bool{false, true} {
		s, g := openStore(t), &gateway{rows: accountRows(ana, 1), keeps: keeps}
		late := &importexport.Import{Source: g, Store: s.Importer, Place: "the file", Run: "late", RetireFirst: keeps}
		accounts, err := g.Accounts(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		a, err := late.Find(t.Context(), accounts, ana.User, 51)
		if err != nil {
			t.Fatal(err)
		}
		if err := runImport(t, g, s, &crashPoint{left: -1}, "early"); err != nil {
			t.Fatal(err)
		}
		if err := late.Execute(t.Context(), a); (err == nil) != keeps {
			t.Errorf("keeps=%v: the second command returned %v", keeps, err)
		}
		if !runsHere(t, s) {
			t.Errorf("keeps=%v: the account is lost", keeps)
		}
	}
}

// If Ctrl-C arrives just after the account is retired at the source, the account still runs here.
func TestImportIgnoresInterruptAfterRetire(t *testing.T) {
	t.Parallel()
	s, g := openStore(t), &gateway{rows: accountRows(ana, 1)}
	ctx, interrupt := context.WithCancel(t.Context())
	i := &importexport.Import{Source: interruptingSource{g, interrupt}, Store: s.Importer, Place: "the file", Run: "r"}
	a, err := i.Find(ctx, []importexport.Account{{JID: ana, PreKeys: 1}}, ana.User, 51)
	if err == nil {
		err = i.Execute(ctx, a)
	}
	if err != nil || g.runs() || !runsHere(t, s) {
		t.Errorf("got %v; runs at the source = %v, runs here = %v", err, g.runs(), runsHere(t, s))
	}
}

// interruptingSource calls interrupt once the account is retired.
type interruptingSource struct {
	importexport.Source
	interrupt func()
}

func (i interruptingSource) Retire(ctx context.Context, jid types.JID) error {
	defer i.interrupt()
	return i.Source.Retire(ctx, jid)
}
