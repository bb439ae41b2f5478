package edge

import "testing"

func TestDownloadNamesHaveAnASCIIVersion(t *testing.T) {
	for name, want := range map[string]string{
		"":             "inline",
		"voice-1.ogg":  "inline; filename=voice-1.ogg",
		"año 2026.pdf": `inline; filename="ano 2026.pdf"; filename*=UTF-8''a%C3%B1o%202026.pdf`,
		"a\r\n\"b.txt": `inline; filename="a__\"b.txt"; filename*=UTF-8''a%0D%0A%22b.txt`,
	} {
		if got := contentDisposition("inline", name); got != want {
			t.Errorf("%q: got %s, want %s", name, got, want)
		}
	}
}
