package dump

import (
	"context"
	_ "embed"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"session-manager/node/importexport"
	"session-manager/node/store/database"
	"session-manager/node/store/seal"
)

var (
	//go:embed statements/add_pairs.sql
	addPairsSQL string
	//go:embed statements/mark_pairs_known.sql
	markPairsKnownSQL string
)

// PutRows stores rows of a device that is being imported. Each call is its own transaction, because a longer one would
// block running nodes on SQLite.
func (im *Importer) PutRows(ctx context.Context, m importexport.Move, rows importexport.Rows) error {
	if len(rows.Values) == 0 {
		return nil
	}
	if err := checkRows(rows); err != nil {
		return err
	}
	start := time.Now()
	defer func() { im.yieldToWriters(ctx, time.Since(start)) }()
	return im.transact(ctx, m, func(ctx context.Context, _ moveState) error {
		if err := im.advance(ctx, m, "UPDATE portings SET run = run WHERE jid = $1 AND run = $2 AND stage = 'copying'"); err != nil {
			return err
		}
		if rows.Table == importexport.LIDMap {
			return im.addPairs(ctx, m, rows)
		}
		w, err := beginWrite(ctx, im.keyring, m.Cliente)
		if err != nil {
			return err
		}
		defer w.End()
		return im.insert(ctx, w, rows)
	})
}

// insert stores rows that checkRows accepts, in the form that w writes.
func (im *Importer) insert(ctx context.Context, w seal.Write, rows importexport.Rows) error {
	stored, err := sealRows(w, rows)
	if err != nil {
		return err
	}
	_, err = im.db.Exec(ctx, insertRows(stored), slices.Concat(stored.Values...)...)
	return err
}

// yieldToWriters pauses on SQLite for as long as the last batch took. Writers in other processes only poll for the
// lock, so without a pause some sends of a running node took 5 s.
func (im *Importer) yieldToWriters(ctx context.Context, took time.Duration) {
	if im.db.HasWritableCTEs() {
		return
	}
	select {
	case <-time.After(took):
	case <-ctx.Done():
	}
}

// checkRows rejects tables and columns that whatsmeow doesn't have, and rows that don't match their columns.
func checkRows(rows importexport.Rows) error {
	at := slices.IndexFunc(importexport.Tables, func(t importexport.Table) bool { return t.Name == rows.Table })
	if at < 0 {
		return fmt.Errorf("whatsmeow has no table %q", rows.Table)
	}
	for _, column := range rows.Columns {
		if !slices.Contains(importexport.Tables[at].Columns, column) {
			return fmt.Errorf("whatsmeow's table %s has no column %q", rows.Table, column)
		}
	}
	for _, values := range rows.Values {
		if len(values) != len(rows.Columns) {
			return fmt.Errorf("a row of %s has %d values for %d columns", rows.Table, len(values), len(rows.Columns))
		}
	}
	return nil
}

// insertRows returns the statement that inserts rows.
func insertRows(rows importexport.Rows) string {
	var b strings.Builder
	fmt.Fprintf(&b, "INSERT INTO whatsmeow_%s (%s) VALUES ", rows.Table, strings.Join(rows.Columns, ", "))
	for row, values := range rows.Values {
		for i := range values {
			switch {
			case i > 0:
				b.WriteString(", ")
			case row > 0:
				b.WriteString("), (")
			default:
				b.WriteString("(")
			}
			b.WriteString("$" + strconv.Itoa(row*len(values)+i+1))
		}
	}
	b.WriteString(")")
	return b.String()
}

// addPairs adds pairs of LIDs and phone numbers to those that all accounts share.
func (im *Importer) addPairs(ctx context.Context, m importexport.Move, rows importexport.Rows) error {
	lid, pn := slices.Index(rows.Columns, "lid"), slices.Index(rows.Columns, "pn")
	if lid < 0 || pn < 0 {
		return fmt.Errorf("rows of %s have no LID or no number", importexport.LIDMap)
	}
	var lids, pns []string
	seen := make(map[string]bool, len(rows.Values))
	for _, row := range rows.Values {
		from, isText := row[lid].(string)
		to, isNumber := row[pn].(string)
		if isText && isNumber && !seen[from] {
			seen[from] = true
			lids, pns = append(lids, from), append(pns, to)
		}
	}
	if len(lids) == 0 {
		return nil
	}
	ctx = database.Typed(ctx)
	if _, err := im.db.Exec(ctx, addPairsSQL, lids, pns); err != nil {
		return err
	}
	_, err := im.db.Exec(ctx, markPairsKnownSQL, lids, pns, int64(m.Cliente))
	return err
}
