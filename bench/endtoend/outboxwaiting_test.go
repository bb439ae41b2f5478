package endtoend_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// Items for a stopped account wait for its start. They then leave in the order of send_at and of acceptance, however the number is written.
func TestOutboxWaitsForAStoppedAccount(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		f.call("POST", "/session/stop", nil, http.StatusOK, nil)
		ago := func(minutes time.Duration) object { return object{"send_at": time.Now().Add(-minutes * time.Minute)} }
		earlier := ago(1)
		last := f.enqueue(textTo(f.ana, "4"))
		f.enqueue(textTo(withoutNine(f.ana), "2", earlier))
		f.enqueue(textTo(f.ana+"@s.whatsapp.net", "3", earlier))
		f.enqueue(textTo("+54 9 11 2222-"+f.ana[9:], "1", ago(2)))
		f.waitItem(last.ID, "queued account")
		expired := f.waitItem(f.enqueueExpiring(f.ana, "too late", "").ID, "expired OUTBOX_EXPIRED")
		if account := f.getAccount(f.node, f.c); account.Desired != "stopped" || len(f.inbox(f.ana)) > 0 {
			t.Errorf("the outbox has started the account: %+v", account)
		}
		f.call("POST", "/session/start", nil, http.StatusOK, nil)
		f.deliver(f.ana, "5")
		f.wantChat(f.ana, "1", "2", "3", "4", "5")
		f.waitFailure(expired.ID, "expired", "OUTBOX_EXPIRED")
		if events := f.eventsSoFar("outbox.failed"); len(events) != 1 {
			t.Errorf("got the events %v, want one for the expired item", events)
		}
	})
}

func TestOutboxWaitsForAnOfflineAccount(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox()
	f.inject(fault.Fault{Kind: fault.Refuse})
	f.inject(fault.Fault{Kind: fault.Drop})
	testwait.Eventually(t, "the account to go offline", func() bool { return f.getAccount(f.node, f.c).State != "READY" })
	item := f.enqueue(textTo(f.ana, "hola"))
	f.waitItem(item.ID, "queued account")
	f.endFault(fault.Refuse)
	f.waitItem(item.ID, "sent")
	f.wantChat(f.ana, "hola")
}

func TestOutboxWaitsForTheFirstLink(t *testing.T) {
	t.Parallel()
	shared := joinShared(t, cluster.Postgres, 0)
	f := &outboxFixture{shared, newAccountID(), shared.Nodes()[0]}
	f.call("POST", "/session/start", nil, http.StatusOK, nil)
	item := f.enqueue(textTo(f.ana, "hola"))
	f.waitItem(item.ID, "queued account")
	_, err := f.Pair(waitCtx(t), f.c, cluster.NumberOf(f.c))
	f.must(err)
	f.waitItem(item.ID, "sent")
}

func TestOutboxKeepsToSendingHours(t *testing.T) {
	t.Parallel()
	onPostgres(t, func(t *testing.T, f *outboxFixture) {
		f.closeHours()
		item := f.enqueue(textTo(f.ana, "queued"))
		f.waitItem(item.ID, "queued sending_hours")
		f.sendVia(f.node, "POST", "/send", f.c, textTo(f.ana, "direct"))

		// The expiry of a later item shows that the owner has looked at the outbox, and has left the first item alone.
		open := hoursFromNow(-time.Hour, time.Hour)
		open["days"] = []string{strings.ToLower(nowInArgentina().AddDate(0, 0, 3).Format("Mon"))}
		f.set(settings{"sending_hours": open})
		expiring := f.enqueueExpiring(f.ana, "too late", "reminders")
		if e := f.waitFailure(expiring.ID, "expired", "OUTBOX_EXPIRED"); !e.has(map[string]string{"to": f.ana, "tag": "reminders",
			"message_id": "<nil>"}) {
			t.Errorf("got outbox.failed with %v", e.Payload)
		}
		f.wantItem(item.ID, "queued sending_hours")
		if f.call("DELETE", "/outbox/"+expiring.ID, nil, http.StatusOK, &expiring); expiring.State != "expired" {
			t.Errorf("canceling an expired item returned %+v", expiring)
		}

		f.set(settings{"sending_hours": hoursFromNow(-time.Hour, 22*time.Hour)}) // nearly always across midnight
		f.waitItem(item.ID, "sent")
		f.wantChat(f.ana, "direct", "queued")
	})
}

// No request is made after the item is accepted, because a request could give the account an owner.
func TestExpiryOfAStoppedAccountReachesItsWebhook(t *testing.T) {
	t.Parallel()
	testbin.Slow(t)
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: []string{cluster.AllowPrivate}}).withOutbox()
	sink := &eventSink{t: t}
	endpoint := httptest.NewServer(sink)
	defer endpoint.Close()
	_, err := f.Client().AddWebhook(waitCtx(t), f.c, cluster.Webhook{URL: endpoint.URL, Events: []string{"outbox.failed"}})
	f.must(err)
	f.call("POST", "/session/stop", nil, http.StatusOK, nil)
	_, err = f.owner(f.c).Terminate(waitCtx(t))
	f.must(err)
	item := f.enqueueExpiring(f.ana, "too late", "")
	f.must(testkit.Await(testCtx(t), "outbox.failed", func(context.Context) (bool, string, error) {
		return len(sink.eventsOf(f.c)) > 0, "no event", nil
	}))
	if e := sink.eventsOf(f.c)[0]; !e.has(map[string]string{"id": item.ID, "state": "expired"}) {
		t.Errorf("got %s with %v", e.Event, e.Payload)
	}
	if account := f.getAccount(f.node, f.c); account.Desired != "stopped" || account.State == "READY" {
		t.Errorf("reporting the item has started the account: %+v", account)
	}
}

func TestPermanentErrorFailsOnlyItsItem(t *testing.T) {
	t.Parallel()
	onPostgres(t, func(t *testing.T, f *outboxFixture) {
		missing := httptest.NewServer(http.NotFoundHandler())
		defer missing.Close()
		unregistered := f.enqueue(textTo("5491199999999", "hola"))
		noFile := f.enqueue(object{"to": f.ana, "type": "document", "file": object{"url": missing.URL}})
		f.deliver(f.ana, "the next item")
		f.waitFailure(unregistered.ID, "failed", "NOT_ON_WHATSAPP")
		f.waitFailure(noFile.ID, "failed", "MEDIA_FETCH_FAILED")
		f.wantChat(f.ana, "the next item")
	})
}

func TestTemporaryErrorBlocksOnlyItsChat(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		ben, host := f.addPhone("Ben"), startFileHost(t)
		f.hear(f.ana, "hola") // tells the account her LID
		testwait.Eventually(t, "her LID to be stored", func() bool { return strings.Contains(f.call("GET", "/lids", nil, 200, nil), f.ana) })
		blocked := f.enqueue(host.documentTo(f.ana, "1"))
		behind := []cluster.OutboxItem{f.enqueue(textTo(withoutNine(f.ana), "2")), f.enqueue(textTo(server.LIDOf(f.ana)+"@lid", "3"))}
		f.waitItem(blocked.ID, "queued retry MEDIA_FETCH_FAILED")
		f.deliver(ben, "another chat")
		for _, item := range behind {
			f.wantItem(item.ID, "queued")
		}
		host.serve([]byte("back again"))
		if sent := f.waitItem(blocked.ID, "sent"); sent.Error != nil {
			t.Errorf("the sent item still has the error %+v", sent.Error)
		}
		f.wantChat(f.ana, "1", "2", "3")
	})
}

func TestCancelingABlockedItemReleasesItsChat(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox()
	blocked, behind := f.enqueue(startFileHost(t).documentTo(f.ana, "1")), f.enqueue(textTo(f.ana, "2"))
	f.waitItem(blocked.ID, "queued retry")
	f.call("DELETE", "/outbox/"+blocked.ID, nil, http.StatusOK, nil)
	f.waitItem(behind.ID, "sent")
	f.wantChat(f.ana, "2")
}

func TestOutboxKeepsItsPace(t *testing.T) {
	t.Parallel()
	for _, setting := range []string{"outbox_pace_ms", "send_pace_ms"} {
		t.Run(setting, func(t *testing.T) {
			t.Parallel()
			const pace = 300 * time.Millisecond
			f := joinShared(t, cluster.Postgres, 1).withOutbox()
			f.set(settings{setting: pace.Milliseconds()})
			// Arrivals are compared with the start, because a delayed message may arrive just before the next one.
			start, texts := time.Now(), []string{"0", "1", "2", "3"}
			for _, text := range texts {
				f.enqueue(textTo(f.ana, text))
			}
			for i, m := range f.wantChat(f.ana, texts...) {
				if got, want := m.At.Sub(start), time.Duration(i)*pace; got < want {
					t.Errorf("message %d arrived after %v, want at least %v", i, got, want)
				}
			}
		})
	}
}

func TestOutboxPaceDoesNotDelayDirectSends(t *testing.T) {
	t.Parallel()
	onPostgres(t, func(t *testing.T, f *outboxFixture) {
		f.set(settings{"outbox_pace_ms": time.Hour.Milliseconds()})
		f.deliver(f.ana, "first")
		second := f.enqueue(textTo(f.ana, "second"))
		f.waitItem(second.ID, "queued pace")
		f.sendVia(f.node, "POST", "/send", f.c, textTo(f.ana, "direct"))
		f.wantChat(f.ana, "first", "direct")
	})
}

// A pace that was set too long by mistake must not block the outbox after it is corrected.
func TestLoweredPaceAppliesToWaitingItems(t *testing.T) {
	t.Parallel()
	for _, setting := range []string{"outbox_pace_ms", "send_pace_ms"} {
		t.Run(setting, func(t *testing.T) {
			t.Parallel()
			f := joinShared(t, cluster.Postgres, 1).withOutbox()
			f.set(settings{setting: time.Hour.Milliseconds()})
			f.deliver(f.ana, "first")
			second := f.enqueue(textTo(f.ana, "second"))
			f.waitFailure(f.enqueueExpiring(f.ana, "too late", "").ID, "expired", "OUTBOX_EXPIRED") // the owner has looked at the outbox
			// Another node shows the reason "account" until the owner has stored the state READY.
			f.waitItem(second.ID, "queued pace")
			f.set(settings{setting: 0})
			f.sendVia(f.node, "POST", "/send", f.c, textTo(f.addPhone("Ben"), "direct"))
			f.waitItem(second.ID, "sent")
		})
	}
}

// A direct send gets the next turn of send_pace_ms, without asking to wait, although the outbox would use every turn for a minute.
func TestDirectSendGoesAheadOfTheOutbox(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox()
	const pace = 2 * time.Second
	f.set(settings{"send_pace_ms": pace.Milliseconds()})
	f.closeHours()
	var last cluster.OutboxItem
	for range testwait.Timeout / pace {
		last = f.enqueue(textTo(f.ana, "queued", object{"tag": "backlog"}))
	}
	start := time.Now()
	f.openHours()
	testwait.Eventually(t, "the first item", func() bool { return len(f.inbox(f.ana)) > 0 })
	f.sendVia(f.node, "POST", "/send", f.c, textTo(f.ana, "direct"))
	if elapsed := time.Since(start); elapsed < pace {
		t.Errorf("the direct send finished after %v, want it to keep the pace of %v", elapsed, pace)
	}
	f.wantItem(last.ID, "queued")
	f.call("DELETE", "/outbox?tag=backlog", nil, http.StatusOK, nil)
}
