package cloud

import (
	"cmp"
	"slices"
	"strings"
)

// escapeCard escapes a vCard value.
var escapeCard = strings.NewReplacer(`\`, `\\`, ";", `\;`, ",", `\,`, "\r", "", "\n", `\n`)

// contacts translates a contacts message.
func contacts(all object, m sendBody) {
	list := all.list("contacts")
	if len(list) == 0 {
		all.fail(metaMissingParam, "contacts is required")
	}
	cards := make([]map[string]string, len(list))
	for i, one := range list {
		name, card := cardOf(one)
		cards[i] = map[string]string{"name": name, "vcard": card}
	}
	m["type"], m["contacts"] = "contact", cards
}

// cardOf returns a contact's name and vCard. Phones offer a chat for numbers that have a waid parameter.
func cardOf(c object) (name, card string) {
	nameFields := c.object("name")
	parts := make([]string, 5)
	for i, part := range []string{"last_name", "first_name", "middle_name", "prefix", "suffix"} {
		parts[i] = nameFields.text(part)
	}
	given := slices.DeleteFunc([]string{parts[3], parts[1], parts[2], parts[0], parts[4]}, func(s string) bool { return s == "" })
	if name = cmp.Or(nameFields.text("formatted_name"), strings.Join(given, " ")); name == "" {
		name = nameFields.require("formatted_name")
	}
	if len(given) == 0 {
		parts[1] = name
	}
	lines := []string{"BEGIN:VCARD", "VERSION:3.0"}
	add := func(label string, values ...string) {
		for i := range values {
			values[i] = escapeCard.Replace(values[i])
		}
		if text := strings.Join(values, ";"); strings.Trim(text, ";") != "" {
			lines = append(lines, label+":"+text)
		}
	}
	add("N", parts...)
	add("FN", name)
	org := c.object("org")
	add("ORG", strings.Split(strings.TrimSuffix(org.text("company")+"\n"+org.text("department"), "\n"), "\n")...)
	add("TITLE", org.text("title"))
	for _, p := range c.list("phones") {
		number, id := p.text("phone"), digits(p.text("wa_id"))
		label := "TEL" + typeOf(p)
		if id = cmp.Or(id, digits(number)); id != "" {
			label += ";waid=" + id
		}
		if number == "" && id != "" {
			number = "+" + id
		}
		add(label, number)
	}
	for _, e := range c.list("emails") {
		add("EMAIL"+typeOf(e), e.text("email"))
	}
	for _, u := range c.list("urls") {
		add("URL"+typeOf(u), u.text("url"))
	}
	for _, a := range c.list("addresses") {
		add("ADR"+typeOf(a), "", "", a.text("street"), a.text("city"), a.text("state"), a.text("zip"), a.text("country"))
	}
	add("BDAY", c.text("birthday"))
	return name, strings.Join(append(lines, "END:VCARD"), "\n")
}

// typeOf returns the vCard type parameter for a phone number or address.
func typeOf(o object) string {
	kind := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' {
			return r
		}
		return -1
	}, o.text("type"))
	if kind == "" {
		return ""
	}
	return ";type=" + strings.ToUpper(kind)
}

// digits removes everything but digits from text.
func digits(text string) string {
	return strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' {
			return r
		}
		return -1
	}, text)
}
