// Package contactcard reads vCards as phones and address books export them, in versions 2.1, 3.0 and 4.0, and corrects them for WhatsApp.
//
// A card keeps the text of every line that needs no correction, so properties that this package doesn't know arrive unchanged.
package contactcard

import (
	"bufio"
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/emersion/go-vcard"
)

// Card is one vCard.
type Card struct {
	Name   string // the formatted name, else the structured name, else the organization; "" if the card has none
	Phones []Phone

	lines []line // from BEGIN to END
}

// Phone is a TEL property.
type Phone struct {
	Number string // as written, without the scheme of a tel: URI
	WAID   string // digits of the WhatsApp account; "" if the card names none
	Type   string // the first type in capitals, such as CELL; "" if there is none

	line int // index in Card.lines
}

// MaxParts limits the parts in the cards of one message. Parsing takes hundreds of bytes for each part, however short it is.
const MaxParts = 20_000

// Parts estimates the properties, parameters and values in a file. The folded lines of a photo don't count.
func Parts(file string) int {
	return 1 + strings.Count(file, "\n") - strings.Count(file, "\n ") + strings.Count(file, ";") + strings.Count(file, ",")
}

// Parse returns the cards of a file. It skips text outside of cards, and closes a card that lacks its END line.
func Parse(file string) []Card {
	var cards []Card
	open := false
	for _, l := range unfold(strings.TrimLeft(file, "\ufeff \t\r\n")) {
		if l.is("BEGIN:VCARD") {
			cards, open = append(cards, Card{}), true
		}
		if open {
			last := &cards[len(cards)-1]
			last.lines, open = append(last.lines, l), !l.is("END:VCARD")
		}
	}
	for i := range cards {
		cards[i].read()
	}
	return cards
}

// First returns the first card of a text, which may lack its BEGIN line. It reads only the beginning of a text that exceeds MaxParts.
func First(text string) Card {
	if Parts(text) > MaxParts {
		text = text[:MaxParts]
	}

	cards := Parse(text)
	if len(cards) == 0 {
		cards = Parse("BEGIN:VCARD\n\n" + text) // without the empty line, a leading blank would continue the BEGIN line
	}
	return cards[0]
}

// read converts the card to UTF-8 and at least version 3.0, and fills in its name and phones.
func (c *Card) read() {
	if !c.lines[len(c.lines)-1].is("END:VCARD") {
		c.lines = append(c.lines, line{text: "END:VCARD"})
	}
	isOld := slices.ContainsFunc(c.lines, func(l line) bool { return l.is("VERSION:2.1") })
	fields := make(vcard.Card)
	for i := range c.lines {
		l := &c.lines[i]
		modern := modernize(l.text)
		if modern != l.text && (isOld || isQuotedPrintable(l.text)) {
			*l = line{text: modern}
		}
		switch name := propertyName(modern); name {
		case vcard.FieldFormattedName, vcard.FieldName, vcard.FieldOrganization:
			fields.Add(name, decode(name, modern))
		case vcard.FieldTelephone:
			c.Phones = append(c.Phones, phoneOf(decode(name, modern), i))
		}
	}
	formatted := readable(fields.Value(vcard.FieldFormattedName))
	company, _, _ := strings.Cut(fields.Value(vcard.FieldOrganization), ";")
	c.Name = cmp.Or(formatted, fullName(fields.Name()), readable(company))
	if formatted == "" && c.Name != "" { // phones show FN, which version 2.1 doesn't require
		for i := range c.lines {
			if propertyName(c.lines[i].text) == vcard.FieldFormattedName {
				c.lines[i] = line{}
			}
		}
		c.lines = slices.Insert(c.lines, len(c.lines)-1, line{text: "FN:" + Escape(c.Name)})
	}
}

// Texts returns the values that a phone shows when the card is opened.
func (c *Card) Texts() []string {
	texts := []string{c.Name}
	for _, l := range c.lines {
		switch name := propertyName(l.text); name {
		case vcard.FieldTelephone, vcard.FieldEmail, vcard.FieldOrganization, vcard.FieldTitle, vcard.FieldAddress, vcard.FieldURL:
			texts = append(texts, readable(decode(name, modernize(l.text)).Value))
		}
	}
	return texts
}

// literalSemicolon replaces an escaped semicolon while go-vcard splits a value, which it does at every semicolon. It is
// a noncharacter.
const literalSemicolon = "\uffff"

var hideSemicolons = strings.NewReplacer(`\\`, `\\`, `\;`, literalSemicolon)

// readers keeps go-vcard from allocating a buffer of 4 KB for each property.
var readers = sync.Pool{New: func() any { return bufio.NewReader(nil) }}

// decode parses a property. A malformed one has no value.
func decode(name, property string) *vcard.Field {
	r := readers.Get().(*bufio.Reader)
	defer readers.Put(r)

	r.Reset(strings.NewReader("BEGIN:VCARD\n" + hideSemicolons.Replace(property) + "\nEND:VCARD\n"))
	card, _ := vcard.NewDecoder(r).Decode()
	return cmp.Or(card.Get(name), &vcard.Field{})
}

var oneLine = strings.NewReplacer(literalSemicolon, ";", "\n", " ")

// readable returns a decoded value as one line of text.
func readable(value string) string { return strings.TrimSpace(oneLine.Replace(value)) }

func fullName(n *vcard.Name) string {
	if n == nil {
		return ""
	}
	parts := []string{n.HonorificPrefix, n.GivenName, n.AdditionalName, n.FamilyName, n.HonorificSuffix}
	return strings.Join(strings.Fields(readable(strings.Join(parts, " "))), " ")
}

var (
	leadingDigits = regexp.MustCompile(`^\d+`)
	telScheme     = regexp.MustCompile(`(?i)^\s*tel:`)
)

func phoneOf(f *vcard.Field, line int) Phone {
	return Phone{
		Number: telScheme.ReplaceAllString(readable(f.Value), ""), WAID: leadingDigits.FindString(f.Params.Get("WAID")),
		Type: strings.ToUpper(f.Params.Get(vcard.ParamType)), line: line,
	}
}

// Digits returns the digits of the number, without those of an extension.
func (p Phone) Digits() string {
	number, _, _ := strings.Cut(p.Number, ";")
	return strings.Map(func(r rune) rune {
		if r < '0' || r > '9' {
			return -1
		}
		return r
	}, number)
}

// SetWAID sets the WhatsApp account of c.Phones[i], or removes it if id is "". Phones offer to message a number that has one.
func (c *Card) SetWAID(i int, id string) {
	p := &c.Phones[i]
	if p.WAID == id {
		return
	}
	p.WAID = id
	name, params, _ := split(c.lines[p.line].text)
	params = slices.DeleteFunc(params, func(param string) bool { return hasKey(param, "WAID") || hasKey(param, vcard.ParamValue) })
	if id != "" {
		params = append(params, "waid="+id) // in lower case, as WhatsApp writes it
	}
	c.lines[p.line] = line{text: join(name, params, Escape(p.Number))}
}

// String returns the text of the card.
func (c *Card) String() string {
	newline := "\n"
	if strings.HasSuffix(c.lines[0].raw, "\r\n") {
		newline = "\r\n"
	}
	var b strings.Builder
	for i, l := range c.lines {
		if l.text == "" {
			continue
		}
		text := cmp.Or(l.raw, l.text)
		b.WriteString(text)
		if i < len(c.lines)-1 && !strings.HasSuffix(text, "\n") {
			b.WriteString(newline)
		}
	}
	return b.String()
}

var escaper = strings.NewReplacer(`\`, `\\`, ";", `\;`, ",", `\,`, "\r", "", "\n", `\n`)

// Escape returns a text as the value of a property.
func Escape(text string) string { return escaper.Replace(text) }
