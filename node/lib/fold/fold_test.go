package fold

import "testing"

func TestTextIgnoresCaseAndAccentsButKeepsLettersThatDiffer(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"José MUÑOZ, S.A.":   "jose munoz, s.a.",
		"Jose\u0301":         "jose",
		"Straße İZMİR ılık":  "strasse izmir ilik",
		"Łódź SØREN Đức Œuf": "lodz soren duc oeuf",
		"👎🏽 ٤٢":              "👎 42",
		"ΟΔΌΣ":               "οδοσ",
		"Ёлка Йод":           "елка йод",
		"أَهْــلاً":          "اهلا",
		"ＡＢＣ１２ ﬁn":           "abc12 fin",
		"ｶﾞｽ が":              "ガス が",
		"한국":                 "한국",
		"किताब ข้าว":         "किताब ข้าว",
		"Acme™ ❤\ufe0f ℹ":    "acme™ ❤ ℹ",
		"so\u00adft":         "soft",
		"a\xffb":             "a\ufffdb",
	} {
		if got := Text(text); got != want {
			t.Errorf("Text(%q) = %q, want %q", text, got, want)
		}
	}
}
