package markdown

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// WhatsApp's marks.
const (
	bold   = "*"
	italic = "_"
	struck = "~"
)

// marks maps Markdown's marks to WhatsApp's. A single _ or ~ means the same in both, so it stays as it is.
var marks = map[string]string{"*": italic, "**": bold, "__": bold, "~~": struck}

// boldItalic is * and ** together. They may be opened or closed separately.
const boldItalic = "***"

// maxOpen limits the marks that wait to be closed. Earlier ones stay in the text.
const maxOpen = 8

// span is a range of pieces that gets one of WhatsApp's marks.
type span struct {
	mark     string
	from, to int
}

func firstRune(text string) rune {
	if text == "" {
		return ' '
	}
	r, _ := utf8.DecodeRuneInString(text)
	return r
}

func lastRune(text string) rune {
	if text == "" {
		return ' '
	}
	r, _ := utf8.DecodeLastRuneInString(text)
	return r
}

func isAlphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

// isInWord reports whether r is a digit, or a letter of a script in which authors put marks only around whole words.
func isInWord(r rune) bool {
	return isAlphanumeric(r) && r != 'ー' && !unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Thai)
}

// scanMarks consumes the run of equal signs with which rest starts. The signs stay in the text unless they certainly are marks.
func (in *inline) scanMarks(before, rest string) int {
	run := runOf(rest)
	if marks[run] == "" && run != boldItalic {
		return in.keep(run)
	}

	// Signs within a word are content, as in 2*3*4, x**2, a__b and payment codes. So are those that hide digits, as in ***.456.789-**.
	previous := lastRune(before)
	next := firstRune(rest[len(run):])
	canOpen := !unicode.IsSpace(next) && !isInWord(previous)
	canClose := !unicode.IsSpace(previous) && previous != '-' && !isInWord(next)
	switch run {
	case "**": // as in **Note:**text
		canClose = canClose || unicode.IsPunct(previous) && !strings.ContainsRune("-(", previous) ||
			isInWord(previous) && unicode.IsLetter(next)
	case "*":
		canOpen = canOpen && !isAlphanumeric(previous) && !strings.ContainsRune(".,)", next) && previous != ')'
		canClose = canClose && !isAlphanumeric(next) && previous != '(' && next != '('
	case boldItalic:
		canOpen = canOpen && !strings.ContainsRune(".-@", next)
	}

	if in.keepsBlanks && isBlank(before, run, rest[len(run):]) {
		canOpen = false
	}

	left := run
	if canClose {
		left = in.closeMarks(run)
	}
	if canOpen && left == run {
		in.open = append(in.open[max(0, len(in.open)-maxOpen+1):], len(in.pieces))
	}
	in.keep(left)
	return len(run)
}

// isBlank reports whether a run of signs stands for missing digits, as in __/__/____, __:__ or **/**/2026.
func isBlank(before, run, after string) bool {
	if run == "__" {
		return strings.ContainsRune("/:.,-)", firstRune(after))
	}
	return run == "**" && (strings.HasPrefix(after, "/**") || strings.HasSuffix(before, "**/") && strings.HasPrefix(after, "/"))
}

// closeMarks closes the open marks that match a run of signs, and returns the signs that are left.
func (in *inline) closeMarks(run string) (left string) {
	for i := len(in.open) - 1; i >= 0 && run != ""; i-- {
		start := in.open[i]
		opener := &in.pieces[start].text
		if *opener != run && (run[0] != (*opener)[0] || run != boldItalic && *opener != boldItalic) {
			continue
		}

		for *opener != "" && run != "" {
			n := min(len(*opener), len(run), 2)
			in.spans = append(in.spans, span{mark: marks[run[:n]], from: start + 1, to: len(in.pieces)})
			*opener = (*opener)[n:]
			run = run[n:]
		}

		in.open = in.open[:i]
		if *opener != "" {
			in.open = append(in.open, start)
		}
	}
	return run
}

// String places WhatsApp's marks, and returns the converted text.
func (in *inline) String() string {
	placedFrom := make(map[string]int)
	for _, s := range slices.Backward(in.spans) { // outer spans come first
		if from, ok := placedFrom[s.mark]; ok && s.to > from {
			continue // such as bold text in a heading
		}
		placedFrom[s.mark] = s.from

		// WhatsApp's formatting ends with the line.
		for i := s.from; i <= s.to; i++ {
			if i == s.to || in.pieces[i].text == "\n" {
				in.place(s.mark, s.from, i)
				s.from = i + 1
			}
		}
	}

	var out strings.Builder
	for _, p := range in.pieces {
		out.WriteString(p.before)
		out.WriteString(p.text)
		out.WriteString(p.after)
	}
	return out.String()
}

// place puts a mark around the pieces of one line, as far as WhatsApp would take it for one. It shows a mark within a word, and makes one
// that touches a URL part of the link.
func (in *inline) place(mark string, from, to int) {
	isUnmarkable := func(p piece) bool { return p.isURL || strings.TrimSpace(p.text) == "" }
	for from < to && isUnmarkable(in.pieces[from]) {
		from++
	}
	for from < to && isUnmarkable(in.pieces[to-1]) {
		to--
	}
	if from == to || isAlphanumeric(lastRune(in.textAt(from-1, -1))) || isAlphanumeric(firstRune(in.textAt(to, +1))) {
		return
	}

	// Any sign that is the mark itself could end the formatting early, and vanish. A payment code would then be corrupted.
	if slices.ContainsFunc(in.pieces[from:to], func(p piece) bool { return mark == bold && strings.HasPrefix(p.text, bold) }) {
		return
	}

	in.pieces[from].before += mark
	in.pieces[to-1].after = mark + in.pieces[to-1].after
}

// textAt returns the text of the first piece from i on, in the given direction, that has any.
func (in *inline) textAt(i, direction int) string {
	for ; 0 <= i && i < len(in.pieces); i += direction {
		if text := in.pieces[i].text; text != "" {
			return text
		}
	}
	return ""
}
