package phonenumber

import (
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/nyaruka/phonenumbers"
)

func TestTwoReadingsOfTheSameDigits(t *testing.T) {
	for _, c := range []struct{ country, text, want string }{
		{"BR", "(51) 98888-0007", "5551988880007"},
		{"BR", "51 9 8888-0007", "5551988880007"},
		{"BR", "(51) 988880007", "5551988880007"},
		{"BR", "51988880007", "ambiguous"},
		{"BR", "51 988880007", "ambiguous"},
		{"BR", "51 988 880 007", "ambiguous"},
		{"BR", "'+51 98888-0007", "51988880007"},
		{"BR", "'5551988880007", "5551988880007"},
		{"BR", "(47) 3333-1234", "554733331234"},
		{"BR", "4733331234", "554733331234"}, // a landline in Norway
		{"US", "(659) 234-5678", "16592345678"},
		{"US", "65 9234 5678", "ambiguous"},
		{"US", "(659) 123-4567", "16591234567"}, // a mistyped number stays in its country
		{"DE", "4917612345678", "4917612345678"},
		{"DE", "04917 612345", "494917612345"},
		{"DE", "49 30 12345678", "493012345678"},
		{"MX", "54 9 11 5555-0101", "5491155550101"},
	} {
		got, err := ParseIn(c.text, c.country)
		if errors.Is(err, ErrAmbiguous) {
			got = "ambiguous"
		}
		if got != c.want {
			t.Errorf("%q in %s: got %q, %v, want %q", c.text, c.country, got, err, c.want)
		}
	}
}

// generate returns random valid numbers that have the kind and the length of a country's example.
func generate(country string, kind phonenumbers.PhoneNumberType, n int) (list []*phonenumbers.PhoneNumber) {
	random := rand.New(rand.NewPCG(1, 2))
	example := phonenumbers.GetExampleNumberForType(country, kind)
	length := len(phonenumbers.GetNationalSignificantNumber(example))
	digits := []byte(digitsOf(example))
	wanted := phonenumbers.GetNumberType(example)

	for len(list) < n {
		for i := len(digits) - length; i < len(digits); i++ {
			digits[i] = '0' + byte(random.IntN(10))
		}
		if number, err := phonenumbers.Parse("+"+string(digits), ""); err == nil && phonenumbers.GetNumberType(number) == wanted {
			list = append(list, number)
		}
	}
	return list
}

func TestGeneratedNumbersReachTheirOwner(t *testing.T) {
	const n = 1000
	for _, country := range []string{"BR", "MX", "AR", "CO", "US", "IT", "DE"} {
		for name, kind := range map[string]phonenumbers.PhoneNumberType{"mobiles": phonenumbers.MOBILE, "landlines": phonenumbers.FIXED_LINE} {
			if name == "landlines" && country == "CO" { // too few random numbers are valid
				continue
			}

			var accepted [3]int
			for _, number := range generate(country, kind, n) {
				national := phonenumbers.Format(number, phonenumbers.NATIONAL)
				for i, text := range []string{national, phonenumbers.NormalizeDigitsOnly(national), digitsOf(number)} {
					if got, err := ParseIn(text, country); err == nil && got == digitsOf(number) {
						accepted[i]++
					} else if err == nil {
						t.Errorf("%q in %s is read as +%s", text, country, got)
					}
				}
			}

			t.Logf("%s %s: accepted %d in the national format, %d as its digits, %d in full", country, name, accepted[0], accepted[1], accepted[2])
			if accepted[0] < n*99/100 {
				t.Errorf("%s %s: too many numbers in the national format are rejected", country, name)
			}
		}
	}
}

func TestSpellingsOfACountry(t *testing.T) {
	for text, want := range map[string]string{
		"mx": "MX", "52": "MX", "+52": "MX", " 52": "MX", "0052": "MX", "52.0": "MX", "MEX": "MX", "UK": "GB", "1": "US",
		"Mexico": "", "484": "", "800": "", "EU": "", "": "",
	} {
		if got, ok := Country(text); ok != (want != "") || ok && got != want {
			t.Errorf("%q: got %q, %v, want %q", text, got, ok, want)
		}
	}
}
