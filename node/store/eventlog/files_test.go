package eventlog_test

import (
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
)

// Files are looked up by message ID. Two senders may choose the same ID, and each sender has two addresses.
func TestFilesByID(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, hold := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		const beto, group = "5491100000003@s.whatsapp.net", "120363000000000001@g.us"
		lid, _ := types.ParseJID(storetest.AnaLID)
		pn, _ := types.ParseJID(storetest.Ana)
		if err := device.LIDs.PutLIDMapping(ctx, lid, pn); err != nil {
			t.Fatal(err)
		}
		noon := time.UnixMicro(1_800_000_000_000_000)
		put := func(f account.FileRecord) {
			t.Helper()
			if err := a.Files.PutFile(ctx, f); err != nil {
				t.Fatal(err)
			}
		}
		fromAna := account.FileRecord{MessageID: "3EB0", Chat: storetest.AnaLID, Sender: storetest.AnaLID, At: noon, Message: []byte("ana's")}
		put(fromAna)
		put(account.FileRecord{MessageID: "3EB0", Chat: group, Sender: "5491100000003:7@s.whatsapp.net", At: noon.Add(time.Second),
			Message: []byte("beto's")})
		put(account.FileRecord{MessageID: "OWN", Chat: group, Sender: "5491100000001:2@s.whatsapp.net", Mine: true, At: noon,
			Message: []byte("own")})
		check := func(id, sender, chat, want string) {
			t.Helper()
			f, ok, err := s.Events.File(ctx, 5, id, sender, chat)
			if err != nil || ok != (want != "") || string(f.Message) != want {
				t.Errorf("%s of %q in %q: %+v, %v, %v; want %q", id, sender, chat, f, ok, err, want)
			}
		}
		check("3EB0", "", "", "ana's")
		check("3EB0", storetest.AnaLID, "", "ana's")
		check("3EB0", storetest.Ana, "", "ana's")
		check("3EB0", "", storetest.Ana, "ana's")
		check("3EB0", beto, group, "beto's")
		check("3EB0", beto, storetest.Ana, "")
		check("3EB0", "5491100000004@s.whatsapp.net", "", "")
		check("3EB1", "", "", "")
		check("OWN", "", group, "own")
		if _, ok, err := s.Events.File(ctx, 6, "3EB0", "", ""); ok || err != nil {
			t.Errorf("another account finds the file: %v, %v", ok, err)
		}
		if f, ok, err := a.Files.File(ctx, "3EB0", storetest.Ana); err != nil || !ok || f.Sender != storetest.AnaLID ||
			f.Chat != storetest.AnaLID || f.Mine ||
			!f.At.Equal(noon) ||
			f.MessageID != "3EB0" {
			t.Errorf("got %+v, %v, %v", f, ok, err)
		}

		fromAna.Message = []byte("uploaded again")
		put(fromAna)
		check("3EB0", storetest.Ana, "", "uploaded again")
		if err := s.Eraser.Erase(ctx, ownership.Cliente(5), hold.Token()); err != nil {
			t.Fatal(err)
		}
		check("3EB0", "", "", "")
	})
}

// File records outlive their events, and are pruned by their own age.
func TestFilesOutliveEvents(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		for _, id := range []string{"OLD", "NEW"} {
			if err := a.Files.PutFile(ctx,
				account.FileRecord{MessageID: id, Chat: storetest.Ana, Sender: storetest.Ana, Message: []byte("m")}); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := s.DB.Exec(ctx, "UPDATE files SET created_at = created_at - $1 WHERE id = 'OLD'",
			(8*24*time.Hour + time.Second).Microseconds()); err != nil { // the database's clock may not have advanced since the insert
			t.Fatal(err)
		}
		for _, c := range []struct{ days, pruned int64 }{{35, 0}, {8, 1}, {8, 0}} {
			if n, err := s.Pruner.PruneFiles(ctx, time.Duration(c.days)*24*time.Hour, 10); err != nil || n != c.pruned {
				t.Errorf("pruned %d files older than %d days, want %d: %v", n, c.days, c.pruned, err)
			}
		}
		if _, ok, err := s.Events.File(ctx, 5, "NEW", "", ""); !ok || err != nil {
			t.Errorf("the newer file was pruned: %v", err)
		}
	})
}
