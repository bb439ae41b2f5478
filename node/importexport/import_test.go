package importexport_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/importexport"
	"session-manager/node/ownership"
	"session-manager/node/store"
)

// dyingSource and dyingImports are a process that dies in the middle of an import.
type dyingSource struct {
	importexport.Source
	*life
}

func (d dyingSource) Retire(ctx context.Context, jid types.JID) error {
	return d.call(func() error { return d.Source.Retire(ctx, jid) })
}

func (d dyingSource) Read(ctx context.Context, jid types.JID, put func(importexport.Rows) error) error {
	return d.call(func() error { return d.Source.Read(ctx, jid, put) })
}

type dyingImports struct {
	importexport.ImportStore
	*life
}

func (d dyingImports) BeginImport(ctx context.Context, m importexport.Move) error {
	return d.call(func() error { return d.ImportStore.BeginImport(ctx, m) })
}

func (d dyingImports) PutRows(ctx context.Context, m importexport.Move, rows importexport.Rows) error {
	return d.call(func() error { return d.ImportStore.PutRows(ctx, m, rows) })
}

func (d dyingImports) EndImport(ctx context.Context, m importexport.Move) error {
	return d.call(func() error { return d.ImportStore.EndImport(ctx, m) })
}

func (d dyingImports) StartImported(ctx context.Context, m importexport.Move, shared time.Duration) error {
	return d.call(func() error { return d.ImportStore.StartImported(ctx, m, shared) })
}

// bring carries out one import command.
func bring(t *testing.T, g *gateway, s *store.Store, l *life, run string) error {
	t.Helper()
	i := &importexport.Import{Source: dyingSource{g, l}, Store: dyingImports{s, l}, Place: "the file", Run: run, RetireFirst: g.keeps}
	accounts, err := g.Accounts(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	a, err := i.Find(t.Context(), accounts, ana.User, 51)
	if err != nil {
		return err
	}
	return i.Carry(t.Context(), a)
}

// TestAnImportThatDies lets the process die at each call of an import. The account never runs at both gateways, the other gateway may go on
// as long as it has the account, and the same command finishes the job with the latest ratchets.
func TestAnImportThatDies(t *testing.T) {
	for _, keeps := range []bool{false, true} {
		for _, after := range []bool{false, true} {
			t.Run(fmt.Sprintf("keeps=%v,after=%v", keeps, after), func(t *testing.T) {
				for n, died := 0, true; died; n++ {
					s, g, steps := openStore(t), &gateway{rows: rowsOf(ana, 1), keeps: keeps}, 1
					err := bring(t, g, s, &life{left: n, after: after}, "first")
					if died = err != nil; died && !errors.Is(err, errDied) {
						t.Fatal(err)
					}
					if g.runs() && runsHere(t, s) || !died && !runsHere(t, s) {
						t.Fatalf("died at call %d: it runs there: %v, and here: %v", n, g.runs(), runsHere(t, s))
					}
					if g.runs() { // it was started again, and chatted
						steps, g.rows = 2, rowsOf(ana, 2)
					}
					if err := bring(t, g, s, &life{left: -1}, "second"); err != nil && !died && keeps {
						continue // the files are still there, and the account is here
					} else if err != nil {
						t.Fatalf("died at call %d, and then: %v", n, err)
					}
					var rows []importexport.Rows
					if err := s.ReadRows(t.Context(), importexport.Move{Cliente: 51, JID: ana}, func(r importexport.Rows) error {
						rows = append(rows, r)
						return nil
					}); err != nil {
						t.Fatal(err)
					}
					if g.runs() || !runsHere(t, s) || ratchet(rows) != steps {
						t.Errorf("died at call %d: it runs there: %v, and here: %v, with step %d of %d", n, g.runs(), runsHere(t, s), ratchet(rows), steps)
					}
				}
			})
		}
	}
}

// TestImportsAreRefused checks what an import says where it would do harm. Nothing is changed then.
func TestImportsAreRefused(t *testing.T) {
	s := openStore(t)
	i := &importexport.Import{Source: &gateway{}, Store: s, Place: "the file", Run: "r"}
	other := types.JID{User: "5491100000052", Device: 3, Server: types.DefaultUserServer}
	second := types.JID{User: ana.User, Device: 2, Server: types.DefaultUserServer}
	if err := bring(t, &gateway{rows: rowsOf(ana, 1)}, s, &life{left: -1}, "r"); err != nil {
		t.Fatal(err)
	}
	stop(t, s, 51, 10) // a node has taken it
	for _, c := range []struct {
		accounts []importexport.Account
		name     string
		cliente  ownership.Cliente
		want     string
	}{
		{[]importexport.Account{{JID: ana, PreKeys: 1}}, ana.User, 51,
			ana.String() + " is already here, as cliente 51: a second import would set its keys back"},
		{[]importexport.Account{{JID: ana, PreKeys: 1}}, ana.User, 52,
			ana.String() + " is already here, as cliente 51: a second import would set its keys back"},
		{[]importexport.Account{{JID: other, PreKeys: 1}}, other.User, 51,
			"cliente 51 is paired as " + ana.String() + ": choose another number, or log it out first"},
		{[]importexport.Account{{JID: other}}, other.String(), 52,
			other.String() + " was never fully paired (it has no pre-keys): pair it again"},
		{[]importexport.Account{{JID: ana}, {JID: second}}, ana.User, 52,
			ana.User + " has several devices: name one of them, " + ana.String() + " or " + second.String()},
		{[]importexport.Account{{JID: other, PreKeys: 1, Retired: true}}, other.User, 52, other.String() +
			" was moved away from the file before: look for it in the store that it went to, or pair it again"},
		{nil, other.User, 52, "the file has no account " + other.User + ": leave out --as to list those that it has"},
	} {
		if _, err := i.Find(t.Context(), c.accounts, c.name, c.cliente); err == nil || err.Error() != c.want {
			t.Errorf("%s as %s: %v\nwant %s", c.name, c.cliente, err, c.want)
		}
	}
}

// TestTwoImportsAtOnce has a second command start when the first has moved the account, of which no node has taken it yet. It finds nothing
// at the source any more, and must leave what the first has stored.
func TestTwoImportsAtOnce(t *testing.T) {
	for _, keeps := range []bool{false, true} {
		s, g := openStore(t), &gateway{rows: rowsOf(ana, 1), keeps: keeps}
		late := &importexport.Import{Source: g, Store: s, Place: "the file", Run: "late", RetireFirst: keeps}
		accounts, err := g.Accounts(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		a, err := late.Find(t.Context(), accounts, ana.User, 51)
		if err != nil {
			t.Fatal(err)
		}
		if err := bring(t, g, s, &life{left: -1}, "early"); err != nil {
			t.Fatal(err)
		}
		if err := late.Carry(t.Context(), a); (err == nil) != keeps {
			t.Errorf("keeps=%v: the second command says %v", keeps, err)
		}
		if !runsHere(t, s) {
			t.Errorf("keeps=%v: the account is lost", keeps)
		}
	}
}

// TestAnInterruptionAfterTheMove presses Ctrl-C when the source has just lost the account: it runs here all the same.
func TestAnInterruptionAfterTheMove(t *testing.T) {
	s, g := openStore(t), &gateway{rows: rowsOf(ana, 1)}
	ctx, interrupt := context.WithCancel(t.Context())
	i := &importexport.Import{Source: interrupted{g, interrupt}, Store: s, Place: "the file", Run: "r"}
	a, err := i.Find(ctx, []importexport.Account{{JID: ana, PreKeys: 1}}, ana.User, 51)
	if err == nil {
		err = i.Carry(ctx, a)
	}
	if err != nil || g.runs() || !runsHere(t, s) {
		t.Errorf("%v; it runs there: %v, and here: %v", err, g.runs(), runsHere(t, s))
	}
}

// interrupted calls interrupt once the account is retired.
type interrupted struct {
	importexport.Source
	interrupt func()
}

func (i interrupted) Retire(ctx context.Context, jid types.JID) error {
	defer i.interrupt()
	return i.Source.Retire(ctx, jid)
}
