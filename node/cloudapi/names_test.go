package cloudapi

import "testing"

func TestIDFormats(t *testing.T) {
	for _, one := range []struct{ got, want string }{
		{MessageID("3EB0C4"), "wamid.M0VCMEM0"},
		{ParseMessageID("wamid.M0VCMEM0"), "3EB0C4"},
		{ParseMessageID("3EB0C4"), "3EB0C4"},
		{UserID("778743264239923@lid", "5491100000001"), "ZZ.778743264239923"},
		{UserID("", "5491100000001"), "ZZ.05491100000001"},
		{MediaID{Cliente: 51, Number: 1042}.String(), "51000000000000001042"},
		{MediaID{Cliente: 51, IsUpload: true, Number: 7}.String(), "51900000000000000007"},
	} {
		if one.got != one.want {
			t.Errorf("got %s, want %s", one.got, one.want)
		}
	}
	for text, want := range map[string]string{
		"ZZ.778743264239923": "778743264239923@lid", "ZZ.05491100000001": "5491100000001", "US.1": "1@lid",
		"ZZ.": "", "ZZ.0": "", "51": "", "ZZ.1a": "", "54.11": "", "zz.1": "",
	} {
		if to, ok := ParseUserID(text); to != want || ok != (want != "") {
			t.Errorf("%s: %q, %t", text, to, ok)
		}
	}
	for text, want := range map[string]MediaID{
		"51000000000000001042": {Cliente: 51, Number: 1042}, "51900000000000000007": {Cliente: 51, IsUpload: true, Number: 7},
		"51": {}, "51100000000000000007": {}, "000000000000000007": {}, "5a000000000000001042": {},
	} {
		if m, ok := ParseMediaID(text); m != want || ok != (want != MediaID{}) {
			t.Errorf("%s: %+v, %t", text, m, ok)
		}
	}
}
