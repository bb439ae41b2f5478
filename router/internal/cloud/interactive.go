package cloud

import (
	"strings"

	"session-manager/node/account"
)

// WhatsApp doesn't reliably show buttons and lists from linked devices, so they are sent as text with numbered options.
// A reply that matches a number or a title counts as a choice.

// interactive translates a message with buttons, a list or a link button.
func interactive(all object, m sendBody) {
	in := all.object("interactive")
	kind, action := in.require("type"), in.object("action")
	var offered string
	switch kind {
	case "button":
		m["choices"], offered = buttons(action)
	case "list":
		m["choices"], offered = rows(action)
	case "cta_url":
		link := action.object("parameters")
		offered = link.require("display_text") + ": " + link.require("url")
	case "":
	default:
		in.fail(metaUnsupportedType, "Linked devices can't send interactive messages of type %q; use button, list or cta_url", kind)
	}
	header := in.object("header")
	title := ""
	switch file := header.text("type"); file {
	case "":
	case "text":
		title = styled("*", header.text("text"))
	case "image", "video", "document":
		fileOf(header, file, m)
	default:
		header.fail(metaInvalidParam, "%stype must be text, image, video or document", header.at)
	}
	question := strings.TrimSuffix(title+"\n"+in.object("body").text("text"), "\n")
	text := paragraphs(strings.TrimPrefix(question, "\n"), offered, styled("_", in.object("footer").text("text")))
	if _, isFile := m["file"]; isFile {
		m["caption"] = text
		return
	}
	m["type"], m["message"] = "text", text
}

// buttons returns the options of a button message, and their text.
func buttons(action object) (account.Choices, string) {
	c := account.Choices{Kind: account.ButtonChoices}
	for _, b := range action.list("buttons") {
		reply := b.object("reply")
		c.Options = append(c.Options, account.Option{ID: reply.require("id"), Title: reply.require("title")})
	}
	if len(c.Options) == 0 {
		action.fail(metaMissingParam, "%sbuttons is required", action.at)
	}
	return c, c.Lines()
}

// rows returns the options of a list message, and their text. Numbering continues across sections.
func rows(action object) (account.Choices, string) {
	c := account.Choices{Kind: account.ListChoices}
	var sections []string
	for _, s := range action.list("sections") {
		var lines []string
		if title := s.text("title"); title != "" {
			lines = append(lines, title)
		}
		for _, r := range s.list("rows") {
			o := account.Option{ID: r.require("id"), Title: r.require("title"), Description: r.text("description")}
			c.Options = append(c.Options, o)
			lines = append(lines, o.Line(len(c.Options)))
		}
		sections = append(sections, strings.Join(lines, "\n"))
	}
	if len(c.Options) == 0 {
		action.fail(metaMissingParam, "%ssections has no rows", action.at)
	}
	return c, paragraphs(sections...)
}

// paragraphs joins the nonempty texts with blank lines.
func paragraphs(texts ...string) string {
	var all []string
	for _, text := range texts {
		if text != "" {
			all = append(all, text)
		}
	}
	return strings.Join(all, "\n\n")
}

// styled wraps text in a formatting mark. It collapses white space, because phones format only one line with no space
// next to a mark.
func styled(mark, text string) string {
	if text = strings.Join(strings.Fields(text), " "); text == "" {
		return ""
	}
	return mark + text + mark
}
