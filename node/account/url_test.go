package account

import "testing"

// A URL that can't be requested is rejected up front. Spaces and non-ASCII letters are escaped in both the path and the
// query.
func TestURLsAreValidatedAndEscaped(t *testing.T) {
	for text, want := range map[string]string{
		"https://hub.example/a b?q=a b&año=1": "https://hub.example/a%20b?q=a%20b&a%C3%B1o=1",
		"HTTP://hub.example:65535?q=%20+{x}":  "http://hub.example:65535?q=%20+{x}",
		"http://[::1]:80/":                    "http://[::1]:80/",
		"http://hub.example:/":                "http://hub.example:/",
		"http://hub.example:99999/":           "",
		"http://hub.example:0/":               "",
		"http://:80/":                         "",
		"https:///x":                          "",
		"ftp://hub.example/":                  "",
		"hub.example":                         "",
	} {
		u, err := ParseURL(text)
		if err != nil && want != "" || err == nil && u.String() != want {
			t.Errorf("%s: %v, %v", text, u, err)
		}
	}
	for _, text := range []string{"http://h:0", "socks5://h:99999", "http://h"} {
		if u, err := ParseProxy(text); err == nil {
			t.Errorf("proxy %s: %v", text, u)
		}
	}
}
