package linkpreview

import (
	"errors"
	"io"
	"net/url"
	"strings"
	"testing"
	"testing/iotest"
)

var pageURL = &url.URL{Scheme: "https", Host: "shop.example", Path: "/bread/rye"}

func TestPagesAreRead(t *testing.T) {
	t.Parallel()
	const plain = `<title>Plain</title><meta name="Description" content="plain">`
	const twitter = `<meta name="twitter:title" content="Card"><meta property="twitter:description" content="card">` +
		`<meta name="twitter:image" content="//cdn.example/card.png">`
	padding := "<!--" + strings.Repeat(" ", 2000) + "-->"
	for name, row := range map[string]struct {
		contentType, body string
		want              Page
	}{
		"plain HTML":   {"text/html", plain, Page{"Plain", "plain", ""}},
		"Twitter card": {"text/html", plain + twitter, Page{"Card", "card", "https://cdn.example/card.png"}},
		"Open Graph": {"text/html", plain + twitter + `<meta content="Rye" property="og:title"/><META PROPERTY=og:description CONTENT=fresh>` +
			`<meta property="og:image" content=" 1.jpg?w=1&amp;h=2 "><meta property="og:image" content="2.jpg">`,
			Page{"Rye", "fresh", "https://shop.example/bread/1.jpg?w=1&h=2"}},
		"empty tags": {"text/html", `<meta property="og:title" content=" ">` + plain, Page{"Plain", "plain", ""}},
		"base element": {"text/html", `<base href="/static/"><meta property="og:image" content="1.jpg">`,
			Page{"shop.example", "", "https://shop.example/static/1.jpg"}},
		"image that can't be fetched": {"text/html", `<meta property="og:image" content="data:image/png;base64,AA">` + twitter,
			Page{"Card", "card", "https://cdn.example/card.png"}},
		"overlong image URL": {"text/html", plain + `<meta property="og:image" content="` + strings.Repeat("a", maxImageURL) + `">`,
			Page{"Plain", "plain", ""}},
		"entities and spaces": {"text/html", "<title>\n Pan &amp;\tcaf&eacute; &#x1F35E; </title>", Page{Title: "Pan & café 🍞"}},
		"titles that aren't the page's": {"text/html", `<script>"<title>a</title>"</script><!-- <title>b</title> -->` +
			`<body><svg><title>Icon</title></svg><title>Late</title>`, Page{Title: "Late"}},
		"long texts": {"text/html",
			"<title>" + strings.Repeat("ñ", 999) + `</title><meta name=description content=` + strings.Repeat("é", 999) + ">",
			Page{strings.Repeat("ñ", maxTitle-1) + "…", strings.Repeat("é", maxDescription-1) + "…", ""}},

		"charset in the header": {"text/html; charset=windows-1251", "<title>\xd5\xeb\xe5\xe1</title>", Page{Title: "Хлеб"}},
		"charset in the page":   {"text/html", `<meta charset="Shift_JIS"><title>` + "\x83p\x83\x93</title>", Page{Title: "パン"}},
		"late charset":          {"text/html", padding + "<title>\xd5\xeb\xe5\xe1</title><meta charset=windows-1251>", Page{Title: "Хлеб"}},
		"late content type": {"text/html", padding + `<meta http-equiv="Content-Type" content="text/html; charset=Shift_JIS">` +
			"<title>\x83p\x83\x93</title>", Page{Title: "パン"}},
		"undeclared UTF-8":        {"text/html", padding + "<title>Café</title>\xc3", Page{Title: "Café"}},
		"undeclared Latin-1":      {"text/html", padding + "<title>Caf\xe9</title>", Page{Title: "Café"}},
		"invalid UTF-8":           {"text/html; charset=utf-8", "<title>Caf\xe9</title>", Page{Title: "Caf\ufffd"}},
		"page without a type":     {"", "<!DOCTYPE html>" + plain, Page{"Plain", "plain", ""}},
		"picture with wrong type": {"application/octet-stream", "\x89PNG\r\n\x1a\n", Page{"shop.example", "", pageURL.String()}},
	} {
		if got, err := Read(strings.NewReader(row.body), row.contentType, pageURL); err != nil || got != row.want {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, row.want)
		}
	}
}

func TestReadingStopsEarlyIfThereIsNothingToPreview(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		contentType, start string
		limit              int
	}{
		{"application/pdf", "%PDF-1.4 <title>a</title>", sniffSize},
		{"text/html", "<p>Hello", maxPageSize},
	} {
		body := strings.NewReader(row.start + strings.Repeat(" ", maxPageSize) + "<title>Too late</title>")
		page, err := Read(body, row.contentType, pageURL)
		if read := int(body.Size()) - body.Len(); !errors.Is(err, ErrNoPreview) || read > row.limit {
			t.Errorf("%s: got %q, %v after %d bytes", row.contentType, page, err, read)
		}
	}
}

func TestPageThatBreaksOffIsUsedIfItsTagsArrived(t *testing.T) {
	t.Parallel()
	broken := func(start string) io.Reader {
		return io.MultiReader(strings.NewReader(start+strings.Repeat(" ", sniffSize)), iotest.ErrReader(io.ErrUnexpectedEOF))
	}
	if page, err := Read(broken("<title>Rye</title>"), "text/html", pageURL); err != nil || page.Title != "Rye" {
		t.Errorf("with a title: got %q, %v", page, err)
	}
	if page, err := Read(broken("<html>"), "text/html", pageURL); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("without a title: got %q, %v", page, err)
	}
}

func TestPageThatOnlyRedirectsHasNoPreview(t *testing.T) {
	t.Parallel()
	for tags, want := range map[string]error{
		`<meta http-equiv="refresh" content="0; url=/new">`:                                   ErrNoPreview,
		`<meta http-equiv=Refresh content="3,URL='https://b.example'">`:                       ErrNoPreview,
		`<meta http-equiv=refresh content="5">`:                                               nil,
		`<meta http-equiv=refresh content="900; url=/logout">`:                                nil,
		`<noscript><meta http-equiv=refresh content="0; url=/plain"></noscript>`:              nil,
		`<meta http-equiv=refresh content="0; url=/app"><meta property=og:title content=Rye>`: nil,
	} {
		if page, err := Read(strings.NewReader("<title>Wait</title>"+tags), "text/html", pageURL); !errors.Is(err, want) {
			t.Errorf("%s: got %q, %v; want the error %v", tags, page, err, want)
		}
	}
}
