package session

import (
	"crypto/sha256"
	"testing"

	"session-manager/node/account"
)

func TestFindSendFindsEarlierAttempts(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	hash := sha256.Sum256([]byte("hola"))
	if _, err := s.Send(t.Context(), account.Message{To: friend, Text: "hola", Key: "sent", BodyHash: hash}); err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]bool{"sent": true, "new": false} {
		find := account.FindSend{Key: key, BodyHash: hash}
		if err := s.Do(t.Context(), &find); err != nil || find.Found != want {
			t.Errorf("%s: %v, %v", key, find.Found, err)
		}
	}
}
