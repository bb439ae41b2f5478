package addresstext

import (
	"strings"
	"testing"

	"session-manager/node/address"
)

// A chat that is named by a number may be known by its other national form.
func TestParseChat(t *testing.T) {
	for text, want := range map[string]string{
		"+54 9 11 0000-0001": "5491100000001@s.whatsapp.net 541100000001@s.whatsapp.net", "34600000001@c.us": "34600000001@s.whatsapp.net",
		"5491100000001@lid": "5491100000001@lid", "120363@g.us": "120363@g.us", "Ana": "",
	} {
		if got, err := Parse(text); strings.Join(got, " ") != want || (err == nil) != (want != "") {
			t.Errorf("%s: %s, %v", text, got, err)
		}
	}
}

func TestParseRemovesOnlyAPrefixThatCannotBelongToTheNumber(t *testing.T) {
	for text, want := range map[string]string{
		"+54 11 15 5555-0202": "5491155550202", "+54 9 011 15 5555-0202": "5491155550202", "4407911123456@c.us": "447911123456",
		"4407911123456@s.whatsapp.net": "4407911123456", "5215512345678": "5215512345678", "551187654321": "551187654321",
		"390236618300": "390236618300", "22507123456": "22507123456", "24106031234": "24106031234", "5491100000001": "5491100000001",
	} {
		if got, err := Parse(text); got.JID() != address.Phone(want) {
			t.Errorf("%q: got %v, %v, want %s", text, got, err, want)
		}
	}
}
