package numberplan

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/nyaruka/phonenumbers"
)

func TestCheck(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ text, country, want string }{
		{"51988880103", "BR", "5551988880103 false"},
		{"+51988880103", "BR", "51988880103 false"},
		{"34612345678", "BR", "34612345678 false"},
		{"+54 11 15 5555-0106", "", "5491155550106 true"},
		{"+54 9 011 15 5555-0106", "AR", "5491155550106 true"},
		{"+55 011 98888-0109", "BR", "5511988880109 true"},
		{"+52 044 55 1234 5678", "MX", "525512345678 true"},
		{"5,49116E+12", "AR", "rounded"},
		{"5.49116e12", "", "rounded"},
		{"5491160000000", "AR", "rounded"},
		{"5491160000000.0", "", "rounded"},
		{"+5491160000000", "AR", "5491160000000 false"},
		{"5491161230000", "AR", "5491161230000 false"},
		{"1160000000", "AR", "541160000000 false"},
		{"(51) 98888-0103", "", "incomplete"},
		{"98888-0107", "BR", "incomplete"},
		{"5555-0106", "AR", "incomplete"},
		{"34 612 34 56 78", "BR", "numbering plan"},
		{"+55 55 98888-01033", "BR", "numbering plan"},
		{"", "BR", "not a phone number"},
		{"ask Ana", "US", "not a phone number"},
	} {
		number, corrected, err := Check(c.text, c.country, true)
		if err == nil && fmt.Sprint(number, " ", corrected) != c.want || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q in %q: got %q, %v, %v, want %s", c.text, c.country, number, corrected, err, c.want)
		}
	}
}

func TestCheckReadsMobilesInEverySpelling(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	patterns := map[string]string{"AR": "549##########", "BR": "55##9########", "MX": "52##########", "ES": "346########", "US": "1##########"}
	for _, country := range []string{"AR", "BR", "MX", "ES", "US"} {
		for found := 0; found < 200; {
			want := patterns[country]
			for strings.Contains(want, "#") {
				want = strings.Replace(want, "#", fmt.Sprint(random.IntN(10)), 1)
			}
			parsed, err := phonenumbers.Parse("+"+want, "")
			if err != nil || digitsOf(parsed) != want || !phonenumbers.IsValidNumberForRegion(parsed, country) {
				continue
			}
			found++

			full := phonenumbers.Format(parsed, phonenumbers.INTERNATIONAL)
			domestic := phonenumbers.Format(parsed, phonenumbers.NATIONAL)
			if rest, ok := strings.CutPrefix(full, "+54 9 "); ok { // the library's format loses Argentina's area codes
				domestic = "0" + strings.Replace(rest, " ", " 15 ", 1)
			}
			numericCell := strings.TrimPrefix(phonenumbers.NormalizeDigitsOnly(domestic), "0")

			for _, text := range []string{want, full, domestic, numericCell} {
				if got, corrected, err := Check(text, country, true); got != want || corrected {
					t.Errorf("%q in %s: got %q, %v, %v, want %s", text, country, got, corrected, err, want)
				}
			}
		}
	}
}

func TestCountryOf(t *testing.T) {
	t.Parallel()
	for number, want := range map[string]string{
		"+5491155550101": "AR", "5491100000051": "AR", "+14165550123": "CA", "+10000000000": "US", "+80012345678": "", "": "",
	} {
		if got := CountryOf(number); got != want {
			t.Errorf("%q: got %q, want %q", number, got, want)
		}
	}
}
