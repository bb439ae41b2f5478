package endtoend_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
)

// upgradeWithOutboxItems runs a single node with each program in turn. Each program leaves sent and queued items of every message type.
// The next one must replay their requests, and send each queued item once.
func upgradeWithOutboxItems(t *testing.T, store string, programs ...string) {
	f := startForStoredData(t, store, programs[0]).withOutbox()
	received := f.receiveDocument()
	messages := slices.Concat(f.basicMessages(received), f.richMessages())

	asItems := func(prefix string) (requests []keyedRequest) {
		for _, r := range messages {
			requests = append(requests, keyedRequest{prefix + r.key, "POST", "/outbox", r.body})
		}
		return requests
	}
	waitSent := func(results map[string]keyedResult) {
		for key, item := range results {
			item.MessageID = f.waitItem(item.ID, "sent").MessageID
			results[key] = item
			f.waitInbox(item.MessageID, func(m *phone.Message) bool { return m.Copies == 1 && m.Problem == "" })
		}
	}

	scheduled := []keyedRequest{{"scheduled", "POST", "/outbox",
		textTo(f.ana, "later", nextWeek(), object{"expires_at": time.Now().AddDate(0, 0, 8), "tag": "reminders"})}}
	scheduledResults := f.performAll(f.node, scheduled)

	sent := asItems("sent-")
	sentResults := f.performAll(f.node, sent)
	waitSent(sentResults)

	for round, program := range programs[1:] {
		f.closeHours()
		queued := asItems(fmt.Sprint("queued-", round, "-"))
		queuedResults := f.performAll(f.node, queued)

		f.restartAs(program)
		f.wantReplays(f.node, scheduled, scheduledResults)
		f.wantReplays(f.node, sent, sentResults)
		f.wantReplays(f.node, queued, queuedResults)

		f.openHours()
		waitSent(queuedResults)
		sent = queued
		sentResults = queuedResults
	}
	f.wantNoViolations(0)
}
