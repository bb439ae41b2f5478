package phonenumber

import (
	"errors"
	"testing"
)

func TestZeroFractionIsNoDigit(t *testing.T) {
	for text, want := range map[string]string{
		"4915100000012.0": "4915100000012", " +4915100000012.00\r": "4915100000012", "4915100000012.000000": "4915100000012",
		"33.6.00.00.00.10": "33600000010", "33.6.00.00.10.00": "33600001000", "1202555.0000": "12025550000", "+1.2025550100": "12025550100",
		"4.9151E+12": "", "4915100000012,0": "",
	} {
		if got, _ := Parse(text); got != want {
			t.Errorf("%q is %q, want %q", text, got, want)
		}
	}
}

func TestParseIn(t *testing.T) {
	for _, row := range []struct {
		text, country, want string
		err                 error
	}{
		{"11 5555-0101", "AR", "541155550101", nil},
		{"011 15 5555-0101", "AR", "5491155550101", nil},
		{"1155550101.0", "AR", "541155550101", nil},
		{"5491155550101", "AR", "5491155550101", nil},
		{"5491100000001", "AR", "5491100000001", nil},
		{"4915112345678", "AR", "4915112345678", nil},
		{"5215512345678", "MX", "5215512345678", nil},
		{"55 99123-4567", "BR", "5555991234567", nil}, // the area code equals the country code
		{"551187654321", "BR", "551187654321", nil},
		{"(+51) 987 654 321", "BR", "51987654321", nil},
		{"51987654321", "BR", "5551987654321", ErrAmbiguous}, // Porto Alegre or Peru
		{"1-800-FLOWERS", "US", "", ErrNotANumber},
	} {
		if got, err := ParseIn(row.text, row.country); got != row.want || !errors.Is(err, row.err) {
			t.Errorf("%q in %s is %q, %v", row.text, row.country, got, err)
		}
	}
}

func TestIsPossibleKnowsTheFormsOfWhatsApp(t *testing.T) {
	for number, want := range map[string]bool{
		"5215512345678": true, "551187654321": true, "22507123456": true, "5491100000001": true, "541155550101": true,
		"1155550101": false, "15550101": false, "4407911123456": false, "9991234567": false,
	} {
		if IsPossible(number) != want {
			t.Errorf("%s: want %v", number, want)
		}
	}
}

// A number that has been resolved once stays the same.
func FuzzParseIn(f *testing.F) {
	f.Add("011 15 5555-0101", "AR")
	f.Add("+49 (0) 151 ٠٠.0", "de")
	f.Fuzz(func(t *testing.T, text, country string) {
		country, ok := Country(country)
		number, err := ParseIn(text, country)
		if !ok || err != nil {
			return
		}

		for _, spelling := range []string{number, number + ".0", "+" + number} {
			if again, err := Parse(spelling); again != number {
				t.Errorf("%q is %s, but %s is %q, %v", text, number, spelling, again, err)
			}
		}
	})
}
