package linkpreview

import (
	"cmp"
	"io"
	"net/url"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
)

// tags holds the first value that a page gives to each name of a <meta> element, and to the keys below.
type tags map[string]string

const (
	titleElement = "<title>"
	baseElement  = "<base>"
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
