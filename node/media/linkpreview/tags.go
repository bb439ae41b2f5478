package linkpreview

import (
	"cmp"
	"io"
	"mime"
	"net/url"
	"regexp"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
)

// tags holds the first value that a page gives to each name of a <meta> element, and to the keys below.
type tags map[string]string

const (
	titleElement = "<title>"
	baseElement  = "<base>"
	charsetKey   = "<charset>"
	headerPrefix = "<http-equiv>" // followed by the header's name in lower case
)

// readTags reads the whole page, because some frameworks write their <meta> elements into the body.
func readTags(page io.Reader) tags {
	found, tokens := tags{}, html.NewTokenizer(page)
	inSVG := false // icons have <title> elements of their own
	for tokens.Next() != html.ErrorToken {
		token := tokens.Token()
		switch token.DataAtom {
		case atom.Svg:
			inSVG = token.Type == html.StartTagToken
		case atom.Title:
			if token.Type == html.StartTagToken && !inSVG && tokens.Next() == html.TextToken {
				found.add(titleElement, string(tokens.Text()))
			}
		case atom.Base:
			found.add(baseElement, attribute(token, "href"))
		case atom.Meta: // Open Graph specifies property, and Twitter name, but pages mix them up
			found.add(strings.ToLower(attribute(token, "property")), attribute(token, "content"))
			found.add(strings.ToLower(attribute(token, "name")), attribute(token, "content"))
			found.add(headerPrefix+strings.ToLower(attribute(token, "http-equiv")), attribute(token, "content"))
			found.add(charsetKey, attribute(token, "charset"))
		}
	}
	return found
}

func (t tags) add(name, value string) { t[name] = cmp.Or(t[name], strings.TrimSpace(value)) }

func attribute(token html.Token, name string) string {
	for _, a := range token.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

// charset returns the name of the encoding that the page declares, or "".
func (t tags) charset() string {
	_, parameters, _ := mime.ParseMediaType(t[headerPrefix+"content-type"])
	return cmp.Or(t[charsetKey], parameters["charset"])
}

// redirectPattern matches a refresh that names a URL and waits at most 10 seconds. A page with a longer delay is meant to be read.
var redirectPattern = regexp.MustCompile(`^(\d|10)(\.\d*)?[\s;,]+[^\s;,]`)

// onlyRedirects reports whether a page sends browsers elsewhere, and has no title that was written for previews.
func (t tags) onlyRedirects() bool {
	return redirectPattern.MatchString(t[headerPrefix+"refresh"]) && t["og:title"] == "" && t["twitter:title"] == ""
}

// page prefers Open Graph to Twitter cards, and those to plain HTML.
func (t tags) page(from *url.URL) Page {
	base, err := from.Parse(t[baseElement])
	if err != nil {
		base = from
	}
	page := Page{
		Title:       shorten(cmp.Or(t["og:title"], t["twitter:title"], t[titleElement]), maxTitle),
		Description: shorten(cmp.Or(t["og:description"], t["twitter:description"], t["description"]), maxDescription),
	}
	for _, name := range []string{"og:image", "og:image:secure_url", "og:image:url", "twitter:image", "twitter:image:src"} {
		page.Image = cmp.Or(page.Image, imageURL(base, t[name]))
	}
	return page
}
