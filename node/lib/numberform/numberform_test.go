package numberform

import "testing"

func TestOtherConvertsBetweenNationalForms(t *testing.T) {
	for written, other := range map[string]string{
		"541155550001": "5491155550001", // Argentina
		"525512345678": "5215512345678", // Mexico
		"551187654321": "5511987654321", // Brazil
		"22507123456":  "2250707123456", // Ivory Coast
		"22544123456":  "2250544123456", //
		"22997123456":  "2290197123456", // Benin
	} {
		if got := Other(written); got != other {
			t.Errorf("Other(%s) = %q, want %s", written, got, other)
		}
		if got := Other(other); got != written {
			t.Errorf("Other(%s) = %q, want %s", other, got, written)
		}
	}
	for _, number := range []string{"491512345678", "5411555500", "551133334444", "5511933334444", "22520123456", "2252020123456", "54", ""} {
		if got := Other(number); got != "" {
			t.Errorf("%s: %q", number, got)
		}
	}
}
