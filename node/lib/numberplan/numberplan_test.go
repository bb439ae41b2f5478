package numberplan

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/nyaruka/phonenumbers"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/phonenumber"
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
		next := slices.Clone(digits)
		for range 3 { // few entirely random numbers are valid
			next[len(next)-1-random.IntN(length)] = '0' + byte(random.IntN(10))
		}

		number, err := phonenumbers.Parse("+"+string(next), "")
		if err == nil && digitsOf(number) == string(next) && phonenumbers.GetNumberType(number) == wanted {
			digits = next
			list = append(list, number)
		}
	}
	return list
}

func nationalFormat(number *phonenumbers.PhoneNumber) string {
	// The library formats Argentine mobiles without their area code.
	if rest, ok := strings.CutPrefix(phonenumbers.Format(number, phonenumbers.INTERNATIONAL), "+54 9 "); ok {
		return "0" + strings.Replace(rest, " ", " 15-", 1)
	}
	return phonenumbers.Format(number, phonenumbers.NATIONAL)
}

func TestGeneratedNumbersReachTheirOwner(t *testing.T) {
	testbin.Slow(t)
	const n = 1000
	for _, country := range []string{"BR", "MX", "AR", "CO", "US", "IT", "DE"} {
		for name, kind := range map[string]phonenumbers.PhoneNumberType{"mobiles": phonenumbers.MOBILE, "landlines": phonenumbers.FIXED_LINE} {
			var accepted [3]int
			for _, number := range generate(country, kind, n) {
				national := nationalFormat(number)
				for i, text := range []string{national, phonenumbers.NormalizeDigitsOnly(national), digitsOf(number)} {
					if got, err := ParseIn(text, country); err == nil && got == digitsOf(number) {
						accepted[i]++
					} else if err == nil && IsValid(got) {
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
		{"1-800-FLOWERS", "US", "", phonenumber.ErrNotANumber},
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
			if again, err := phonenumber.Parse(spelling); again != number {
				t.Errorf("%q is %s, but %s is %q, %v", text, number, spelling, again, err)
			}
		}
	})
}
