// Package numberform converts between the two forms that mobile numbers have in some countries.
package numberform

import "strings"

// form describes a change in how a country writes its mobile numbers. Accounts keep the form in which they were
// registered, and people still type either one.
type form struct {
	country string // country code
	other   func(national string) string
}

// forms lists the countries whose numbers WhatsApp may know in another form. other returns "" if a number has only one.
var forms = []form{
	{"54", func(n string) string { return toggle(n, "9", 10) }}, // Argentina: mobiles have an extra 9 in calls from abroad
	{"52", func(n string) string { return toggle(n, "1", 10) }}, // Mexico: mobiles had an extra 1 until 2019
	{"55", brazil},
	{"225", ivoryCoast},
	{"229", func(n string) string { return toggle(n, "01", 8) }}, // Benin: all numbers start with 01 since 2024
}

// Other returns the other national form of a number, or "" if there is none. Both consist of digits, including the
// country code.
func Other(number string) string {
	for _, f := range forms {
		if national, ok := strings.CutPrefix(number, f.country); ok {
			if other := f.other(national); other != "" {
				return f.country + other
			}
			return ""
		}
	}
	return ""
}

// Unassigned returns a Brazilian mobile number without its ninth digit if the rest starts with 0 or 1, and "" otherwise. No line has such
// a number, so it can't be another person's. Other leaves it out, because stored keys depend on its results.
func Unassigned(number string) string {
	if len(number) == 13 && strings.HasPrefix(number, "55") && number[4] == '9' && number[5] <= '1' {
		return number[:4] + number[5:]
	}
	return ""
}

// toggle adds a prefix to a number of size digits, or removes it from one that has it.
func toggle(national, prefix string, size int) string {
	if rest, ok := strings.CutPrefix(national, prefix); ok && len(rest) == size {
		return rest
	}
	if len(national) == size {
		return prefix + national
	}
	return ""
}

// brazil adds or removes the ninth digit, a 9 after the area code. Accounts older than that digit may be known without
// it.
func brazil(national string) string {
	switch {
	case len(national) == 11 && national[2] == '9' && national[3] >= '6':
		return national[:2] + national[3:]
	case len(national) == 10 && national[2] >= '6':
		return national[:2] + "9" + national[2:]
	}
	return ""
}

// ivoryCoast converts between today's 10 digits and the 8 before 2021. The second of those 8 identified the operator,
// whose code now comes first.
func ivoryCoast(national string) string {
	switch len(national) {
	case 10:
		if old := national[2:]; ivoryCoast(old) == national {
			return old
		}
	case 8:
		switch second := national[1]; {
		case national[0] == '2' || national[0] == '3': // not a mobile number
		case second <= '3':
			return "01" + national
		case second <= '6':
			return "05" + national
		default:
			return "07" + national
		}
	}
	return ""
}
