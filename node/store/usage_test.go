package store_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
	"session-manager/node/store/usage"
)

const (
	// unit is the size of the large values in these tests, and storageLimit is just above ten of them with their overhead.
	unit         = 100_000
	storageLimit = 1_010_000
)

var unitText = strings.Repeat("x", unit)

// usageFixture fills account 5 without a limit, and then lets a node with a limit take it over.
type usageFixture struct {
	*storetest.Outbox
	device *storetest.AllStores
}

func onUsage(t *testing.T, test func(t *testing.T, f *usageFixture)) {
	storetest.OnOutbox(t, func(t *testing.T, f *storetest.Outbox) {
		device, err := f.Account.Container.Device(f.Ctx)
		f.Check(err)
		test(t, &usageFixture{f, storetest.Stores(device)})
	})
}

func (f *usageFixture) tracker(limit int64) *usage.Tracker {
	tracker := usage.NewTracker(f.Store.DB, f.Store.Webhooks, limit, prometheus.NewRegistry())
	f.T.Cleanup(tracker.Close)
	return tracker
}

// own returns the tracker of a node that owns the account, and makes f.account write through its meter.
func (f *usageFixture) own() (*usage.Tracker, *usage.Meter) {
	tracker := f.tracker(storageLimit)
	meter := tracker.Own(5, func() {})
	f.Account = f.Store.Account(f.Account.Guard.Hold, meter)
	meter.Attach(f.Account.Guard)
	return tracker, meter
}

// waitUsage waits for a measurement that matches.
func (f *usageFixture) waitUsage(tracker *usage.Tracker, match func(account.Storage) bool) (u account.Storage) {
	f.T.Helper()
	testwait.Eventually(f.T, "the expected usage", func() bool {
		u = tracker.Usage(f.Ctx, 5)
		return !u.MeasuredAt.IsZero() && match(u)
	})
	return u
}

func isAny(account.Storage) bool           { return true }
func isFull(u account.Storage) bool        { return u.Full }
func isWithinLimit(u account.Storage) bool { return u.Used <= u.Limit }

// receive stores the messages M<first> to M<last>, of one unit each.
func (f *usageFixture) receive(first, last int) {
	f.T.Helper()
	for n := first; n <= last; n++ {
		f.Check(f.Account.Inbox.PutIncoming(f.Ctx, account.Incoming{
			MessageID: fmt.Sprint("M", n), Sender: "900000000002@lid", Payload: []byte(unitText),
		}))
	}
}

// keepTexts stores the sent texts T1 to T<n>, of one unit each, a millisecond apart.
func (f *usageFixture) keepTexts(n int) {
	f.T.Helper()
	for i := 1; i <= n; i++ {
		f.Check(f.device.AddOutgoingEvent(f.Ctx, types.NewJID("2", types.HiddenUserServer), fmt.Sprint("T", i), "f", []byte(unitText)))
	}
	storetest.Exec(f.T, f.Store, "UPDATE whatsmeow_retry_buffer SET timestamp = CAST(substr(message_id, 2) AS INTEGER)")
}

// pausedWebhook adds a webhook that has received the events up to a sequence number.
func (f *usageFixture) pausedWebhook(delivered int64) {
	f.T.Helper()
	w := account.Webhook{ID: "wh_1", Cliente: 5, Events: []string{"*"}, Enabled: true, Paused: true}
	f.Check(f.Store.Webhooks.PutWebhook(f.Ctx, w, account.StartPoint{Sequence: delivered + 1}))
}

func (f *usageFixture) deadLetter(sequence int64, reason string) {
	f.T.Helper()
	letter := account.Delivery{Webhook: "wh_1", Cliente: 5, Events: []int64{sequence}, State: "dead", Reason: reason}
	f.Check(f.Store.Deliveries.Save(f.Ctx, nil, lettersByHold{f.Account.Guard.Hold: {letter}}))
}

// waitRows waits until a query returns the given values, separated by spaces.
func (f *usageFixture) waitRows(query, want string) {
	f.T.Helper()
	testwait.Eventually(f.T, want+" from "+query, func() bool { return strings.Join(storetest.Column(f.T, f.Store, query), " ") == want })
}

const sequencesSQL = "SELECT sequence FROM events WHERE cliente = 5 ORDER BY sequence"

func TestUsageCountsEverythingThatCanBeLarge(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		neighbor, _, _ := storetest.PairedAccount(t, f.Store, 6, 10, "5491100000006")
		f.Check(neighbor.Log.Put(f.Ctx, "e", time.Now(), []byte(unitText)))
		f.pausedWebhook(0)
		for i, add := range []func(){
			func() { f.Check(f.Account.Log.Put(f.Ctx, "e", time.Now(), []byte(strings.Repeat("ñ", unit/2)))) },
			func() { f.receive(1, 1) },
			func() { f.keepTexts(1) },
			func() { f.Check(f.device.PutBufferedEvent(f.Ctx, [32]byte{}, []byte(unitText), time.Now())) },
			func() {
				f.Check(f.Account.Files.PutFile(f.Ctx, account.FileRecord{MessageID: "F", Message: []byte(unitText)}))
			},
			func() { f.deadLetter(1, unitText) },
			func() { f.Add("a1", func(r *account.OutboxRequest) { r.Message.Text = unitText }) },
			func() { f.Add("a2", storetest.Uploading(unitText)) },
		} {
			add()
			if got, want := f.waitUsage(f.tracker(0), isAny), int64(i+1)*unit; got.Used < want || got.Used > want+unit/10 || got.Full {
				t.Fatalf("after %d values: got %+v, want about %d bytes", i+1, got, want)
			}
		}
	})
}

func TestUsageIsReadAndPrunedAcrossPages(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		storetest.Exec(t, f.Store, `INSERT INTO events
			(cliente, sequence, id, event, happened_at, payload, node, generation, revision, created_at)
			WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 2100)
			SELECT 5, n, 'e', 'e', 1, '`+unitText[:700]+`', 'n', 1, 1, 1 FROM r`)
		if got := f.waitUsage(f.tracker(0), isAny).Used; got != 2100*1000 {
			t.Errorf("got %d bytes, want 1,000 per event", got)
		}
		tracker, _ := f.own()
		f.waitUsage(tracker, isWithinLimit)
		f.waitRows("SELECT count(*) || ' up to ' || MAX(sequence) FROM events", "909 up to 2100")
	})
}

func TestStorageLimitPrunesTheOldestEventsAndTexts(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		f.receive(1, 10)
		f.keepTexts(10)
		f.Check(f.Account.Sends.PutRequest(f.Ctx, account.Send{Key: "first", MessageID: "T1"}))
		if u := f.waitUsage(f.tracker(storageLimit), isAny); u.Full || u.Used < 20*unit {
			t.Errorf("at a node that doesn't own the account: got %+v, want it neither full nor pruned", u)
		}

		tracker, meter := f.own()
		f.waitUsage(tracker, isWithinLimit)
		f.waitRows(sequencesSQL, "6 7 8 9 10")
		f.waitRows("SELECT message_id FROM whatsmeow_retry_buffer ORDER BY timestamp", "T7 T8 T9 T10")
		f.waitRows("SELECT key FROM sends", "first")
		if expired, err := f.Store.Events.Expired(f.Ctx, 5); expired != 5 || err != nil {
			t.Errorf("the gap ends at %d, %v; want 5", expired, err)
		}
		f.Check(meter.CheckStorage(f.Ctx))
	})
}

func TestReceivingAloneTriggersPruning(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		f.own()
		f.receive(1, 15)
		testwait.Eventually(t, "the log to shrink", func() bool { return len(storetest.Column(t, f.Store, sequencesSQL)) <= 11 })
	})
}

// A measurement covers all writes that were counted before it began. It would miss one that was counted before its commit, and the
// account could then stay above its limit.
func TestWriteIsCountedOnlyOnceItCanBeMeasured(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		var visible []int // the number of stored values, each time that one is counted
		f.Account.Guard.OnWrite = func(args []any) {
			if !slices.ContainsFunc(args, isUnit) {
				return
			}

			var n int
			if err := f.Store.DB.QueryRow(f.Ctx, "SELECT (SELECT count(*) FROM events) + (SELECT count(*) FROM files)").Scan(&n); err != nil {
				t.Error(err)
			}
			visible = append(visible, n)
		}
		putFile := func(ctx context.Context, id string) error {
			return f.Account.Files.PutFile(ctx, account.FileRecord{MessageID: id, Message: []byte(unitText)})
		}

		f.receive(1, 1) // in a group commit on SQLite
		f.Check(putFile(f.Ctx, "alone"))
		f.Check(f.Account.Guard.Transact(f.Ctx, func(ctx context.Context) error { return putFile(ctx, "in a transaction") }))

		if want := []int{1, 2, 3}; !slices.Equal(visible, want) {
			t.Errorf("the writes were counted when %v values were visible, want %v", visible, want)
		}
	})
}

func isUnit(arg any) bool {
	value, _ := arg.([]byte)
	return len(value) == unit
}

func TestStorageLimitKeepsUndeliveredEvents(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		f.receive(1, 3)
		f.Check(f.Account.Log.Put(f.Ctx, account.EventRevoked, time.Now(), []byte("{}")))
		f.receive(5, 16)
		f.pausedWebhook(6)
		f.deadLetter(2, "rejected")
		tracker, meter := f.own()
		f.waitUsage(tracker, isFull)
		f.waitRows(sequencesSQL, "2 4 7 8 9 10 11 12 13 14 15 16") // 4 may be the deletion of 2
		if err := meter.CheckStorage(f.Ctx); !errors.Is(err, account.ErrStorageFull) {
			t.Errorf("got %v, want ErrStorageFull", err)
		}
		f.receive(17, 17)

		f.Check(f.Store.Deliveries.Save(f.Ctx, map[*ownership.Hold][]account.Cursor{
			f.Account.Guard.Hold: {{Webhook: "wh_1", Sequence: 17}},
		}, nil))
		testwait.Eventually(t, "room for a send", func() bool { return meter.CheckStorage(f.Ctx) == nil })
	})
}

func TestStorageLimitKeepsAllMessagesOfAWaitingBurst(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		f.receive(1, 16)
		f.pausedWebhook(6)
		burst := account.Delivery{Webhook: "wh_1", Cliente: 5, Events: []int64{2, 3, 5}, State: account.DeliveryWaiting}
		f.Check(f.Store.Deliveries.Save(f.Ctx, nil, lettersByHold{f.Account.Guard.Hold: {burst}}))

		tracker, _ := f.own()
		f.waitUsage(tracker, isFull)
		f.waitRows(sequencesSQL, "2 3 5 7 8 9 10 11 12 13 14 15 16")
	})
}

func TestStorageLimitKeepsWhatOutboxItemsNeed(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		upload := cloudapi.NewUpload(5).String()
		for _, id := range []string{"old", "resent", upload} {
			f.Check(f.Account.Files.PutFile(f.Ctx, account.FileRecord{MessageID: id, Message: []byte("p")}))
		}
		storetest.Exec(t, f.Store, "UPDATE files SET created_at = 1")
		f.Check(f.Account.Files.PutFile(f.Ctx, account.FileRecord{MessageID: "recent", Message: []byte("p")}))
		f.receive(1, 12)
		for i, m := range []account.Message{
			{ReplyTo: &account.Reference{ID: "M1"}},
			{File: &account.File{MediaID: cloudapi.MediaID{Cliente: 5, Number: 3}.String()}},
			{File: &account.File{MediaID: upload}},
			{Album: []account.AlbumItem{{File: account.File{Of: &account.Reference{ID: "resent"}}}}},
		} {
			m.Key = strconv.Itoa(i)
			f.Add(m.Key, func(r *account.OutboxRequest) { r.Message = m })
		}
		tracker, _ := f.own()
		f.waitUsage(tracker, isWithinLimit)
		f.waitRows(sequencesSQL, "1 3 6 7 8 9 10 11 12")
		f.waitRows("SELECT id FROM files ORDER BY id", upload+" recent resent")
	})
}

func TestFullAccountAcceptsOnlyRetriesIntoItsOutbox(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		tracker := f.tracker(storageLimit)
		f.Store.Outbox.Storage = tracker
		f.pausedWebhook(0)
		f.receive(1, 7)
		large := storetest.Uploading(strings.Repeat(unitText, 4))
		first := f.Add("a1", large)
		f.waitUsage(tracker, isFull)
		if _, err := f.TryAdd("a2"); !errors.Is(err, account.ErrStorageFull) {
			t.Errorf("got %v, want ErrStorageFull", err)
		}
		if again := f.Add("a1", large); again.ID != first.ID {
			t.Errorf("the retry got item %s, want %s", again.ID, first.ID)
		}
		f.Cancel("a1")
		testwait.Eventually(t, "room for an item", func() bool { _, err := f.TryAdd("a2"); return err == nil })
	})
}

func TestOutboxFilesGetHalfOfTheStorage(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		f.Store.Outbox.Storage = f.tracker(storageLimit)
		add := func(key string, units int, want error) {
			t.Helper()
			if _, err := f.TryAdd(key, storetest.Uploading(strings.Repeat(unitText, units))); !errors.Is(err, want) {
				t.Fatalf("%s: got %v, want %v", key, err, want)
			}
		}

		add("a1", 11, account.ErrOutboxFull)
		add("a2", 4, nil)
		add("a3", 4, nil) // the same file is stored once
		add("a4", 2, account.ErrOutboxFull)

		f.Cancel("a2")
		f.Cancel("a3")
		add("a4", 2, nil)
	})
}

func TestOutboxTextsGetHalfOfTheStorage(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		long := func(r *account.OutboxRequest) { r.Message.Text = strings.Repeat(unitText, 3) }
		f.Add("a1", long)
		tracker := f.tracker(storageLimit)
		f.Store.Outbox.Storage = tracker
		f.waitUsage(tracker, isAny)

		if _, err := f.TryAdd("a2", long); !errors.Is(err, account.ErrOutboxFull) {
			t.Errorf("got %v, want ErrOutboxFull", err)
		}
		f.Add("a1", long) // a retry

		f.Cancel("a1")
		testwait.Eventually(t, "room for an item", func() bool { _, err := f.TryAdd("a2", long); return err == nil })
	})
}

func TestHistoryGetsOnlyFreeStorage(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		f.receive(1, 6)
		_, meter := f.own()
		if room, err := meter.HistoryRoom(f.Ctx); room/unit != 3 || err != nil {
			t.Errorf("at 60%% of the limit: got %d bytes, %v; want 30%%", room, err)
		}

		f.receive(7, 10)
		if room, err := meter.HistoryRoom(f.Ctx); room != 0 || err != nil {
			t.Errorf("just below the limit: got %d bytes, %v; want none", room, err)
		}
	})
}

func TestRule11StaleOwnerPrunesNothing(t *testing.T) {
	onUsage(t, func(t *testing.T, f *usageFixture) {
		f.receive(1, 12)
		tracker, _ := f.own()
		storetest.Acquire(t, f.Store, 5, 20)
		f.waitUsage(tracker, func(account.Storage) bool { return f.Account.Guard.Check() != nil })
		f.waitRows("SELECT count(*) FROM events UNION ALL SELECT count(*) FROM expired", "12 0")
	})
}
