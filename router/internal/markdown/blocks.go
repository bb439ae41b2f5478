package markdown

import (
	"regexp"
	"slices"
	"strings"
)

var (
	headingMark = regexp.MustCompile(`^ {0,3}#{1,6} +`)
	ruleLine    = regexp.MustCompile(`^ {0,3}(?:(?:- *){3,}|(?:\* *){3}|_{3} *)$`) // a longer row of * or _ hides a secret, or is a blank
	quoteMark   = regexp.MustCompile(`^(?: *>)+(?: |$)`)
	// itemMark leaves out the bullet +, which is a sign more often.
	itemMark  = regexp.MustCompile(`^([ \t]*)([-*]|\d{1,9}[.)]) +`)
	fenceLine = regexp.MustCompile("^( *)(`{3,})([^`]*)$")
	language  = regexp.MustCompile(`^[a-z+#-]* *$`)
)

// kind is the kind of block that a line starts.
type kind uint8

const (
	paragraph kind = iota
	blank
	heading
	rule
	quote
	item
	code
	table
)

// kindOf returns the kind of block that the first line starts.
func kindOf(lines []string) kind {
	line := lines[0]
	switch text := strings.TrimSpace(line); {
	case text == "":
		return blank
	case strings.Trim(text, "#") != "" && headingMark.MatchString(line):
		return heading
	case ruleLine.MatchString(line):
		return rule
	case quoteMark.MatchString(line):
		return quote
	case itemMark.MatchString(line):
		return item
	case fenceLine.MatchString(line):
		return code
	case len(lines) > 1 && strings.Contains(line, "|") && isTableRule(lines[1]):
		return table
	}
	return paragraph
}

// convertBlocks converts lines, and puts one blank line between blocks. Each function that it calls converts the block at the start of
// the lines, and returns how many lines that has.
func (c converter) convertBlocks(lines []string) string {
	var blocks []string
	for len(lines) > 0 {
		var text string
		length := 1

		switch kindOf(lines) {
		case blank:
		case heading:
			text = c.convertBold(strings.TrimSpace(lines[0][len(headingMark.FindString(lines[0])):]))
		case rule:
			text = "———"
		case quote:
			text, length = c.convertQuote(lines)
		case item:
			text, length = c.convertList(lines)
		case code:
			text, length = convertCode(lines)
		case table:
			text, length = c.convertTable(lines)
		case paragraph:
			text, length = c.convertParagraph(lines)
		}

		if text != "" {
			blocks = append(blocks, text)
		}
		lines = lines[length:]
	}
	return strings.Join(blocks, "\n\n")
}

func (c converter) convertParagraph(lines []string) (text string, length int) {
	for length = 1; length < len(lines); length++ {
		next := kindOf(lines[length:])
		// Directly below a text, a rule underlines it, as in a sum. A number other than 1 may be a date.
		isText := next == paragraph || next == rule ||
			next == item && !slices.Contains([]string{"-", "*", "1.", "1)"}, itemMark.FindStringSubmatch(lines[length])[2])
		if !isText {
			break
		}
	}
	return c.convertInline(joinLines(lines[:length])), length
}

// joinLines joins lines without the trailing spaces or the backslash with which Markdown asks for a line break.
func joinLines(lines []string) string {
	trimmed := make([]string, len(lines))
	for i, line := range lines {
		trimmed[i] = strings.TrimRight(line, " \t")
		if i < len(lines)-1 && !strings.HasSuffix(line, `\\`) {
			trimmed[i] = strings.TrimSuffix(trimmed[i], `\`)
		}
	}
	return strings.Join(trimmed, "\n")
}

// convertQuote flattens nested quotes, because WhatsApp has one level.
func (c converter) convertQuote(lines []string) (text string, length int) {
	var quoted []string
	for _, line := range lines {
		mark := quoteMark.FindString(line)
		if mark == "" {
			break
		}
		quoted = append(quoted, line[len(mark):])
	}

	converted := strings.Split(c.convertBlocks(quoted), "\n")
	for i, line := range converted {
		converted[i] = strings.TrimRight("> "+line, " ")
	}
	return strings.Join(converted, "\n"), len(quoted)
}

// convertCode removes a code block's language, and the line breaks at its fences, which WhatsApp would show. A block that has anything else
// on the lines of its fences stays as it is.
func convertCode(lines []string) (text string, length int) {
	opening := fenceLine.FindStringSubmatch(lines[0])
	fence := opening[2]
	end := 1 + slices.IndexFunc(lines[1:], func(line string) bool { return strings.HasSuffix(strings.TrimSpace(line), fence) })
	if end == 0 {
		return strings.Join(lines, "\n"), len(lines)
	}
	if end == 1 || strings.TrimSpace(lines[end]) != fence || !language.MatchString(opening[3]) {
		return strings.Join(lines[:end+1], "\n"), end + 1
	}

	var content []string
	for _, line := range lines[1:end] {
		content = append(content, strings.TrimPrefix(line, opening[1]))
	}
	return "```" + strings.Join(content, "\n") + "```", end + 1
}

// isTableRule reports whether a line is one like |---|:-:|, which follows a table's header.
func isTableRule(line string) bool {
	return strings.Trim(line, "|-: ") == "" && strings.Contains(line, "|") && strings.Contains(line, "-")
}

// convertTable writes each row as a line, because WhatsApp has no tables and aligned columns don't fit on a phone.
func (c converter) convertTable(lines []string) (text string, length int) {
	rows := []string{convertRow(lines[0], c.convertBold)}
	for length = 2; length < len(lines) && strings.Contains(lines[length], "|"); length++ {
		rows = append(rows, convertRow(lines[length], c.convertInline))
	}
	return strings.Join(rows, "\n"), length
}

func convertRow(line string, convert func(string) string) string {
	line = strings.TrimPrefix(strings.TrimSpace(line), "|")

	var cells []string
	start := 0
	for i := range len(line) {
		if line[i] == '|' && !strings.HasSuffix(line[:i], `\`) {
			cells = append(cells, convert(strings.TrimSpace(line[start:i])))
			start = i + 1
		}
	}
	if start < len(line) {
		cells = append(cells, convert(strings.TrimSpace(line[start:])))
	}
	return strings.Join(cells, " | ")
}
