package store_test

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/purge"
	"session-manager/node/store/schema"
	"session-manager/node/store/storetest"
	"session-manager/node/store/usage"
)

func (f *usageFixture) setPlan(c int64, retention time.Duration, storage int64) {
	storetest.Exec(f.T, f.Store, `INSERT INTO plans VALUES ($1, 0, $2, $3, 0, 0, 0)
		ON CONFLICT (cliente) DO UPDATE SET retention_seconds = $2, storage_bytes = $3`, c, int64(retention.Seconds()), storage)
}

// prunePlans runs one pass of each job, in batches of two rows.
func (f *usageFixture) prunePlans() {
	for _, job := range purge.PlanJobs {
		var after ownership.Cliente
		for more := true; more; {
			var err error
			_, more, err = f.Store.Pruner.PrunePlans(f.Ctx, job, &after, 2)
			f.Check(err)
		}
	}
	f.Check(storetest.ErrorOf(f.Store.Pruner.ExpireWaits(f.Ctx, 0, 10)))
}

func (f *usageFixture) wantRows(query, want string) {
	f.T.Helper()
	if got := strings.Join(storetest.Column(f.T, f.Store, query), " "); got != want {
		f.T.Errorf("%s: got %q, want %q", query, got, want)
	}
}

func TestPlanRetentionCoversEveryTableWithContent(t *testing.T) {
	// These tables lose their content with the events, or hold it only until it is handled or sent.
	exempt := []string{"search_terms", "outbox", "outbox_files", "whatsmeow_event_buffer"}
	for _, table := range schema.Tables {
		isAffected := table.Shared == "" && table.Content != schema.None || table.Expiry.FollowsEvents
		if isAffected && !slices.Contains(exempt, table.Name) && !slices.Contains(purge.PlanJobs, cmp.Or(table.Expiry.Job, table.Name)) {
			t.Errorf("purge.PlanJobs has no job for %s", table.Name)
		}
	}
}

func TestPlanRetentionDeletesEveryExpiredCopy(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		f.pausedWebhook(0)
		f.receive(1, 4)
		f.deadLetter(1, "the response")
		f.keepTexts(4)
		for id, chat := range map[string]string{"old": "1@lid", "new": "1@lid", "upload": ""} {
			f.Check(f.Account.Files.PutFile(f.Ctx, account.FileRecord{MessageID: id, Chat: chat, Message: []byte("name")}))
		}
		for _, name := range []string{"old", "new", "queued", "unreported"} {
			f.Add(name, storetest.TaggedAs(name))
		}
		for _, key := range []string{"old", "new"} {
			f.Check(f.Store.Bridges.PutMessage(f.Ctx, &account.Webhook{ID: "wh_1", Cliente: 5}, account.ChatwootMessage{Key: key}))
		}

		old := time.Now().Add(-61 * time.Minute)
		recent := time.Now().Add(-50 * time.Minute)
		for _, statement := range []string{
			"UPDATE events SET created_at = CASE WHEN sequence < 4 THEN $1::bigint ELSE $2::bigint END",
			"UPDATE whatsmeow_retry_buffer SET timestamp = CASE WHEN message_id < 'T4' THEN $1::bigint ELSE $2::bigint END / 1000",
			"UPDATE files SET created_at = CASE WHEN id <> 'new' THEN $1::bigint ELSE $2::bigint END",
			"UPDATE outbox_items SET finished_at = CASE WHEN tag <> 'new' THEN $1::bigint ELSE $2::bigint END WHERE tag <> 'queued'",
		} {
			storetest.Exec(t, f.Store, statement, database.Micros(old), database.Micros(recent))
		}
		storetest.Exec(t, f.Store, "UPDATE outbox_items SET report_at = 1 WHERE tag = 'unreported'")
		storetest.Exec(t, f.Store, "UPDATE outbox_queues SET open_items = 1")
		storetest.Exec(t, f.Store, "UPDATE chatwoot_messages SET created_at = CASE WHEN key = 'new' THEN $1::bigint ELSE 1 END", old.UnixMicro())
		f.Check(f.Account.BotPauses.SetBotPause(f.Ctx, []string{"1@lid"}, account.BotPause{End: old, NeedsPersonSince: old}))
		f.Check(f.Account.BotPauses.SetBotPause(f.Ctx, []string{"2@lid"}, account.BotPause{End: old, NeedsPersonSince: recent}))

		f.setPlan(4, time.Hour, 0)
		f.setPlan(5, 0, storageLimit)
		before := storetest.DumpTables(t, f.Store)
		f.prunePlans()
		if storetest.DumpTables(t, f.Store) != before {
			t.Error("an account without a retention has lost data")
		}

		f.setPlan(5, time.Hour, 0)
		f.prunePlans()
		f.wantRows(sequencesSQL, "4")
		f.wantRows("SELECT sequence FROM expired", "3")
		f.wantRows("SELECT reason FROM webhook_deliveries", "")
		f.wantRows("SELECT message_id FROM whatsmeow_retry_buffer", "T4")
		f.wantRows("SELECT id FROM files ORDER BY id", "new upload")
		f.wantRows("SELECT tag FROM outbox_items ORDER BY tag", "new queued unreported")
		f.wantRows("SELECT key FROM chatwoot_messages", "new")
		f.wantRows("SELECT chat FROM bot_pauses WHERE needs_person_since > 0", "2@lid")

		if _, more, err := f.Store.Pruner.PrunePlans(f.Ctx, "events", new(ownership.Cliente), 2); more || err != nil {
			t.Errorf("a pass visits an account without expired events: %v, %v", more, err)
		}
	})
}

// ownWithPlan returns the meter of an owner whose node has the given limit, and a function that changes the limit of the plan.
func (f *usageFixture) ownWithPlan(ofNode int64) (*usage.Meter, func(int64)) {
	meter := f.tracker(ofNode).Own(5, func() {})
	f.Account = f.Store.Account(f.Account.Guard.Hold, meter)
	f.Account.Settings.OnPlan = meter.ApplyPlan
	meter.Attach(f.Account.Guard)
	f.Check(storetest.ErrorOf(f.Account.Settings.ReadSettings(f.Ctx)))

	return meter, func(limit int64) {
		f.setPlan(5, 0, limit)
		f.Check(storetest.ErrorOf(f.Account.Settings.ReadSettings(f.Ctx)))
	}
}

func TestPlanStoragePrunesAnIdleAccountWhenItChanges(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		f.receive(1, 12)
		_, change := f.ownWithPlan(0)
		change(storageLimit)
		f.waitRows("SELECT MIN(sequence) FROM events", "4")
	})
}

func TestPlanStorageProtectsFromAnOwnerThatHasNotReadIt(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		f.receive(1, 12)
		meter, _ := f.ownWithPlan(storageLimit)
		f.setPlan(5, 0, 2*storageLimit)
		if room, err := meter.HistoryRoom(f.Ctx); room/unit != 6 || err != nil {
			t.Errorf("the room for history is %d, %v; want 6 units", room, err)
		}
		f.wantRows("SELECT count(*) FROM events", "12")
	})
}

func TestPlanStorageAppliesOnEveryNode(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		f.pausedWebhook(0)
		f.receive(1, 12)
		meter, change := f.ownWithPlan(0)
		other := f.tracker(0)

		for limit, want := range map[int64]int64{2 * storageLimit: storageLimit, 0: math.MaxInt64} {
			change(storageLimit)
			testwait.Eventually(t, "a full account", func() bool {
				_, err := other.OutboxRoom(f.Ctx, 5, nil)
				return errors.Is(err, account.ErrStorageFull) && errors.Is(meter.CheckStorage(f.Ctx), account.ErrStorageFull)
			})

			change(limit)
			f.Check(meter.CheckStorage(f.Ctx))
			if room, err := other.OutboxRoom(f.Ctx, 5, nil); room != want || err != nil {
				t.Errorf("with the limit %d, the outbox has room for %d bytes, %v; want %d", limit, room, err, want)
			}
		}
	})
}
