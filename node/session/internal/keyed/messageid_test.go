package keyed

import (
	"crypto/sha256"
	"testing"

	"session-manager/node/account"
)

// A retry must use the WhatsApp ID of the first attempt, even if an earlier release made that attempt. Never change these values.
func TestMessageIDsNeverChange(t *testing.T) {
	id := MessageID(51, "order-7", sha256.Sum256([]byte("13:5491100000002hola")))
	if want := "3EB0ED3E543467B265F96A"; id != want {
		t.Errorf("got ID %s, want %s", id, want)
	}
	if got, want := account.MarkedID(id), "3EB0ED3E543467B26504E0"; got != want {
		t.Errorf("got ID %s for an annotated message, want %s", got, want)
	}
}

func TestMessageIDDependsOnAccountKeyAndBody(t *testing.T) {
	body, other := [32]byte{1}, [32]byte{2}
	id := MessageID(51, "k", body)
	if id != MessageID(51, "k", body) || len(id) != 22 || id[:4] != "3EB0" {
		t.Errorf("%q", id)
	}
	for _, different := range []string{MessageID(52, "k", body), MessageID(51, "l", body), MessageID(51, "k", other)} {
		if different == id {
			t.Errorf("different inputs produced the same ID %q", id)
		}
	}
}
