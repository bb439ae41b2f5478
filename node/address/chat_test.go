package address

import (
	"slices"
	"testing"
)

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
