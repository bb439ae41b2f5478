package phonenumber

import (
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
