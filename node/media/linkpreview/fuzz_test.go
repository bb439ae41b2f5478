package linkpreview

import (
	"errors"
	"strings"
	"testing"
	"unicode/utf8"
)

func FuzzFirst(f *testing.F) {
	f.Add("See “https://a.example/x_(y)?z#top”.")
	f.Add("~_*www.a.example*_~👈")

	f.Fuzz(func(t *testing.T, text string) {
		if link := First(text); !strings.Contains(text, link) {
			t.Errorf("the link %q is not in the text", link)
		}
	})
}

func FuzzRead(f *testing.F) {
	f.Add(`<base href=/a/><meta property=og:image content=1.jpg><meta name=description content=b>`, "text/html; charset=utf-8")
	f.Add("<title>\x83p</title><meta charset=Shift_JIS><meta http-equiv=refresh content='60;url=/'>", "text/html")

	f.Fuzz(func(t *testing.T, body, contentType string) {
		page, err := Read(strings.NewReader(body), contentType, pageURL)
		if errors.Is(err, ErrNoPreview) {
			return
		}

		fits := func(text string, limit int) bool {
			return utf8.ValidString(text) && utf8.RuneCountInString(text) <= limit
		}
		if err != nil || page.Title == "" || !fits(page.Title, maxTitle) || !fits(page.Description, maxDescription) {
			t.Errorf("got %q, %v", page, err)
		}
		if page.Image != "" && !strings.HasPrefix(page.Image, "http") || len(page.Image) > maxImageURL {
			t.Errorf("got the image %q", page.Image)
		}
	})
}
