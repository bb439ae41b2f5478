package outbox_test

import (
	"testing"

	"session-manager/node/ownership"
)

func TestAdminKeyInheritsOnlyTheRecordedKeysItems(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.Add("a1")
		f.set("a1", "api_key = 'lost'")
		f.Add("b1")
		f.set("b1", "api_key = 'leaked'")

		f.Check(f.Store.Identity.PutIdentity(f.Ctx, ownership.Identity{UUID: "u", Generation: 1}))
		f.Check(f.Store.Backups.RecordAdminKey(f.Ctx, "leaked"))
		f.Check(f.Store.Backups.RecordAdminKey(f.Ctx, "lost"))
		f.Check(f.Store.Backups.InheritAdminKey(f.Ctx, "new"))

		if due := f.dueItems(inHours(1), false, 10); len(due) != 2 || due[0].APIKey != "new" || due[1].APIKey != "leaked" {
			t.Errorf("got %+v, want the keys new and leaked", due)
		}
	})
}
