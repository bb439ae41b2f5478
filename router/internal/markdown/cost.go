package markdown

import (
	"regexp"
	"strings"
)

// The parser's work can grow with the square of a text's size, and it can't be interrupted. These limits are far above what a readable
// message needs. BenchmarkCostliestTexts shows what a text within them can cost.
const (
	// maxInput is the size of a text in bytes. It leaves room for the marks around the longest message.
	maxInput = 128 << 10
	// maxCells limits the cells of all tables. The parser fills each row up to the width of its header.
	maxCells = 50_000
	// maxScanned limits the bytes that the parser may read in search of closing marks. Each search can cover a whole paragraph.
	maxScanned = 50 << 20
	// maxVisits limits the product of the lines and the deepest nesting. The parser visits each open list and quote for each line.
	maxVisits = 200_000
	// maxNesting limits the columns of indentation, bullets and quote marks that begin a line.
	maxNesting = 200
)

// nestingPrefix matches the indentation, bullets and quote marks that begin a line.
var nestingPrefix = regexp.MustCompile(`^(?:[\s>]|[-+*]\s|\d+[.)]\s)*`)

// paragraph measures consecutive lines that aren't blank. Neither a table nor a search for a closing mark goes beyond them.
type paragraph struct {
	size    int // in bytes
	marks   int
	columns int // of the widest line
}

// isTooCostly reports whether parsing a text could take much time or memory. It overestimates the cost.
func isTooCostly(text string) bool {
	if len(text) > maxInput {
		return true
	}

	var current paragraph
	var cells, scanned, nesting, visits int
	for line := range strings.Lines(text) {
		prefix := nestingPrefix.FindString(strings.TrimRight(line, " \t\r\n"))
		nesting = max(nesting, len(prefix)+3*strings.Count(prefix, "\t"))
		visits += nesting

		if strings.Trim(line, " \t\r\n") == "" {
			scanned += current.marks * current.size
			current = paragraph{}
			continue
		}

		current.size += len(line)
		current.marks += countMarks(line)
		current.columns = max(current.columns, strings.Count(line, "|")+1)
		cells += current.columns
	}
	scanned += current.marks * current.size

	return cells > maxCells || scanned > maxScanned || nesting > maxNesting || visits > maxVisits
}

// countMarks counts the characters at which the parser starts a search.
func countMarks(line string) (count int) {
	for _, c := range line {
		if strings.ContainsRune("*_~`[](<\\", c) {
			count++
		}
	}
	return count
}
