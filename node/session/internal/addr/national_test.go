package addr

import (
	"errors"
	"testing"

	"session-manager/node/account"
)

// Numbers of the caller's own country are recognized with and without country code, and aren't mistaken for foreign
// ones.
func TestParseNational(t *testing.T) {
	for _, c := range []struct{ country, written, want string }{
		{"AR", "011 15 5555-0001", "5491155550001"},
		{"AR", "11 5555 0001", "541155550001"},
		{"AR", "5491155550001", "5491155550001"},
		{"AR", "+49 151 23456789", "4915123456789"},
		{"AR", "0049 151 23456789", "4915123456789"},
		{"BR", "(11) 98765-4321", "5511987654321"},
		{"BR", "11 8765-4321", "551187654321"}, // older than the ninth digit
		{"BR", "5511987654321", "5511987654321"},
		{"MX", "55 1234 5678", "525512345678"},
		{"MX", "044 55 1234 5678", "525512345678"},
		{"MX", "+52 1 55 1234 5678", "5215512345678"}, // not in today's numbering plan, but common on WhatsApp
		{"MX", "5215512345678", "5215512345678"},
		{"DE", "0151 23456789", "4915123456789"},
		{"DE", "٠١٥١ ٢٣٤٥٦٧٨٩", "4915123456789"},
		{"DE", "4915123456789", "4915123456789"},
		{"DE", "5491155550001@c.us", "5491155550001"},
		{"", "5491155550001", "5491155550001"},
	} {
		if got, err := ParseNational(c.written, c.country); err != nil || got.User != c.want {
			t.Errorf("ParseNational(%s, %q) = %s, %v, want %s", c.written, c.country, got.User, err, c.want)
		}
	}
	for _, text := range []string{"", "Eva", "12", "0"} {
		if got, err := ParseNational(text, "DE"); !errors.Is(err, account.ErrInvalidRecipient) {
			t.Errorf("%q: %v %v", text, got, err)
		}
	}
	if _, err := ParseNational("1", "XX"); !errors.Is(err, account.ErrInvalidCountry) {
		t.Error(err)
	}
}
