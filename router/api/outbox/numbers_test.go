package outbox

import (
	"fmt"
	"testing"
)

func TestCheckFindsTheNumbersInACell(t *testing.T) {
	const one, two, none = "ok +541155550101 []", "invalid  [+541155550101 +541155550102]", "invalid  []"
	for cell, want := range map[string]string{
		"11 5555-0101 (mamá)": one, "Cel: 11 5555-0101": one, `="11 5555-0101"`: one, "Tel.(11) 5555-0101 int. 23": one, "11/5555-0101": one,
		"11 5555-0101 / 11 5555-0102": two, "11 5555-0101 o 11 5555-0102": two, "1155550101 1155550102": two, "1155550101-1155550102": two,
		"11 5555-0101\n11 5555-0102": two, "+54 11 5555-0101 +54 11 5555-0102": two, "(11) 5555-0101 (11) 5555-0102": two,
		"11 5555-0101O": none, "1155550101@example.com": none, "+55 cel 11 5555-0101": none, "11 5555-0101 234": none, "DNI 30.123.456": none,
		"Cel: +54 11 15 5555-0202": "ok +5491155550202 []", "5,49116E+12": "rounded  []", "5.491155550101E12": "rounded  []",
	} {
		r := numberReader{country: "AR", national: true}.checkCell(cell)
		if got := fmt.Sprintf("%s %s %v", r.Verdict, orEmpty(r.Number), r.Candidates); got != want || r.To != cell {
			t.Errorf("%q: got %s, want %s", cell, got, want)
		}
	}
}

func TestCheckOffersANumberInAnUnlistedRange(t *testing.T) {
	for cell, want := range map[string]string{
		"+5491100000001": "+5491100000001", "5491100000001": "+5491100000001", "Cel: 11 0000-0001": "+541100000001",
		"5555-0101": "", "+54 9 11 0000-000123": "",
	} {
		reader := numberReader{country: "AR", national: true}
		if got := reader.checkCell(cell); got.Unlisted != want || got.Number != nil {
			t.Errorf("got %+v, want only the offer %q", got, want)
		}

		reader.allowUnlisted = true
		if got := reader.checkCell(cell); orEmpty(got.Number) != want {
			t.Errorf("got %+v, want the number %q", got, want)
		}
	}
}
