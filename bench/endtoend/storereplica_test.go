package endtoend_test

import (
	"net/http"
	"strings"
	"sync"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/postgres"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// The primary loses its standby, commits some requests locally, and dies. None of them may have been reported as done, because the promoted
// standby doesn't have them. The former primary then boots again, and must be ignored.
func TestRetriesAreNotAcknowledgedFromUnreplicatedRows(t *testing.T) {
	t.Parallel()
	testbin.Slow(t)
	primary, standby := postgres.StartPair(t)
	f := startCluster(t, 5, cluster.Options{Nodes: 2, Store: postgres.ClusterURL(primary, standby)}).withOutbox()
	scheduled := f.enqueue(textTo(f.ana, "canceled", nextWeek()))

	// Each request has its own account, so that none waits for the locks of another.
	requests := []struct{ method, path, body string }{
		{"DELETE", "/outbox/" + scheduled.ID, ""},
		{"POST", "/outbox", string(f.marshal(textTo(f.ana, "queued")))},
		{"POST", "/send", string(f.marshal(textTo(f.ana, "sent")))},
		{"PUT", "/opt-outs/" + f.ana, ""},
	}
	receiver := f.accounts[len(requests)]
	try := func(i int) (status int) {
		status, _, err := f.doBody(f.node, requests[i].method, requests[i].path, f.accounts[i], requests[i].body, "Idempotency-Key", "once")
		if err != nil {
			t.Error(err)
		}
		return status
	}

	standby.Stop()
	var callers sync.WaitGroup
	for i, r := range requests {
		callers.Go(func() {
			for attempt := 1; attempt <= 2; attempt++ {
				if status := try(i); status < http.StatusBadGateway {
					t.Errorf("attempt %d of %s %s got %d without a standby", attempt, r.method, r.path, status)
				}
			}
		})
	}
	incoming := f.sendInbound(receiver, "incoming")
	callers.Wait()
	if shown := f.inbox(f.ana); len(shown) > 0 {
		t.Errorf("%d messages were sent without a standby", len(shown))
	}

	primary.Kill()
	f.must(standby.Run(waitCtx(t)))
	f.must(standby.Promote(waitCtx(t)))
	f.must(primary.Run(waitCtx(t)))
	for i, r := range requests {
		testwait.Eventually(t, r.path+" to succeed", func() bool { return try(i) < http.StatusMultipleChoices })
	}

	f.must(f.WaitShownOnce(waitCtx(t), f.ana, "queued"))
	f.must(f.WaitShownOnce(waitCtx(t), f.ana, "sent"))
	f.waitAcked(receiver, incoming)
	testwait.Eventually(t, "the incoming message in its chat", func() bool {
		_, chat, _ := f.do(f.node, "GET", "/chats/"+f.ana+"/messages", receiver)
		return strings.Contains(chat, incoming)
	})
	f.wantNoViolations(0)
}
