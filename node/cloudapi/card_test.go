package cloudapi

import (
	"slices"
	"testing"
)

// The phones of a received card are read in the syntax of every vCard version.
func TestPhonesOfExportedCards(t *testing.T) {
	got := newCard("Eva", "", "BEGIN:VCARD\r\nTEL;CELL:+1 415\r\n  555 0100\r\nTEL;VALUE=uri;TYPE=\"work,voice\";waid=49:tel:+49\r\nEND:VCARD")
	if want := []phone{{Number: "+1 415 555 0100", Type: "CELL"}, {Number: "+49", ID: "49", Type: "WORK"}}; !slices.Equal(got.Phones, want) {
		t.Errorf("got %+v, want %+v", got.Phones, want)
	}
}
