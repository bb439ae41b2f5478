package numberplan

import (
	"errors"
	"regexp"
	"strings"
	"unicode"

	"session-manager/node/lib/phonenumber"
)

// Reading a candidate is slow, so the search has limits.
const (
	maxCell       = 200 // bytes
	maxCellDigits = 52  // four numbers
	minDigits     = 6   // of one number
	maxDigits     = 19  // with prefixes for dialing
)

// digitRun matches digits with the punctuation of a phone number. It includes letters that touch them, which may be mistyped digits.
var digitRun = regexp.MustCompile(`(?:\(?\+[\pZ\p{Cf}(]*|\(|[A-Za-z])?\p{Nd}(?:[\p{Nd}\p{Pd}\pZ\p{Cf}./()−]*\p{Nd})?[A-Za-z]?`)

// Find returns the numbers in a spreadsheet's cell as they are written there, such as the two in "Cel: 11 5555-0101 / 11 5555-0102".
// If it finds none, it returns the whole cell, so that Check can say what is wrong with it. country may be empty.
func Find(cell, country string) []string {
	whole := []string{cell}
	if len(cell) > maxCell || countDigits(cell) > maxCellDigits {
		return whole
	}
	if strings.Contains(cell, "@") || rounded.MatchString(strings.TrimSpace(cell)) || isNumber(cell, country) {
		return whole
	}

	var found []string
	for _, run := range digitRun.FindAllString(cell, -1) {
		numbers := splitRun(run, country)
		if numbers == nil && phonenumber.HasPlus(run) { // the following digits may belong to this country code
			return whole
		}
		found = append(found, numbers...)
	}
	if found == nil {
		return whole
	}
	return found
}

// splitRun returns the numbers of which a run consists, or nil if digits are left over. Part of a mistyped number may be someone else's.
func splitRun(run, country string) []string {
	if isNumber(run, country) {
		return []string{run}
	}

	for _, separators := range []string{"/", " -"} {
		for i, r := range run {
			if !strings.ContainsRune(separators, r) || !isNumber(run[:i], country) {
				continue
			}

			rest := strings.TrimLeftFunc(run[i:], func(r rune) bool { return r != '(' && !unicode.IsDigit(r) })
			if others := splitRun(rest, country); others != nil {
				return append([]string{strings.TrimSpace(run[:i])}, others...)
			}
			return nil
		}
	}
	return nil
}

func countDigits(text string) (n int) {
	for _, r := range text {
		if unicode.IsDigit(r) {
			n++
		}
	}
	return n
}

func isNumber(text, country string) bool {
	if n := countDigits(text); n < minDigits || n > maxDigits {
		return false
	}

	_, _, err := Check(text, country, true)
	_, isUnlisted := errors.AsType[UnlistedError](err)
	return err == nil || isUnlisted
}
