package contactcard

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func wrap(version string, lines ...string) string {
	return strings.Join(slices.Concat([]string{"BEGIN:VCARD", "VERSION:" + version}, lines, []string{"END:VCARD"}), "\r\n") + "\r\n"
}

// exports are cards in the styles of common programs. read lists each card's name and phones, and sent is the first card after its first
// phone was given a waid.
var exports = []struct{ name, file, read, sent string }{
	{
		"Android, with soft line breaks inside a character",
		wrap("2.1", "N;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:=50=C3=A9=72=65=7A;=4A=6F=73=C3=A9;;;",
			"FN;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:=4A=6F=73=C3=", "=A9=20=50=C3=A9=72=65=7A", "TEL;CELL;PREF:+54 9 11 5555-0001",
			"PHOTO;ENCODING=BASE64;JPEG:/9j/", "  4AAQ", ""),
		"José Pérez|+54 9 11 5555-0001,,CELL",
		wrap("3.0", "N:Pérez;José;;;", "FN:José Pérez", "TEL;TYPE=CELL;TYPE=PREF;waid=1:+54 9 11 5555-0001",
			"PHOTO;ENCODING=b;TYPE=JPEG:/9j/4AAQ"),
	},
	{"CHARSET alone", wrap("2.1", "FN;CHARSET=UTF-8:Zoë", "TEL:+1"), "Zoë|+1,,", wrap("3.0", "FN:Zoë", "TEL;waid=1:+1")},
	{
		"Outlook, in Latin-1 and without FN",
		wrap("2.1", "N;CHARSET=ISO-8859-1;QUOTED-PRINTABLE:M=FCller;J=FCrgen;;Dr.", "NOTE;QUOTED-PRINTABLE:f=FCr=0D=0ATEL:2", "TEL;WORK:+49"),
		"Dr. Jürgen Müller|+49,,WORK",
		wrap("3.0", "N:Müller;Jürgen;;Dr.", `NOTE:für\nTEL:2`, "TEL;TYPE=WORK;waid=1:+49", "FN:Dr. Jürgen Müller"),
	},
	{"Shift JIS", wrap("2.1", "FN;CHARSET=SHIFT_JIS;ENCODING=QUOTED-PRINTABLE:=8ER=93c"), "山田", wrap("3.0", "FN:山田")},
	{
		"a long quoted-printable value", wrap("2.1", "FN;ENCODING=QUOTED-PRINTABLE:"+strings.Repeat("=C3=A9=\r\n", 1000)),
		strings.Repeat("é", 1000), wrap("3.0", "FN:"+strings.Repeat("é", 1000)),
	},
	{
		"iPhone, with groups, escapes and folded lines",
		wrap("3.0", `FN:Ana\, Ma`, ` ría\; hija`, "item1.TEL;type=pref:+52 55 ", " 1234 5678", "item1.X-ABLabel:móvil",
			"TEL;type=HOME:5555-0002"),
		"Ana, María; hija|+52 55 1234 5678,,PREF|5555-0002,,HOME",
		wrap("3.0", `FN:Ana\, Ma`, ` ría\; hija`, "item1.TEL;type=pref;waid=1:+52 55 1234 5678", "item1.X-ABLabel:móvil",
			"TEL;type=HOME:5555-0002"),
	},
	{
		"version 4.0, with a URI", wrap("4.0", "fn:Eva", `TEL;VALUE=uri;TYPE="cell,voice":tel:+1-415-555-0100`),
		"Eva|+1-415-555-0100,,CELL", wrap("4.0", "fn:Eva", `TEL;TYPE="cell,voice";waid=1:+1-415-555-0100`),
	},
	{
		"WhatsApp's own, which needs no change", wrap("3.0", "FN:Eva", "TEL;type=CELL;waid=1:+1", "PHOTO;BASE64:/9j/"),
		"Eva|+1,1,CELL", wrap("3.0", "FN:Eva", "TEL;type=CELL;waid=1:+1", "PHOTO;BASE64:/9j/"),
	},
	{"a company", wrap("3.0", "N:;;;;", "FN:", `ORG:A\;B;Sales`), "A;B", wrap("3.0", "N:;;;;", `ORG:A\;B;Sales`, `FN:A\;B`)},
	{
		"several cards after a byte order mark", "\ufeff" + wrap("3.0", "FN:Ana") + "\r\n" + wrap("2.1", "FN:Beto", "TEL;CELL:+2"),
		"Ana\nBeto|+2,,CELL", wrap("3.0", "FN:Ana"),
	},
	{"no END", "begin:vcard\nFN:Ana\nTEL:+2", "Ana|+2,,", "begin:vcard\nFN:Ana\nTEL;waid=1:+2\nEND:VCARD"},
}

func describe(cards []Card) string {
	var lines []string
	for _, c := range cards {
		text := c.Name
		for _, p := range c.Phones {
			text += fmt.Sprintf("|%s,%s,%s", p.Number, p.WAID, p.Type)
		}
		lines = append(lines, text)
	}
	return strings.Join(lines, "\n")
}

func TestExportedCardsAreReadAndCorrected(t *testing.T) {
	for _, c := range exports {
		cards := Parse(c.file)
		if got := describe(cards); got != c.read {
			t.Errorf("%s: read %q, want %q", c.name, got, c.read)
			continue
		}
		if len(cards[0].Phones) > 0 {
			cards[0].SetWAID(0, "1")
		}
		if got := cards[0].String(); got != c.sent {
			t.Errorf("%s:\n got %q\nwant %q", c.name, got, c.sent)
		}
	}
}

// FuzzParse checks that no text makes the parser panic. Anyone can send a card to an account.
func FuzzParse(f *testing.F) {
	for _, c := range exports {
		f.Add(c.file)
	}
	f.Add(" a first line that looks folded")
	f.Fuzz(func(t *testing.T, file string) {
		card := First(file)
		for i := range card.Phones {
			card.SetWAID(i, "7")
		}
		if text := card.String(); len(Parse(text)) == 0 {
			t.Errorf("%q became %q, which is not a card", file, text)
		}
	})
}
