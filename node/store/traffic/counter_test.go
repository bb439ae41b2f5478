package traffic_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

func TestMain(m *testing.M) { storetest.Main(m) }

const day = 24 * time.Hour

type fixture struct {
	*store.Store
	t        *testing.T
	today    time.Time
	sequence int
}

func onBoth(t *testing.T, test func(f *fixture)) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		test(&fixture{Store: storetest.Open(t, url, "n1"), t: t, today: time.Now().Truncate(day)})
	})
}

const insertSQL = `INSERT INTO events
	(cliente, sequence, event, identity, payload, created_at, id, happened_at, node, generation, revision, indexed)
	VALUES ($1, $2, $3, $4, $5, $6, 'evt', 0, 'n1', 1, 1, true)`

// add stores events of account 5 at the start of a past day. Each is a name, an identity and optionally a payload.
func (f *fixture) add(daysAgo time.Duration, events ...string) {
	for _, e := range events {
		f.sequence++
		parts := strings.Fields(e + " {}")
		storetest.Exec(f.t, f.Store, insertSQL, 5, f.sequence, parts[0], parts[1], parts[2], f.today.Add(-daysAgo*day).UnixMicro())
	}
}

// count counts everything that has been stored.
func (f *fixture) count() {
	start := time.Now()
	testwait.Eventually(f.t, "the count", func() bool { return f.countBatch().After(start) })
}

func (f *fixture) countBatch() (countedUntil time.Time) {
	_, err := f.Traffic.CountBatch(f.t.Context())
	storetest.Must(f.t, err)
	countedUntil, err = f.Traffic.CountedUntil(f.t.Context())
	storetest.Must(f.t, err)
	return countedUntil
}

// want checks the rows of account 5, each as "sent/sent from phone/received". Without a period, q covers all days.
func (f *fixture) want(q account.TrafficQuery, want ...string) {
	f.t.Helper()
	if q.Until.IsZero() {
		q.Until = f.today.Add(2 * day)
	}
	rows, err := f.Traffic.Report(f.t.Context(), []ownership.Cliente{5}, q)
	storetest.Must(f.t, err)

	var got []string
	for _, r := range rows {
		got = append(got, fmt.Sprintf("%d/%d/%d", r.Sent, r.SentFromPhone, r.Received))
	}
	if !slices.Equal(got, want) {
		f.t.Errorf("got %v, want %v", got, want)
	}
}

var (
	total = account.TrafficQuery{}
	byDay = account.TrafficQuery{ByDay: true}
)

func (f *fixture) addEveryKind() {
	f.add(3, "message a/1", `message a/2 {"history":true}`, `message a/3 {"history":true,"missed":true}`,
		`message a/4 {"text":"\"history\":true"}`, "message.undecryptable ?a/5", "message.edited a/6",
		"message.sent me/1", `message.sent me/2 {"history":true}`,
		"message.sent sent:OK1", "message.ack ack:OK1:1", "message.ack ack:OK1:2", "message.sent sent:NO1", "message.sent sent:RETRY1",
		"message.reaction sent:R1", "message.ack ack:R1:-1", "message.ack ack:R1:1")
	f.add(2, "message.ack ack:NO1:-1", "message.ack ack:RETRY1:-1", "message.ack ack:RETRY1:2", "message.ack ack:RETRY1:3")
}

func TestOnlyNewAcceptedMessagesCountAndOnlyOnce(t *testing.T) {
	onBoth(t, func(f *fixture) {
		f.addEveryKind()
		f.count()
		f.want(byDay, "1/1/3", "1/0/0")

		storetest.Exec(f.t, f.Store, "DELETE FROM usage_progress")
		f.count()
		storetest.Exec(f.t, f.Store, "DELETE FROM events")
		f.want(total, "2/1/3")
		f.want(account.TrafficQuery{Until: f.today.Add(-2 * day)}, "1/1/3")
		f.want(account.TrafficQuery{Since: f.today.Add(-2 * day)}, "1/0/0")
	})
}

func TestEventsAreCountedBeforeAnyDeletion(t *testing.T) {
	onBoth(t, func(f *fixture) {
		f.addEveryKind()
		_, err := f.Pruner.PruneEvents(f.t.Context(), time.Hour, 100)
		storetest.Must(f.t, err)
		f.want(byDay, "1/1/3", "1/0/0")

		f.add(1, "message.sent sent:LATE")
		f.count()
		f.want(total, "3/1/3")
		f.add(1, "message.ack ack:LATE:-1")
		storetest.Exec(f.t, f.Store, "DELETE FROM events WHERE event = 'message.sent'")
		f.want(total, "2/1/3")
	})
}

func TestReplacedPlaceholderCountsOnce(t *testing.T) {
	onBoth(t, func(f *fixture) {
		a, _, _ := storetest.PairedAccount(f.t, f.Store, 5, 10, "5491100000005")
		put := func(id string, isProvisional bool) {
			in := storetest.MessageIn(storetest.AnaLID, id).Incoming()
			in.Provisional = isProvisional
			storetest.Must(f.t, a.Inbox.PutIncoming(f.t.Context(), in))
		}

		put("COUNTED", true)
		f.count()
		put("COUNTED", false)
		put("UNCOUNTED", true)
		put("UNCOUNTED", false)
		put("ALONE", true)
		f.count()
		f.want(total, "0/0/3")
	})
}

func TestNextTenantStartsAtZero(t *testing.T) {
	onBoth(t, func(f *fixture) {
		_, hold := storetest.Acquire(f.t, f.Store, 5, 10)
		f.add(1, "message a/1", "message a/2")
		storetest.Must(f.t, f.Eraser.Erase(f.t.Context(), 5, hold.Token()))

		f.add(1, "message a/1")
		f.count()
		f.want(total, "0/0/1")
		f.want(account.TrafficQuery{WithDeleted: true}, "0/0/1", "0/0/2")
	})
}

func TestCountsStayFor400Days(t *testing.T) {
	onBoth(t, func(f *fixture) {
		f.add(401, "message a/1")
		f.add(399, "message.sent sent:1")
		f.count()
		_, err := f.Pruner.PruneTable(f.t.Context(), "usage_days", account.TrafficRetention, 10)
		storetest.Must(f.t, err)
		f.want(total, "1/0/0")
	})
}

func TestBacklogIsCountedInBatches(t *testing.T) {
	onBoth(t, func(f *fixture) {
		storetest.Exec(f.t, f.Store, `WITH RECURSIVE s (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < 2500)
			INSERT INTO events (cliente, sequence, event, identity, payload, created_at, id, happened_at, node, generation, revision, indexed)
			SELECT 5, n, 'message', 'a/' || n, '{}', 1 + n / 10, 'evt', 0, 'n1', 1, 1, true FROM s`)
		f.countBatch()
		f.want(total, "0/0/1009")
		f.count()
		f.want(total, "0/0/2500")
	})
}

func TestIdleCountAdvancesWithoutWriting(t *testing.T) {
	onBoth(t, func(f *fixture) {
		const progressSQL = "SELECT counted_until FROM usage_progress"
		f.add(1, "message a/1")
		f.count()
		before := storetest.Column(f.t, f.Store, progressSQL)

		f.count()
		if after := storetest.Column(f.t, f.Store, progressSQL); !slices.Equal(before, after) {
			f.t.Errorf("the stored progress changed from %v to %v", before, after)
		}
	})
}

func TestCountWaitsForAnEventThatCommitsLate(t *testing.T) {
	onBoth(t, func(f *fixture) {
		if f.DB.Kind() == "sqlite" {
			f.t.Skip("SQLite has one writer at a time")
		}
		tx, err := f.DB.RawDB.BeginTx(f.t.Context(), nil)
		storetest.Must(f.t, err)
		_, err = tx.Exec("SET LOCAL idle_in_transaction_session_timeout = 0")
		storetest.Must(f.t, err)
		_, err = tx.Exec(insertSQL, 5, 1, "message", "a/1", "{}", time.Now().UnixMicro())
		storetest.Must(f.t, err)

		f.countBatch()
		storetest.Must(f.t, tx.Commit())
		f.count()
		f.want(total, "0/0/1")
	})
}

// Counting starts by adding the account's cursor, so a missing one shows that nothing has looked at the account.
func TestNeitherStoringNorAnIdleAccountCausesCounting(t *testing.T) {
	onBoth(t, func(f *fixture) {
		wantCursors := func(when string, want ...string) {
			if got := storetest.Column(f.t, f.Store, "SELECT cliente FROM usage_cursors"); !slices.Equal(got, want) {
				f.t.Errorf("%s: got the cursors of %v, want %v", when, got, want)
			}
		}

		f.add(1, "message a/1", "message.sent sent:1", "message.ack ack:1:1")
		wantCursors("after a turn")
		f.count()
		wantCursors("after a count", "5")

		storetest.Exec(f.t, f.Store, "DELETE FROM usage_cursors")
		storetest.Exec(f.t, f.Store, insertSQL, 6, 1, "message", "a/1", "{}", time.Now().UnixMicro())
		f.count()
		wantCursors("after another account's message", "6")
	})
}
