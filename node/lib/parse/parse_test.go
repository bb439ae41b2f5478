package parse

import (
	"strings"
	"testing"
	"time"
)

func TestIntIsExact(t *testing.T) {
	for text, want := range map[string]int64{
		"86400": 86400, "86400.0": 86400, " 8.64e4 ": 86400, "-1": -1, "010": 10, "9007199254740993.00": 9007199254740993,
	} {
		if got, ok := Int(text); !ok || got != want {
			t.Errorf("%q is %d, %v", text, got, ok)
		}
	}

	for _, text := range []string{"", "1.5", "1,000", "0x10", "1_000", "4/2", "NaN", "1e999", "9223372036854775808", "true"} {
		if got, ok := Int(text); ok {
			t.Errorf("%q is %d", text, got)
		}
	}
}

// noonSpellings are ways in which programs print one instant.
var noonSpellings = []string{
	"2027-01-05T12:00:00Z", "2027-01-05t12:00:00.000z", "2027-01-05 09:00:00-03:00", "2027-01-05T09:00:00-0300", "2027-01-05T09:00-03:00",
	"2027-01-05 09:00:00.000000-03", "2027-01-05 09:00:00 -0300", "2027-01-05 12:00:00 UTC", "2027-01-05 09:00:00 -0300 -03",
	"2027-01-05 13:00:00 +0100 CET", "2027-01-05T09:00-03:00[America/Sao_Paulo]", "20270105T120000Z", "Tue, 05 Jan 2027 12:00:00 GMT",
	"Tue Jan 05 2027 09:00:00 GMT-0300 (Brasilia Standard Time)", "2027-01-05 09:00 UTC -03", "2027-01-05T17:30+05:30",
	"1799150400", "1799150400.0", "1799150400000", "1.7991504e9",
}

func TestTimeAcceptsOnlyExactInstants(t *testing.T) {
	noon := time.Date(2027, 1, 5, 12, 0, 0, 0, time.UTC)
	for _, text := range noonSpellings {
		if got, ok := Time(text); !ok || !got.Equal(noon) {
			t.Errorf("%q is %v, %v", text, got, ok)
		}
	}

	for _, text := range []string{
		"", "2027-01-05", "2027-01-05T09:00:00", "2027-01-05 09:00", "2027-01-05 09:00:00 CST", "05/01/2027 09:00 -03:00",
		"2027-02-30T09:00:00Z", "0", "3600", "20270105", "202701050900", "20270105090000", "-1799150400", "tomorrow",
	} {
		if got, ok := Time(text); ok {
			t.Errorf("%q is %v", text, got)
		}
	}
}

func TestZoneRestoresCapitals(t *testing.T) {
	for _, name := range []string{
		"America/Sao_Paulo", "America/Argentina/Buenos_Aires", "America/Port-au-Prince", "Africa/Dar_es_Salaam", "Antarctica/McMurdo",
		"Europe/Isle_of_Man", "Etc/GMT+3", "UTC",
	} {
		if zone, ok := Zone(strings.ToLower(name)); !ok || zone.String() != name {
			t.Errorf("%s is %v, %v", name, zone, ok)
		}
	}

	for _, name := range []string{"", "local", "localtime", "../UTC", "Mars/Olympus"} {
		if zone, ok := Zone(name); ok {
			t.Errorf("%q is %v", name, zone)
		}
	}
}

// The parsers agree with the standard library wherever both accept a text.
func FuzzValues(f *testing.F) {
	for _, text := range append([]string{"True", "9:00:00", "monday", "-.5e3"}, noonSpellings...) {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		n, isInt := Int(text)
		if x, isFloat := Float(text); isInt && (!isFloat || x != float64(n)) {
			t.Errorf("%q is the integer %d, but the number %v", text, n, x)
		}

		at, isTime := Time(text)
		if want, err := time.Parse(time.RFC3339, text); err == nil && (!isTime || !at.Equal(want)) {
			t.Errorf("%q is %v, %v", text, at, isTime)
		}

		if clock, ok := Clock(text); ok && (clock < 0 || clock > 24*time.Hour) {
			t.Errorf("%q is %v after midnight", text, clock)
		}
	})
}
