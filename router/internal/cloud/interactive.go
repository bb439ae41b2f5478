package cloud

import (
	"strings"

	"session-manager/node/account"
)

// WhatsApp doesn't reliably show buttons and lists from linked devices, so they go out as a text that numbers the answers. What comes back
// is taken for a choice, if it is one of the numbers or titles.

// interactive says a question, or a link with a name, as POST /send does.
func interactive(all object, m message) {
	in := all.object("interactive")
	kind, action := in.need("type"), in.object("action")
	var offered string
	switch kind {
	case "button":
		m["choices"], offered = buttons(action)
	case "list":
		m["choices"], offered = rows(action)
	case "cta_url":
		link := action.object("parameters")
		offered = link.need("display_text") + ": " + link.need("url")
	case "":
	default:
		in.fail(unsupported, "WhatsApp takes no message of the type %q from linked devices: want button, list or cta_url", kind)
	}
	header := in.object("header")
	title := ""
	switch file := header.text("type"); file {
	case "":
	case "text":
		title = marked("*", header.text("text"))
	case "image", "video", "document":
		fileOf(header, file, m)
	default:
		header.fail(wrong, "%stype must be text, image, video or document", header.at)
	}
	question := strings.TrimSuffix(title+"\n"+in.object("body").text("text"), "\n")
	text := paragraphs(strings.TrimPrefix(question, "\n"), offered, marked("_", in.object("footer").text("text")))
	if _, isFile := m["file"]; isFile {
		m["caption"] = text
		return
	}
	m["type"], m["message"] = "text", text
}

// buttons returns the answers of a question with buttons, and their text.
func buttons(action object) (account.Choices, string) {
	c := account.Choices{Kind: account.ButtonChoices}
	for _, b := range action.list("buttons") {
		reply := b.object("reply")
		c.Options = append(c.Options, account.Option{ID: reply.need("id"), Title: reply.need("title")})
	}
	if len(c.Options) == 0 {
		action.fail(missing, "%sbuttons is missing", action.at)
	}
	return c, c.Lines()
}

// rows returns the answers of a question with a list, and their text. Numbers run on from section to section.
func rows(action object) (account.Choices, string) {
	c := account.Choices{Kind: account.ListChoices}
	var sections []string
	for _, s := range action.list("sections") {
		var lines []string
		if title := s.text("title"); title != "" {
			lines = append(lines, title)
		}
		for _, r := range s.list("rows") {
			o := account.Option{ID: r.need("id"), Title: r.need("title"), Description: r.text("description")}
			c.Options = append(c.Options, o)
			lines = append(lines, o.Line(len(c.Options)))
		}
		sections = append(sections, strings.Join(lines, "\n"))
	}
	if len(c.Options) == 0 {
		action.fail(missing, "%ssections has no rows", action.at)
	}
	return c, paragraphs(sections...)
}

// paragraphs joins texts with an empty line between them, and leaves out empty ones.
func paragraphs(texts ...string) string {
	var all []string
	for _, text := range texts {
		if text != "" {
			all = append(all, text)
		}
	}
	return strings.Join(all, "\n\n")
}

// marked returns a text between marks, as phones format it: in one line, and with no space beside a mark.
func marked(mark, text string) string {
	if text = strings.Join(strings.Fields(text), " "); text == "" {
		return ""
	}
	return mark + text + mark
}
