package linkpreview

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/net/html/charset"
)

const (
	maxPageSize    = 1 << 20 // bytes that are read; some large sites have their tags behind 600 KB of scripts
	sniffSize      = 512     // bytes that http.DetectContentType considers
	maxImageURL    = 4096    // bytes
	maxTitle       = 200     // characters; phones show two lines
	maxDescription = 300     // characters
)

// ErrNoPreview means that a response is neither a picture nor a page that describes itself.
var ErrNoPreview = errors.New("the link has nothing to preview")

// Page holds what a preview shows.
type Page struct {
	Title       string // never empty
	Description string
	Image       string // an absolute HTTP URL, or ""
}

// Read reads a page from a response body. from is the page's URL after redirects. A picture is its own preview, and the title defaults
// to the host name. The error is ErrNoPreview or that of body.
func Read(body io.Reader, contentType string, from *url.URL) (Page, error) {
	head, err := io.ReadAll(io.LimitReader(body, sniffSize))
	if err != nil {
		return Page{}, err
	}
	var page Page
	switch sniffed := http.DetectContentType(head); {
	case strings.HasPrefix(sniffed, "image/"):
		page.Image = imageURL(from, from.String())
	case strings.HasPrefix(sniffed, "text/html") || strings.Contains(strings.ToLower(contentType), "html"):
		// The tags come first, so a page that breaks off may still have them.
		var content []byte
		content, err = io.ReadAll(io.LimitReader(io.MultiReader(bytes.NewReader(head), body), maxPageSize))
		if found := readTags(decode(content, contentType)); !found.onlyRedirects() {
			page = found.page(from)
		}
	}
	if page == (Page{}) {
		return Page{}, cmp.Or(err, ErrNoPreview)
	}
	page.Title = cmp.Or(page.Title, shorten(from.Hostname(), maxTitle))
	return page, nil
}

// decode converts a page to UTF-8.
func decode(content []byte, contentType string) io.Reader {
	encoding, name, certain := charset.DetermineEncoding(content, contentType)
	// windows-1252 is also the guess for any page that declares nothing and starts with a kilobyte of ASCII.
	if !certain && name == "windows-1252" {
		if utf8.Valid(trimPartialRune(content)) {
			return bytes.NewReader(content)
		}

		// DetermineEncoding misses a declaration after the first kilobyte. A page whose tags can be read as ASCII isn't UTF-16.
		if late, name := charset.Lookup(readTags(bytes.NewReader(content)).charset()); late != nil && !strings.HasPrefix(name, "utf-16") {
			encoding = late
		}
	}

	return encoding.NewDecoder().Reader(bytes.NewReader(content))
}

// trimPartialRune removes invalid bytes from the end of a page, which may have been cut inside a character.
func trimPartialRune(content []byte) []byte {
	return bytes.TrimRightFunc(content, func(r rune) bool { return r == utf8.RuneError })
}

// imageURL resolves a reference to an image. It returns "" if the result can't be fetched.
func imageURL(base *url.URL, reference string) string {
	u, err := base.Parse(reference)
	if reference == "" || err != nil || u.Scheme != "http" && u.Scheme != "https" || len(u.String()) > maxImageURL {
		return ""
	}
	return u.String()
}

// shorten returns text as one line of valid UTF-8 with at most limit characters.
func shorten(text string, limit int) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) })
	runes := []rune(strings.Join(words, " "))
	if len(runes) > limit {
		return strings.TrimSpace(string(runes[:limit-1])) + "…"
	}
	return string(runes)
}
