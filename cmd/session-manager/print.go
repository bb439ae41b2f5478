package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"unicode"
)

// jsonFlag is the flag of the commands that can print the API's response.
type jsonFlag struct {
	JSON bool `name:"json" env:"-"`
}

// printJSON prints value as indented JSON.
func printJSON(w io.Writer, value any) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	return encoder.Encode(value)
}

// printTable prints rows in aligned columns, with a dash for an empty cell.
func printTable(w io.Writer, rows [][]string) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		cells := make([]string, len(row))
		for i, text := range row {
			cells[i] = cmp.Or(tableCell(text), "-")
		}
		fmt.Fprintln(table, strings.Join(cells, "\t"))
	}
	return table.Flush()
}

// tableCell puts text on one line. It also removes control characters, so that a sender can't control the reader's terminal.
func tableCell(text string) string {
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }), " ")
}

// printList prints the items of a list as a JSON array or as a table. Without items, it prints the note empty instead of a table.
func printList[T interface{ row() []string }](s streams, items []json.RawMessage, asJSON bool, header []string, empty string) error {
	if asJSON {
		return printJSON(s.out, items)
	}
	if len(items) == 0 {
		_, err := fmt.Fprintln(s.err, empty)
		return err
	}
	rows := [][]string{header}
	for _, raw := range items {
		var item T
		if err := json.Unmarshal(raw, &item); err != nil {
			return err
		}
		rows = append(rows, item.row())
	}
	return printTable(s.out, rows)
}
