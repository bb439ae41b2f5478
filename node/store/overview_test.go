package store_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/overview"
	"session-manager/node/store/storetest"
)

// countedMessages writes the pending counts, and returns the sum over all hours, because an hour may end during the test.
func countedMessages(t *testing.T, s *store.Store, among ...ownership.Cliente) (sum account.MessageCounts) {
	t.Helper()
	s.Counters.Flush(storetest.Context(t))
	hours, err := s.Counters.Hourly(storetest.Context(t), among)
	if err != nil || len(hours) != account.OverviewHours {
		t.Fatalf("got %d hours, %v", len(hours), err)
	}
	for _, h := range hours {
		sum.Add(h.MessageCounts)
	}
	return sum
}

// waitCounted polls, because a write that times out is repeated.
func waitCounted(t *testing.T, s *store.Store, want account.MessageCounts, among ...ownership.Cliente) {
	t.Helper()
	testwait.Eventually(t, fmt.Sprintf("the counts %+v of accounts %v", want, among), func() bool {
		return countedMessages(t, s, among...) == want
	})
}

func TestMessageCountsCoverADayAndGoWithTheAccount(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		storetest.Acquire(t, s, 5, 10)
		storetest.Acquire(t, s, 6, 11)
		s.Counters.Add(5, account.MessageCounts{Sent: 2, Failed: 1})
		s.Counters.Add(6, account.MessageCounts{Received: 4})
		s.Counters.Add(7, account.MessageCounts{Sent: 1}) // an account that no longer exists
		waitCounted(t, s, account.MessageCounts{Sent: 2, Failed: 1}, 5)
		s.Counters.Add(5, account.MessageCounts{Sent: 1})
		waitCounted(t, s, account.MessageCounts{Sent: 3, Failed: 1, Received: 4}, 5, 6, 7)
		waitCounted(t, s, account.MessageCounts{Sent: 4, Failed: 1, Received: 4})

		storetest.Exec(t, s, "UPDATE message_counts SET hour = hour - 24; UPDATE message_totals SET hour = hour - 24")
		waitCounted(t, s, account.MessageCounts{}, 5)
		s.Counters.Add(5, account.MessageCounts{Received: 1})
		waitCounted(t, s, account.MessageCounts{Received: 1}, 5)
		waitCounted(t, s, account.MessageCounts{Received: 1})

		storetest.Exec(t, s, "DELETE FROM clientes WHERE cliente = 5")
		if left := storetest.Column(t, s, "SELECT DISTINCT cliente FROM message_counts"); !slices.Equal(left, []string{"6"}) {
			t.Errorf("got counts of the accounts %v, want only 6", left)
		}
	})
}

func TestMessageCountsAreReportedUnderTheirHour(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	storetest.Acquire(t, s, 5, 10)
	s.Counters.Add(5, account.MessageCounts{Sent: 1})
	waitCounted(t, s, account.MessageCounts{Sent: 1}, 5)
	storetest.Exec(t, s, "UPDATE message_counts SET hour = hour - 3")
	hours, err := s.Counters.Hourly(storetest.Context(t), []ownership.Cliente{5})
	var got []string
	for _, h := range hours {
		if h.Sent > 0 {
			got = append(got, fmt.Sprint(h.Hour.Unix()))
		}
	}
	if want := storetest.Column(t, s, "SELECT hour * 3600 FROM message_counts"); err != nil || !slices.Equal(got, want) {
		t.Errorf("got a count in the hours %v, %v; want %v", got, err, want)
	}
}

func TestMessageCountsSurviveAFailedWrite(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	storetest.Acquire(t, s, 5, 10)
	storetest.Exec(t, s, "CREATE TRIGGER broken BEFORE INSERT ON message_totals BEGIN SELECT RAISE(ABORT, 'broken'); END")
	counter := overview.EventCounter{Counters: s.Counters, Cliente: 5}
	counter.Publish(account.Event{Name: account.EventMessage, Payload: []byte(`{"text":"\"history\":true"}`)})
	counter.Publish(account.Event{Name: account.EventMessage, Payload: []byte(`{"text":"old","history":true}`)})
	counter.Publish(account.Event{Name: account.EventReaction})
	counter.Publish(account.Event{Name: account.EventOutboxFailed})
	waitCounted(t, s, account.MessageCounts{}, 5)
	storetest.Exec(t, s, "DROP TRIGGER broken")
	waitCounted(t, s, account.MessageCounts{Failed: 1, Received: 1}, 5)
}

func TestNodeIsRecordedUntilItLeavesOrADayPasses(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		want := func(when string, err error, names ...string) {
			t.Helper()
			records, listErr := s.Nodes.List(ctx)
			same := slices.EqualFunc(records, names, func(r account.NodeRecord, name string) bool { return r.Name == name })
			if err = errors.Join(err, listErr); err != nil || !same {
				t.Errorf("%s: got %v, %v; want %v", when, records, err, names)
			}
		}
		want("after the start", s.Nodes.Renew(ctx), "n1")
		storetest.Exec(t, s, "UPDATE nodes SET incarnation = 'successor'")
		want("after a former process has left", s.Nodes.Leave(ctx), "n1")
		storetest.Exec(t, s, "UPDATE nodes SET seen_at = seen_at - 86401000000")
		want("after a day", nil)
		want("after a renewal", s.Nodes.Renew(ctx), "n1")
		want("after leaving", s.Nodes.Leave(ctx))
	})
}

func TestProblemsAreFoundAmongTheGivenAccounts(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		for c := ownership.Cliente(5); c <= 7; c++ {
			a, _, _ := storetest.PairedAccount(t, s, c, 10, storetest.Phone(9000+int(c)).User)
			seedOutbox(t, a, "1@lid")
			if err := a.Restrictions.PutChatLimit(ctx, account.ChatLock, time.Now().Add(time.Hour)); err != nil {
				t.Fatal(err)
			}
		}
		storetest.Exec(t, s, fmt.Sprintf("UPDATE outbox_queues SET due_at = %d WHERE cliente = 7", time.Now().UnixMicro()))
		storetest.Exec(t, s, "UPDATE clientes SET chats_locked_until = 1 WHERE cliente = 7")
		for _, w := range []account.Webhook{
			{ID: "failing", Cliente: 5, Enabled: true}, {ID: "gone", Cliente: 6, Reason: "410"}, {ID: "global", Enabled: true},
			{ID: "paused", Cliente: 7, Enabled: true, Paused: true}, {ID: "disabled", Cliente: 7}, {ID: "working", Cliente: 7, Enabled: true},
		} {
			err := s.Webhooks.PutWebhook(ctx, w, account.StartPoint{})
			if err == nil && w.ID != "working" {
				err = s.Webhooks.ReportWebhook(ctx, w.ID, time.Now(), "500")
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		for _, c := range []struct {
			among              []ownership.Cliente
			accounts, webhooks int
		}{{nil, 2, 3}, {[]ownership.Cliente{5, 7}, 1, 1}, {[]ownership.Cliente{7}, 0, 0}, {[]ownership.Cliente{}, 0, 0}} {
			stuck, err1 := s.Problems.StuckOutboxes(ctx, c.among, time.Hour)
			limits, err2 := s.Problems.ChatLimits(ctx, c.among)
			failing, err3 := s.Webhooks.Failing(ctx, c.among)
			if err := errors.Join(err1, err2, err3); err != nil || len(stuck) != c.accounts || len(limits) != c.accounts ||
				failing.Total != c.webhooks {
				t.Errorf("among %#v: got outboxes %v, limits %v and %d webhooks, %v", c.among, stuck, limits, failing.Total, err)
			}
		}
		if found, err := s.Accounts.Among(ctx, []ownership.Cliente{6, 8}); err != nil || len(found) != 1 || found[0].Cliente != 6 {
			t.Errorf("got the accounts %v, %v; want only 6", found, err)
		}
	})
}
