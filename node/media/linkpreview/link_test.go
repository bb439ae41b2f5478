package linkpreview

import "testing"

func TestFirstLinkIsFoundAsWritten(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"https://a.example": "https://a.example",
		"See http://a.example/1 and https://b.example/2":   "http://a.example/1",
		"Https://A.example/Menu":                           "Https://A.example/Menu",
		"Pay at https://a.example:8443/p?id=1&x=%20#top.":  "https://a.example:8443/p?id=1&x=%20#top",
		"¿Viste https://a.example/año?":                    "https://a.example/año",
		"(see https://a.example/x), then":                  "https://a.example/x",
		"(https://a.example/wiki/Go_(game))":               "https://a.example/wiki/Go_(game)",
		`"https://a.example/x" or <https://b.example>`:     "https://a.example/x",
		"https://a.example/x\nnext line":                   "https://a.example/x",
		"*https://a.example/x*":                            "https://a.example/x",
		"```https://a.example/x```":                        "https://a.example/x",
		"_https://a.example/x_":                            "https://a.example/x",
		"~_*https://a.example/x*_~":                        "https://a.example/x",
		"_Go to www.a.example._":                           "www.a.example",
		"_www.a.example/x__":                               "www.a.example/x_",
		"https://a.example/v/abc_":                         "https://a.example/v/abc_",
		"_New_ https://a.example/v/abc_":                   "https://a.example/v/abc_",
		"_ one\nhttps://a.example/v/abc_":                  "https://a.example/v/abc_",
		"👉https://a.example/x!👈now":                        "https://a.example/x",
		"请看www.a.example，谢谢":                               "www.a.example",
		"Visit WWW.a.example, please":                      "WWW.a.example",
		"ana@www.a.example ftp://www.b.example www.c.test": "www.c.test",
		"Open “https://a.example/x”, please":               "https://a.example/x",
		"‘Go to www.a.example.’":                           "www.a.example",
		"„https://a.example/x“":                            "https://a.example/x",
		"«https://a.example/x»":                            "https://a.example/x",
		"【https://a.example/x】谢谢":                          "https://a.example/x",
		"«Film» https://a.example/L’été_«2»":               "https://a.example/L’été_«2»",
		"Awww.thanks":                                      "",
		"Read README.md or write to ana@a.example":         "",
		"It starts with https:// or www.":                  "",
	} {
		if got := First(text); got != want {
			t.Errorf("First(%q) = %q, want %q", text, got, want)
		}
	}
}

func TestURLHasASchemeAndNoFragment(t *testing.T) {
	t.Parallel()
	for link, want := range map[string]string{
		"http://a.example/x?y#z":             "http://a.example/x?y",
		"www.a.example":                      "https://www.a.example",
		"www.a.example/?to=http://b.example": "https://www.a.example/?to=http://b.example",
	} {
		if got := URL(link); got != want {
			t.Errorf("URL(%q) = %q, want %q", link, got, want)
		}
	}
}
