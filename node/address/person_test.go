package address

import "testing"

func TestPeopleAreComparedByTheAddressesThatBothHave(t *testing.T) {
	ana := PersonAt("9@g.us", "1@lid", "111@s.whatsapp.net")

	for name, c := range map[string]struct {
		a, b      Person
		is, mayBe bool
	}{
		"the same number":         {ana, Person{Phone: "111"}, true, true},
		"the same LID":            {ana, Person{LID: "1@lid"}, true, true},
		"a changed number":        {ana, Person{Phone: "222", LID: "1@lid"}, true, true},
		"another number":          {ana, Person{Phone: "222"}, false, false},
		"another LID":             {ana, Person{LID: "2@lid"}, false, false},
		"a number and a LID only": {Person{Phone: "1"}, Person{LID: "1@lid"}, false, true},
		"no addresses":            {Person{}, Person{}, false, true},
	} {
		if c.a.Is(c.b) != c.is || c.b.Is(c.a) != c.is || c.a.MayBe(c.b) != c.mayBe {
			t.Errorf("%s: Is is %v, and MayBe is %v", name, c.a.Is(c.b), c.a.MayBe(c.b))
		}
	}
}
