package ownership

import (
	"errors"
	"testing"
)

func TestParseCliente(t *testing.T) {
	for _, good := range []struct {
		in   string
		want Cliente
	}{{"1", 1}, {"51", 51}, {"0051", 51}, {"9007199254740991", MaxCliente}} {
		got, err := ParseCliente(good.in)
		if err != nil || got != good.want {
			t.Errorf("ParseCliente(%q) = %d, %v; want %d", good.in, got, err, good.want)
		}
	}
	for _, bad := range []string{"", "0", "-1", "+5", " 51", "51 ", "51abc", "1e3", "1.0", "0x10", "٣",
		"9007199254740992", "99999999999999999999"} {
		if got, err := ParseCliente(bad); !errors.Is(err, ErrInvalidCliente) {
			t.Errorf("ParseCliente(%q) = %d, %v; want ErrInvalidCliente", bad, got, err)
		}
	}
	if s := Cliente(51).String(); s != "51" {
		t.Errorf("String() = %q", s)
	}
}

func TestTokenOrder(t *testing.T) {
	ordered := []Token{{}, {1, 5}, {1, 6}, {2, 1}, {2, 7}}
	for i, a := range ordered {
		for j, b := range ordered {
			if a.Less(b) != (i < j) {
				t.Errorf("%v.Less(%v) = %v", a, b, a.Less(b))
			}
		}
	}
	if s := (Token{2, 7}).String(); s != "2.7" {
		t.Errorf("String() = %q", s)
	}
}
