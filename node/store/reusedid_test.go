package store

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
)

// Another sender can't replace a file by reusing its message ID: the account's own message wins, otherwise the oldest.
func TestReusedIDDoesNotReplaceAFile(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		a, stores, _ := recordedAccount(t, s, 5, 10)
		const own = "5491100000005@s.whatsapp.net"
		put := func(id, sender string, at int64, content string) error {
			return a.Files.PutFile(ctx, account.FileRecord{
				MessageID: id, Chat: ana, Sender: sender, Mine: sender == own, At: time.Unix(at, 0), Message: []byte(content), KeepFirst: true,
			})
		}
		text := account.Send{Key: "k", MessageID: "TEXT", Event: `{"id":"TEXT","chat":"` + ana + `"}`}
		if err := errors.Join(
			put("OWN", ana, 1, "earlier"), put("OWN", own, 2, "ours"), put("OWN", bea, 3, "later"),
			put("THEIRS", bea, 2, "second"), put("THEIRS", ana, 1, "first"), put("THEIRS", ana, 1, "swapped"),
			errorOf(reserve(ctx, a, stores, text)), put("TEXT", ana, 1, "attached"),
		); err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct{ id, sender, chat, want string }{
			{"OWN", "", "", "ours"}, {"OWN", "", ana, "ours"}, {"OWN", bea, "", "later"},
			{"THEIRS", "", "", "first"}, {"THEIRS", ana, "", "first"}, {"THEIRS", bea, "", "second"},
			{"TEXT", "", "", ""}, {"TEXT", "", ana, ""}, {"TEXT", ana, "", "attached"},
		} {
			if f, _, err := s.Events.File(ctx, 5, c.id, c.sender, c.chat); err != nil || string(f.Message) != c.want {
				t.Errorf("%+v: got %q, %v", c, f.Message, err)
			}
		}
		if f, _, err := a.Files.File(ctx, "OWN"); err != nil || string(f.Message) != "ours" {
			t.Errorf("the owner gets %q, %v", f.Message, err)
		}
	})
}

// A lookup in the event log prefers the account's own message, then the oldest, and matches the ID and the sender exactly.
func TestReusedIDDoesNotReplaceAMessage(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		a, _, _ := recordedAccount(t, s, 5, 10)
		const own = "5491100000005@s.whatsapp.net"
		for _, in := range []account.Incoming{
			indexable("theirs", bea, "", account.EventMessage), indexable("x/THEIRS", bea, "", account.EventMessage),
			indexable("THEIRS", ana, "", account.EventMessage), indexable("THEIRS", bea, "", account.EventMessage),
			indexable("OWN", ana, "", account.EventMessage), indexable("OWN", own, "", account.EventSent),
			indexable("OWN", bea, "", account.EventMessage),
		} {
			if err := a.Inbox.PutIncoming(ctx, in); err != nil {
				t.Fatal(err)
			}
		}
		for _, c := range []struct {
			id, sender string
			sequence   int64
		}{{"THEIRS", "", 3}, {"THEIRS", bea, 4}, {"OWN", "", 6}, {"OWN", ana, 5}, {"theirs", ana, 0}, {"Own", "", 0}} {
			if e, _, err := s.Events.Message(ctx, 5, c.id, c.sender); err != nil || e.Sequence != c.sequence {
				t.Errorf("%+v: got event %d, %v", c, e.Sequence, err)
			}
		}
		if list, err := a.Messages.Messages(ctx, "OWN", ana, bea, own); err != nil || len(list) != 3 ||
			list[0].Sequence != 6 || list[1].Sequence != 5 {
			t.Errorf("the owner gets %+v, %v", list, err)
		}
	})
}
