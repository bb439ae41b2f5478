package store_test

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

type (
	cursorsByHold = map[*ownership.Hold][]account.Cursor
	lettersByHold = map[*ownership.Hold][]account.Delivery
)

// putEvents stores n events of an account.
func putEvents(t *testing.T, a *store.Account, n int) {
	t.Helper()
	for i := range n {
		if err := a.Log.Put(storetest.Context(t), "e", time.Now(), []byte(fmt.Sprint(i))); err != nil {
			t.Fatal(err)
		}
	}
}

// TestWebhookStartPosition checks that in the log of each of its accounts, a new webhook starts after the existing
// events, or at the requested position.
func TestWebhookStartPosition(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.RecordedAccount(t, s, 5, 10)
		b, _, _ := storetest.RecordedAccount(t, s, 6, 10)
		putEvents(t, a, 2)
		putEvents(t, b, 1)
		time.Sleep(2 * time.Millisecond) // let the database's clock advance
		third, err := s.DB.Now(ctx)
		if err != nil {
			t.Fatal(err)
		}
		putEvents(t, a, 3)
		for id, w := range map[string]struct {
			cliente int64
			from    account.StartPoint
			want    map[ownership.Cliente]int64
		}{
			"wh_all":   {0, account.StartPoint{}, map[ownership.Cliente]int64{5: 5, 6: 1}},
			"wh_one":   {6, account.StartPoint{}, map[ownership.Cliente]int64{6: 1}},
			"wh_time":  {0, account.StartPoint{Time: third}, map[ownership.Cliente]int64{5: 2, 6: 1}},
			"wh_first": {5, account.StartPoint{Sequence: 1}, map[ownership.Cliente]int64{5: 0}},
			"wh_later": {5, account.StartPoint{Sequence: 4}, map[ownership.Cliente]int64{5: 3}},
			"wh_never": {0, account.StartPoint{Sequence: 9}, map[ownership.Cliente]int64{5: 5, 6: 1}},
		} {
			if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: id, Cliente: w.cliente, Enabled: true}, w.from); err != nil {
				t.Fatal(err)
			}
			found, err := s.Deliveries.Cursors(ctx, []ownership.Cliente{5, 6, 7})
			if err != nil {
				t.Fatal(err)
			}
			got := make(map[ownership.Cliente]int64)
			for cliente, list := range found {
				for _, c := range list {
					if c.Webhook == id {
						got[cliente] = c.Sequence
					}
				}
			}
			if !reflect.DeepEqual(got, w.want) {
				t.Errorf("%s begins after %v, want %v", id, got, w.want)
			}
		}
	})
}

func TestWebhookChangesAreAtomic(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		w := account.Webhook{ID: "wh_1", URL: "https://hub.example", Events: []string{"*"}, Headers: map[string]string{"a": "b"},
			Secret: "whsec_", Enabled: true, CreatedAt: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)}
		if err := s.Webhooks.PutWebhook(ctx, w, account.StartPoint{}); err != nil {
			t.Fatal(err)
		}
		if got, err := s.Webhooks.Webhook(ctx, w.ID); err != nil || !reflect.DeepEqual(got, w) {
			t.Errorf("got %+v, %v", got, err)
		}
		errs := make(chan error, 8)
		for i := range cap(errs) {
			go func() {
				_, err := s.Webhooks.ChangeWebhook(ctx, w.ID, func(w *account.Webhook) error {
					w.Events = append(w.Events, fmt.Sprint(i))
					return nil
				})
				errs <- err
			}()
		}
		for range cap(errs) {
			if err := <-errs; err != nil {
				t.Error(err)
			}
		}
		errRejected := errors.New("no")
		if _, err := s.Webhooks.ChangeWebhook(ctx, w.ID,
			func(w *account.Webhook) error { w.URL = ""; return errRejected }); !errors.Is(err, errRejected) {
			t.Errorf("a rejected change: %v", err)
		}
		all, err := s.Webhooks.Webhooks(ctx, []ownership.Cliente{0}, nil)
		if err != nil || len(all) != 1 || len(all[0].Events) != 1+cap(errs) || all[0].URL != w.URL {
			t.Errorf("got %+v, %v", all, err)
		}
		if err := s.Webhooks.DeleteWebhook(ctx, w.ID); err != nil {
			t.Error(err)
		}
		_, getErr := s.Webhooks.Webhook(ctx, w.ID)
		_, changeErr := s.Webhooks.ChangeWebhook(ctx, w.ID, func(*account.Webhook) error { return nil })
		for _, err := range []error{s.Webhooks.DeleteWebhook(ctx, w.ID), getErr, changeErr} {
			if !errors.Is(err, account.ErrNoWebhook) {
				t.Errorf("a deleted webhook: got %v, want ErrNoWebhook", err)
			}
		}
	})
}

// TestRule11StaleOwnerMovesNoCursor checks invariant B for deliveries: a stale owner moves no cursor.
func TestRule11StaleOwnerMovesNoCursor(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.RecordedAccount(t, s, 5, 10)
		b, _, _ := storetest.RecordedAccount(t, s, 6, 10)
		for _, id := range []string{"wh_1", "wh_2"} {
			if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: id, Enabled: true}, account.StartPoint{}); err != nil {
				t.Fatal(err)
			}
		}
		at := func(want ...int64) {
			t.Helper()
			got := storetest.Column(t, s, "SELECT sequence FROM webhook_cursors ORDER BY cliente, webhook")
			if !slices.Equal(got, formatInts(want)) {
				t.Errorf("cursors %v, want %v", got, want)
			}
		}
		deliver := func(positions cursorsByHold) {
			t.Helper()
			if err := s.Deliveries.Save(ctx, positions, nil); err != nil {
				t.Error(err)
			}
		}
		deliver(cursorsByHold{a.Guard.Hold: {{Webhook: "wh_1", Sequence: 7}, {Webhook: "wh_2", Sequence: 3}},
			b.Guard.Hold: {{Webhook: "wh_1", Sequence: 9}}})
		at(7, 3, 9, 0)
		deliver(cursorsByHold{a.Guard.Hold: {{Webhook: "wh_1", Sequence: 6}, {Webhook: "wh_gone", Sequence: 3}}}) // must not move back
		at(7, 3, 9, 0)
		a.Guard.Hold.End(ownership.ErrReleased) // the final write happens after the hold has ended
		deliver(cursorsByHold{a.Guard.Hold: {{Webhook: "wh_2", Sequence: 4}}})
		at(7, 4, 9, 0)

		dead := account.Delivery{Webhook: "wh_1", Cliente: 5, Events: []int64{2}, State: "dead", EventID: "evt_1", Tries: 5, Status: 400,
			Reason: "no"}
		other := account.Delivery{Webhook: "wh_1", Cliente: 6, Events: []int64{1}, State: "dead", EventID: "evt_2"}
		if err := s.Deliveries.Save(ctx, nil, lettersByHold{a.Guard.Hold: {dead}, b.Guard.Hold: {other}}); err != nil {
			t.Fatal(err)
		}
		storetest.Acquire(t, storetest.Open(t, url, "n2"), 5, 20)
		before := storetest.DumpTables(t, s)
		deliver(cursorsByHold{a.Guard.Hold: {{Webhook: "wh_2", Sequence: 8}}})
		dead.Reason = "stale"
		if err := errors.Join(s.Deliveries.Save(ctx, nil, lettersByHold{a.Guard.Hold: {dead}}),
			s.Deliveries.Save(ctx, nil, lettersByHold{a.Guard.Hold: asDone(dead)})); err != nil {
			t.Error(err)
		}
		if after := storetest.DumpTables(t, s); after != before {
			t.Errorf("rows changed:\n%s\nwere:\n%s", after, before)
		}
	})
}

// A stopped account writes nothing but its deliveries, so only they can show its owner that an export has raised the fence.
func TestSavingDeliveriesEndsOnlyFencedOwnerships(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		ctx := storetest.Context(t)
		s := storetest.Open(t, url, "n1")
		successor := storetest.Open(t, url, "n2")
		_, current := storetest.Acquire(t, s, 1, 10)
		storetest.Must(t, s.Webhooks.PutWebhook(ctx, account.Webhook{ID: "wh_1", Enabled: true}, account.StartPoint{}))

		dead := account.Delivery{Webhook: "wh_1", Events: []int64{1}, State: "dead", EventID: "evt_1"}
		for c, write := range map[ownership.Cliente]struct {
			cursors    []account.Cursor
			deliveries []account.Delivery
		}{
			2: {cursors: []account.Cursor{{Webhook: "wh_1", Sequence: 1}}},
			3: {deliveries: []account.Delivery{dead}},
			4: {deliveries: asDone(dead)},
		} {
			_, fenced := storetest.Acquire(t, s, c, 10)
			storetest.Acquire(t, successor, c, 20)

			storetest.Must(t, s.Deliveries.Save(ctx, cursorsByHold{current: write.cursors, fenced: write.cursors},
				lettersByHold{current: write.deliveries, fenced: write.deliveries}))
			if err := fenced.Check(time.Now()); !errors.Is(err, ownership.ErrFenced) {
				t.Errorf("%+v: the former owner has the error %v, want ErrFenced", write, err)
			}
			storetest.Must(t, current.Check(time.Now()))
		}
	})
}

func formatInts(list []int64) (texts []string) {
	for _, n := range list {
		texts = append(texts, fmt.Sprint(n))
	}
	return texts
}

// TestWebhookStatus checks the status that callers see: since when a webhook has been failing, and how many events are
// pending or dead letters.
func TestWebhookStatus(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.RecordedAccount(t, s, 5, 10)
		b, _, _ := storetest.RecordedAccount(t, s, 6, 10)
		all := []account.Webhook{{ID: "wh_all", Events: []string{"*"}},
			{ID: "wh_5", Cliente: 5, Events: []string{"message", "message.ack"}, Enabled: true},
			{ID: "wh_none", Cliente: 5, Events: []string{"session.status"}}}
		for _, w := range all {
			if err := s.Webhooks.PutWebhook(ctx, w, account.StartPoint{}); err != nil {
				t.Fatal(err)
			}
		}
		for _, account := range []*store.Account{a, a, b} {
			if err := account.Log.Put(ctx, "message", time.Now(), []byte("{}")); err != nil {
				t.Fatal(err)
			}
		}
		want := func(want ...int) {
			t.Helper()
			if err := s.Webhooks.CountWebhooks(ctx, all); err != nil {
				t.Fatal(err)
			}
			var got []int
			for _, w := range all {
				got = append(got, w.Waiting, w.Dead)
			}
			if !slices.Equal(got, want) {
				t.Errorf("pending and dead: got %v, want %v", got, want)
			}
		}
		want(3, 0, 2, 0, 0, 0)
		retried := account.Delivery{Webhook: "wh_5", Cliente: 5, Events: []int64{1}, EventID: "evt_1", State: "retrying"}
		dead := account.Delivery{Webhook: "wh_all", Cliente: 6, Events: []int64{1}, State: "dead", EventID: "evt_2"}
		err := errors.Join(s.Deliveries.Save(ctx, nil, lettersByHold{a.Guard.Hold: {retried}, b.Guard.Hold: {dead}}),
			s.Deliveries.Save(ctx, cursorsByHold{
				a.Guard.Hold: {{Webhook: "wh_5", Sequence: 2}}, b.Guard.Hold: {{Webhook: "wh_all", Sequence: 1}},
			}, nil))
		if err != nil {
			t.Fatal(err)
		}
		want(2, 1, 1, 0, 0, 0)
		if got, err := s.Deliveries.WithPending(ctx, []ownership.Cliente{5, 6}); err != nil || len(got) != 1 ||
			!slices.Equal(got[5], []string{"wh_5"}) {
			t.Errorf("to be retried: %+v, %v", got, err)
		}

		since := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
		for _, step := range []struct {
			at       time.Time
			response string
			want     time.Time
		}{{since, "the endpoint returned 404", since}, {since.Add(time.Hour), "no answer in time", since}, {time.Time{}, "", time.Time{}}} {
			if err := s.Webhooks.ReportWebhook(ctx, "wh_5", step.at, step.response); err != nil {
				t.Fatal(err)
			}
			if w, err := s.Webhooks.Webhook(ctx, "wh_5"); err != nil || !w.FailingSince.Equal(step.want) || w.LastError != step.response {
				t.Errorf("%q: since %v, %q, %v", step.response, w.FailingSince, w.LastError, err)
			}
		}
	})
}

// TestBacklog checks that an unpaired account needs an owner while a webhook has undelivered events.
func TestBacklog(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.RecordedAccount(t, s, 5, 10)
		if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: "wh_1", Enabled: true}, account.StartPoint{}); err != nil {
			t.Fatal(err)
		}
		putEvents(t, a, 2)
		want := func(what string, want ...ownership.Cliente) {
			t.Helper()
			notRunning, err := s.Accounts.NotRunning(ctx)
			if err != nil {
				t.Fatal(err)
			}
			if got, err := s.Accounts.WithBacklog(ctx, notRunning...); err != nil || !slices.Equal(got, want) {
				t.Errorf("%s: %v, %v", what, got, err)
			}
		}
		want("paired")
		if err := a.Container.SetDesired(ctx, account.Stopped); err != nil {
			t.Fatal(err)
		}
		want("stopped", 5)
		if err := a.Container.SetDesired(ctx, account.Running); err != nil {
			t.Fatal(err)
		}
		if err := a.Purge.Unlink(ctx, account.Restriction{}); err != nil {
			t.Fatal(err)
		}
		want("logged out", 5)
		pause := func(paused bool) {
			t.Helper()
			if _, err := s.Webhooks.ChangeWebhook(ctx, "wh_1", func(w *account.Webhook) error { w.Paused = paused; return nil }); err != nil {
				t.Fatal(err)
			}
		}
		pause(true)
		want("webhook paused")
		pause(false)
		if err := s.Deliveries.Save(ctx, cursorsByHold{a.Guard.Hold: {{Webhook: "wh_1", Sequence: 1}}}, nil); err != nil {
			t.Fatal(err)
		}
		want("one event is left", 5)
		if err := s.Deliveries.Save(ctx, cursorsByHold{a.Guard.Hold: {{Webhook: "wh_1", Sequence: 2}}}, nil); err != nil {
			t.Fatal(err)
		}
		want("all are delivered")
		dead := account.Delivery{Webhook: "wh_1", Cliente: 5, Events: []int64{1}, State: "dead", EventID: "evt_1"}
		if err := s.Deliveries.Save(ctx, nil, lettersByHold{a.Guard.Hold: {dead}}); err != nil {
			t.Fatal(err)
		}
		want("one dead letter")
		if _, _, err := s.Deliveries.Redrive(ctx, "wh_1", 0, 0, math.MaxInt64); err != nil {
			t.Fatal(err)
		}
		want("dead letter redriven", 5)
		if got, err := s.Accounts.WithBacklog(ctx, 6); err != nil || len(got) != 0 {
			t.Errorf("another account: %v, %v", got, err)
		}
		if err := s.Deliveries.Save(ctx, nil, lettersByHold{a.Guard.Hold: asDone(dead)}); err != nil {
			t.Fatal(err)
		}
		want("dead letter delivered")
	})
}
