package receive

import (
	"testing"

	"session-manager/node/account"
)

func TestAnswersMatchTheWayPeopleType(t *testing.T) {
	c := &account.Choices{Options: []account.Option{
		{ID: "yes", Title: "✅ Sí"}, {ID: "later", Title: "Mañana  temprano"}, {ID: "price", Title: "$2"}, {ID: "when", Title: "¿Cuándo?"},
		{ID: "like", Title: "👍"}, {ID: "minor", Title: "<18"}, {ID: "dad", Title: "Papá"}, {ID: "potato", Title: "Papa"},
		{ID: "nine", Title: "Cancel"}, {ID: "ten", Title: "Other"},
	}}
	for want, texts := range map[string][]string{
		"later": {"2", "2.", "2)", "(2)", " 2 ", "*2*", "_2_", "*2.*", "#2", "02", "2️⃣", "2\u20e3", "２", "٢", "\u200e2",
			"manana temprano", "*MAÑANA TEMPRANO*", "2. Mañana temprano", "2 - manana temprano"},
		"yes": {"si", "SI!", "Sí.", "✅ Sí"}, "price": {"$2"}, "when": {"cuando", "cuando?"}, "like": {"👍"}, "dad": {"papá"},
		"ten": {"10", "🔟", "1️⃣0️⃣"},
		"":    {"-2", "2.5", "2 3", "1,2", "2?", "0", "11", "👎", "...", ">18", "papa!", "cancel?", "1. Cancel", "si no", "2 personas"},
	} {
		for _, text := range texts {
			if o, _ := chosenOption(c, text); o.ID != want {
				t.Errorf("%q chooses %q, want %q", text, o.ID, want)
			}
		}
	}
}

func TestAnswersMatchOnlyOneOption(t *testing.T) {
	c := &account.Choices{Options: []account.Option{
		{ID: "mon", Title: "10:00"}, {ID: "tue", Title: "10:00"}, {ID: "no", Title: "None "}, {ID: "two", Title: "2"},
	}}
	for text, want := range map[string]string{
		" none": "no", "3": "no", "1": "mon", "2": "two", "10:00": "", "5": "", "0": "", "": "", "maybe": "",
	} {
		if o, ok := chosenOption(c, text); ok != (want != "") || ok && o.ID != want {
			t.Errorf("%q: %+v, %t, want %q", text, o, ok, want)
		}
	}
}

func TestAnswersAreFoldedLikeKeywords(t *testing.T) {
	c := &account.Choices{Options: []account.Option{
		{ID: "city", Title: "Łódź"}, {ID: "close", Title: "Schließen"}, {ID: "no", Title: "I can't"}, {ID: "stop", Title: "Dừng"},
	}}

	for text, want := range map[string]string{"lodz": "city", "schliessen": "close", "I can’t": "no", "dung": "stop", "đúng": ""} {
		if o, _ := chosenOption(c, text); o.ID != want {
			t.Errorf("%q chooses %q, want %q", text, o.ID, want)
		}
	}
}

func TestEditKeepsOnlyUnchangedOptions(t *testing.T) {
	for _, c := range []struct {
		original, current string
		want              bool
	}{
		{"Wen?\n1. Monday", "When?\n*1)* Monday\n2) Friday", true},
		{"1. Monday", "1. Monday next week", false},
		{"1. Monday", "11. Monday", false},
		{"1. 🔴", "1. 🔵", false},
		{"Monday\n1. 10:00\nTuesday\n2. 10:00", "Tuesday\n1. 10:00", false},
		{"Reply 1 for Monday", "Reply 1 for Monday", true},
		{"Reply 1 for Monday", "Reply 1 for Friday", false},
	} {
		if got := keepsOption(c.original, c.current, 1, false); got != c.want {
			t.Errorf("%q edited to %q: got %t", c.original, c.current, got)
		}
	}
}
