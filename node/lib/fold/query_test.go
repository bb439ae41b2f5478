package fold

import "testing"

func TestQueryMatchesNamesAndNumbersAsPeopleTypeThem(t *testing.T) {
	for _, c := range []struct {
		name, phone string
		yes, no     []string
	}{
		{"José Núñez", "5491155550042",
			[]string{"", " ", "jose", "NUNEZ", "núñ", "nunez  jo", "+54 9 11 5555-0042", "\u202a+54 9 11 5555\u20110042\u202c", "+54 11 5555 0042",
				"005491155", "(011) 5555-0042", "0042", "５５５５", "٥٥٥٥"},
			[]string{"josefa", "jose perez", "00042", "+54 9 11 5555-0043", "+", "%", "jose 5555"}},
		{"", "442079460000", []string{"+44 (0)20 7946 0000", "020 7946 0000", "0044 20 7946"}, []string{"a", "()"}},
		{"Team 2026 🎉", "", []string{"2026", "🎉", "team 20"}, []string{"2027"}},
		{"Łukasz O’Brien", "", []string{"lukasz", "o'brien"}, nil},
		{"李小龙", "", []string{"小龙"}, []string{"大"}},
	} {
		for want, queries := range map[bool][]string{true: c.yes, false: c.no} {
			for _, q := range queries {
				if got := ParseQuery(q).Matches(c.phone, c.name); got != want {
					t.Errorf("%q matches %q, %q: %t", q, c.name, c.phone, got)
				}
			}
		}
	}
}
