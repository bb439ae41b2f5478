package payload

import (
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
)

// A received card has its name and number, whichever vCard version the sender uses.
func TestReceivedCardsOfEveryVersion(t *testing.T) {
	for _, lines := range []string{
		"VERSION:2.1\r\nFN;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:Jos=C3=A9\r\nTEL;CELL:+1 415 555 0100",
		"VERSION:3.0\r\nN:;José;;;\r\nitem1.TEL:+1 415\r\n  555 0100",
		"VERSION:3.0\r\nFN:José\r\nNOTE:waid=1\r\nTEL:555\r\nTEL;waid=1415\r\n 5550100:+1",
		"VERSION:4.0\r\nFN:José\r\nTEL;VALUE=uri:tel:+1-415-555-0100;ext=7",
	} {
		card := "BEGIN:VCARD\r\n" + lines + "\r\nEND:VCARD"
		c := contactOf(&waE2E.ContactMessage{Vcard: &card})
		if c.Name != "José" || c.Phone == nil || *c.Phone != "14155550100" || c.VCard != card {
			t.Errorf("%q is read as %s", lines, encode(c))
		}
	}
}
