package eventlog_test

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

// Another sender can't replace a file by reusing its message ID: the account's own message wins, otherwise the oldest.
func TestReusedIDDoesNotReplaceAFile(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, stores, _ := storetest.RecordedAccount(t, s, 5, 10)
		const own = "5491100000005@s.whatsapp.net"
		put := func(id, sender string, at int64, content string) error {
			return a.Files.PutFile(ctx, account.FileRecord{
				MessageID: id, Chat: storetest.Ana, Sender: sender, Mine: sender == own, At: time.Unix(at, 0), Message: []byte(content),
				KeepFirst: true,
			})
		}
		text := account.Send{Key: "k", MessageID: "TEXT", Event: `{"id":"TEXT","chat":"` + storetest.Ana + `"}`}
		if err := errors.Join(
			put("OWN", storetest.Ana, 1, "earlier"), put("OWN", own, 2, "ours"), put("OWN", storetest.Bea, 3, "later"),
			put("THEIRS", storetest.Bea, 2, "second"), put("THEIRS", storetest.Ana, 1, "first"), put("THEIRS", storetest.Ana, 1, "swapped"),
			storetest.ErrorOf(storetest.Reserve(ctx, a, stores, text)), put("TEXT", storetest.Ana, 1, "attached"),
		); err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct{ id, sender, chat, want string }{
			{"OWN", "", "", "ours"}, {"OWN", "", storetest.Ana, "ours"}, {"OWN", storetest.Bea, "", "later"},
			{"THEIRS", "", "", "first"}, {"THEIRS", storetest.Ana, "", "first"}, {"THEIRS", storetest.Bea, "", "second"},
			{"TEXT", "", "", ""}, {"TEXT", "", storetest.Ana, ""}, {"TEXT", storetest.Ana, "", "attached"},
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
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.RecordedAccount(t, s, 5, 10)
		const own = "5491100000005@s.whatsapp.net"
		for _, in := range []account.Incoming{
			indexable("theirs", storetest.Bea, "", account.EventMessage), indexable("x/THEIRS", storetest.Bea, "", account.EventMessage),
			indexable("THEIRS", storetest.Ana, "", account.EventMessage), indexable("THEIRS", storetest.Bea, "", account.EventMessage),
			indexable("OWN", storetest.Ana, "", account.EventMessage), indexable("OWN", own, "", account.EventSent),
			indexable("OWN", storetest.Bea, "", account.EventMessage),
		} {
			if err := a.Inbox.PutIncoming(ctx, in); err != nil {
				t.Fatal(err)
			}
		}
		for _, c := range []struct {
			id, sender string
			sequence   int64
		}{{"THEIRS", "", 3}, {"THEIRS", storetest.Bea, 4}, {"OWN", "", 6}, {"OWN", storetest.Ana, 5}, {"theirs", storetest.Ana, 0},
			{"Own", "", 0}} {
			if e, _, err := s.Events.Message(ctx, 5, c.id, c.sender); err != nil || e.Sequence != c.sequence {
				t.Errorf("%+v: got event %d, %v", c, e.Sequence, err)
			}
		}
		if list, err := a.Messages.Messages(ctx, "OWN", storetest.Ana, storetest.Bea, own); err != nil || len(list) != 3 ||
			list[0].Sequence != 6 || list[1].Sequence != 5 {
			t.Errorf("the owner gets %+v, %v", list, err)
		}
	})
}
