package session

import (
	"errors"
	"strings"
	"testing"

	"session-manager/node/account"
)

func vCard(lines ...string) string {
	return "BEGIN:VCARD\r\n" + strings.Join(lines, "\r\n") + "\r\nEND:VCARD\r\n"
}

// Exported cards arrive with their names, and each card in a file becomes a separate contact.
func TestExportedCardsArriveWithTheirNames(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	android := vCard("VERSION:2.1", "FN;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:Jos=C3=", "=A9", "TEL;CELL:+49 151 23456789")
	iPhone := vCard("VERSION:3.0", `FN:Ana\, Ma`, " ría", "item1.TEL;type=pref:+1 (415) 555-0100")
	got := fx.waitShown(friend, fx.mustSend(s, "cards", account.Message{To: friend, Contacts: []account.Card{
		{VCard: android + iPhone, NameFromCard: true}, {VCard: iPhone, Name: `Ana\, Ma`, NameFromCard: true}, {VCard: android, Name: "Pepe"},
	}}))
	var shown []string
	for _, c := range got.Contacts {
		shown = append(shown, c.Name+" "+c.Phone)
	}
	const want = "José 4915123456789|Ana, María 14155550100|Ana, María 14155550100|Pepe 4915123456789"
	if strings.Join(shown, "|") != want || got.Problem != "" {
		t.Errorf("the phone shows %q, %s", shown, got.Problem)
	}
	for problem, file := range map[string]string{
		"neither a name nor a phone number": vCard("VERSION:3.0"),
		"followed by a line break":          `BEGIN:VCARD\nFN:Ana\nEND:VCARD`,
		"there are 101 cards":               strings.Repeat(android, 101),
	} {
		_, err := s.Send(t.Context(), account.Message{To: friend, Key: problem, Contacts: []account.Card{{VCard: file, NameFromCard: true}}})
		if !errors.Is(err, account.ErrInvalidMessage) || !strings.Contains(err.Error(), problem) {
			t.Errorf("got %v, want %q", err, problem)
		}
	}
}

// Only a number with a country code gets a waid. It has the national form that the account knows, and needs no lookup.
func TestFullNumbersOfACardGetAWAID(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.mustSend(s, "hello", account.Message{To: friend, Text: "hola"})
	lookups := fx.lookups()
	cases := []struct{ given, want string }{
		{"TEL:+54 11 0000-0002", "TEL;waid=" + friend + ":+54 11 0000-0002"},
		{"TEL:+54 11 5555-0009", "TEL;waid=541155550009:+54 11 5555-0009"},
		{"TEL:0049 151 23456789", "TEL;waid=4915123456789:0049 151 23456789"},
		{"TEL;VALUE=uri:tel:+1-415-555-0100", "TEL;waid=14155550100:+1-415-555-0100"},
		{"TEL;VALUE=uri:tel:+1-415-555-0100;ext=7", "TEL;VALUE=uri:tel:+1-415-555-0100;ext=7"},
		{"TEL:" + friend, "TEL;waid=" + friend + ":" + friend},
		{"TEL:(51) 98765-4321", "TEL:(51) 98765-4321"}, // a Brazilian number that looks like a Peruvian one
		{"TEL;waid=4915123456789:0151 23456789", "TEL;waid=4915123456789:0151 23456789"},
		// The Cloud API route copies the digits of a phone without wa_id.
		{"TEL;waid=541100000002:+54 11 0000-0002", "TEL;waid=" + friend + ":+54 11 0000-0002"},
		{"TEL;waid=49015123456789:+49 (0) 151 23456789", "TEL;waid=4915123456789:+49 (0) 151 23456789"},
		{"TEL;waid=6505551234:(650) 555-1234", "TEL:(650) 555-1234"},
		{"TEL;waid=015123456789:0151 23456789", "TEL:0151 23456789"},
		{"TEL;waid=16505551234:16505551234", "TEL;waid=16505551234:16505551234"},
	}
	m := account.Message{To: friend}
	for _, c := range cases {
		m.Contacts = append(m.Contacts, account.Card{VCard: vCard("VERSION:3.0", "FN:Eva", c.given)})
	}
	got := fx.waitShown(friend, fx.mustSend(s, "cards", m)).Contacts
	for i, c := range cases {
		if want := vCard("VERSION:3.0", "FN:Eva", c.want); got[i].VCard != want {
			t.Errorf("%s arrives as %q", c.given, got[i].VCard)
		}
	}
	if n := fx.lookups() - lookups; n != 0 {
		t.Errorf("got %d lookups, want 0", n)
	}
}
