package session

import (
	"testing"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

func TestPlaintextIsStoredOnlyIfWorkFollowsTheEvent(t *testing.T) {
	t.Parallel()
	r := newReader(t).link()
	r.write(friend, mine) // the first message also starts a session
	_, err := r.db.DB.RawDB.Exec(`CREATE TABLE inserted (plaintext BLOB);
		CREATE TRIGGER record_plaintext AFTER INSERT ON whatsmeow_event_buffer BEGIN INSERT INTO inserted VALUES (new.plaintext); END`)
	r.must(err)

	for _, test := range []struct {
		name     string
		settings account.Settings
		want     bool
	}{
		{"ordinary message", account.Settings{}, false},
		{"read receipt", account.Settings{MarkRead: true}, true},
		{"keyword", account.Settings{Rules: account.SendingRules{OptOutKeywords: "hola"}}, true},
	} {
		r.changeSettings(func(set *account.Settings) { *set = test.settings })
		r.write(friend, mine)

		stored := storetest.Column(t, r.db, "DELETE FROM inserted RETURNING plaintext IS NOT NULL")
		if len(stored) != 1 || (stored[0] == "1") != test.want {
			t.Errorf("%s: got %v, want one row whose plaintext is stored: %v", test.name, stored, test.want)
		}
	}
}
