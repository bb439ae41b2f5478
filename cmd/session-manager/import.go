package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"text/tabwriter"

	"go.mau.fi/util/random"

	"session-manager/node/importexport"
)

type importCmd struct {
	From             string `required:""`
	FromPasswordFile string `type:"path"`
	KeysFrom         string
	As               []string `sep:"none"`
	keyedStoreFlags
	Yes        bool
	KeepSource bool
}

// Help returns the detailed help text.
func (c *importCmd) Help() string { return importHelp }

// Run lists the accounts of another gateway. With --as it describes how it would import them, and with --yes it imports
// them.
func (c *importCmd) Run(ctx context.Context, s streams) error {
	mappings, err := parseMappings(c.As)
	if err != nil {
		return usageError{fmt.Errorf("--as: %w", err)}
	}
	note := func(text string) { fmt.Fprintln(s.err, "session-manager: note:", text) }
	g, err := openSource(ctx, c.From, c.FromPasswordFile, c.KeysFrom, note)
	if err != nil {
		return err
	}
	defer g.source.Close()
	accounts, err := g.source.Accounts(ctx)
	if err != nil {
		return err
	}
	if len(mappings) == 0 {
		return printAccounts(s, g.displayName, accounts)
	}
	st, closeStore, err := c.openTarget(ctx, note)
	if err != nil {
		return err
	}
	defer closeStore()
	if c.KeepSource {
		note("--keep-source leaves the keys in the other gateway. Starting that gateway again will break these accounts")
	}
	i := &importexport.Import{
		Source: g.source, Store: st.Importer, Place: g.displayName, Run: random.String(16), RetireFirst: g.undetectable, KeepSource: c.KeepSource,
	}
	return moveEach(ctx, s, mappings, func(m accountMapping) error { return c.importOne(ctx, s, i, accounts, m) })
}

// importOne imports one account or, in a dry run, describes the import.
func (c *importCmd) importOne(
	ctx context.Context, s streams, i *importexport.Import, accounts []importexport.Account, m accountMapping,
) error {
	a, err := i.Find(ctx, accounts, m.account, m.cliente)
	if err != nil {
		return err
	}
	for _, note := range a.Account.Notes {
		fmt.Fprintf(s.err, "session-manager: note: %s: %s\n", a.JID, note)
	}
	switch {
	case a.Done():
		_, err = fmt.Fprintf(s.out, "%s is already imported as account %s.\n", a.JID, m.cliente)
		return err
	case !c.Yes:
		from := "be deleted from " + i.Place
		if c.KeepSource {
			from = "stay in " + i.Place
		}
		_, err = fmt.Fprintf(s.out, "%s would become account %s (%d rows) and %s. Pass --yes to import it.\n",
			a.JID, m.cliente, a.Account.Rows, from)
		return err
	}
	if err := i.Execute(ctx, a); err != nil {
		return err
	}
	_, err = fmt.Fprintf(s.out, "%s is now account %s. Running nodes start it within seconds.\n", a.JID, m.cliente)
	return err
}

// moveEach calls move for each item. It continues after a failure, but stops when ctx is done.
func moveEach[T any](ctx context.Context, s streams, items []T, move func(T) error) error {
	if len(items) == 1 {
		return move(items[0])
	}
	moved, hint := 0, ""
	for _, item := range items {
		if ctx.Err() != nil {
			hint = "; run the command again"
			break
		}
		if err := move(item); err != nil {
			fmt.Fprintln(s.err, "session-manager:", oneLine(err))
			continue
		}
		moved++
	}
	switch failed := len(items) - moved; failed {
	case 0:
		return nil
	case 1:
		return fmt.Errorf("1 of %d accounts was not moved%s", len(items), hint)
	default:
		return fmt.Errorf("%d of %d accounts were not moved%s", failed, len(items), hint)
	}
}

// printAccounts prints the accounts of another gateway as a table.
func printAccounts(s streams, displayName string, accounts []importexport.Account) error {
	if len(accounts) == 0 {
		return errors.New(displayName + " has no accounts")
	}
	table := tabwriter.NewWriter(s.out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "ACCOUNT\tNAME\tROWS\tLAST CHANGE\tNOTES")
	example := ""
	for _, a := range accounts {
		changed := "-"
		if !a.Changed.IsZero() {
			changed = a.Changed.Local().Format("2006-01-02 15:04")
		}
		notes := a.Notes
		switch {
		case a.JID.IsEmpty():
		case a.Retired:
			notes = append(notes, "already moved")
		case len(a.UnknownTables) > 0:
			notes = append(notes, "has rows in unknown tables: "+strings.Join(a.UnknownTables, ", "))
		case a.PreKeys == 0:
			notes = append(notes, "never fully linked")
		default:
			example = cmp.Or(example, importexport.Device(accounts, a.JID))
		}
		fmt.Fprintf(table, "%s\t%s\t%d\t%s\t%s\n", cmp.Or(a.JID.String(), "-"), cmp.Or(tableCell(a.Name), "-"), a.Rows, changed, joinNotes(notes))
	}
	if err := table.Flush(); err != nil || example == "" {
		return err
	}
	_, err := fmt.Fprintf(s.out, "To import an account, pass --as PHONE=ID, such as --as %s=51\n", example)
	return err
}
