package address

import (
	"slices"
	"strings"
	"testing"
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

func TestAddressesOfAChat(t *testing.T) {
	const mobile, twin, lid, twinLID, group = "5491100000001@s.whatsapp.net", "541100000001@s.whatsapp.net", "1@lid", "2@lid", "3@g.us"
	one := Pairs{mobile: lid, lid: mobile}
	two := Pairs{mobile: lid, lid: mobile, twin: twinLID, twinLID: twin}

	for name, c := range map[string]struct{ got, want Chat }{
		"an unknown number may have either form": {Of(twin).WithForms().Exact(nil), Chat{twin, mobile}},
		"the other form leads to the person":     {Of(twin).WithForms().Exact(one), Chat{twin, mobile, lid}},
		"a known form excludes the other":        {Of(mobile).WithForms().Exact(two), Chat{mobile, lid}},
		"With covers both people":                {Of(mobile).WithForms().With(two), Chat{mobile, twin, lid, twinLID}},
		"a LID leads to both forms":              {Of(lid).With(one).WithForms(), Chat{lid, mobile, twin}},
		"a private event has the person":         {InEvent(mobile, User(mobile), lid), Chat{mobile, lid}},
		"a group's event doesn't":                {InEvent(group, User(mobile), lid), Chat{group}},
	} {
		if !slices.Equal(c.got, c.want) {
			t.Errorf("%s: got %v, want %v", name, c.got, c.want)
		}
	}
}
