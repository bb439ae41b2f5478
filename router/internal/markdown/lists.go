package markdown

import (
	"strings"
)

// level is an item that later lines may be nested in. Its fields are the columns at which its text starts.
type level struct{ source, output int }

// convertList removes the blank lines within a list, and aligns nested lines with their item's text. Numbers stay as they are, because
// people reply with them.
func (c converter) convertList(lines []string) (text string, length int) {
	var out []string
	var open []level
	isNumbered := isNumberedItem(lines[0])

	for length < len(lines) {
		rest := lines[length:]
		next := kindOf(rest)
		if next == blank {
			length++
			continue
		}

		indent := indentOf(rest[0])
		for len(open) > 0 && indent < open[len(open)-1].source {
			open = open[:len(open)-1]
		}
		var prefix string
		if len(open) > 0 {
			prefix = strings.Repeat(" ", open[len(open)-1].output)
		} else if next != item || isNumberedItem(rest[0]) != isNumbered {
			break
		}

		if next == code {
			block, n := convertCode(rest)
			out = append(out, prefix+block)
			length += n
			continue
		}

		n := 1
		for n < len(rest) && kindOf(rest[n:]) == paragraph {
			n++
		}
		content := joinLines(rest[:n])
		if mark := itemMark.FindStringSubmatch(content); next == item && mark != nil {
			prefix += strings.Replace(mark[2], "*", "-", 1) + " "
			content = content[len(mark[0]):]
			open = append(open, level{source: indent + len(mark[2]) + 1, output: len(prefix)})
		}
		out = append(out, prefix+c.convertInline(strings.TrimLeft(content, " \t")))
		length += n
	}

	if len(out) == 1 && strings.HasPrefix(strings.TrimSpace(lines[0]), "*") { // a lone asterisk starts a footnote, or multiplies
		return "*" + out[0][1:], length
	}
	return strings.Join(out, "\n"), length
}

func isNumberedItem(line string) bool { return len(itemMark.FindStringSubmatch(line)[2]) > 1 }

// indentOf returns the column at which a line's text starts.
func indentOf(line string) int {
	space := line[:len(line)-len(strings.TrimLeft(line, " \t"))]
	return len(space) + 3*strings.Count(space, "\t")
}
