package endtoend_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"session-manager/bench/testkit"
)

// settle checks the invariants after a transition.
func (y *workingYear) settle() {
	defer y.checkErased() // also after another failure

	y.checkState("READY")
	y.checkWebhooks(inOrder)
	y.checkGap()
	y.checkOutbox()
	y.checkReceivers(inOrder)
	y.arrival = arrivesNow
}

// await waits until got returns want.
func (y *workingYear) await(what, want string, got func() string) {
	y.t.Helper()
	y.must(testkit.Await(waitCtx(y.t), what+": want "+want, func(context.Context) (bool, string, error) {
		seen := got()
		return seen == want, seen, nil
	}))
}

func inOrder(texts []string) string { return fmt.Sprint(texts) }

// inAnyOrder is for the end of an outage, when a later event may be the first to get through.
func inAnyOrder(texts []string) string { return fmt.Sprint(slices.Sorted(slices.Values(texts))) }

// checkReceivers checks that each message has reached each receiver once.
func (y *workingYear) checkReceivers(format func([]string) string) {
	y.checkWebhooks(format)
	for _, c := range y.customers {
		known := len(y.delivered[c].forBot)
		y.await("the bot's new texts from "+y.names[c], inOrder(c.forBot[known:]), func() string {
			return inOrder(y.bot.texts(c.number)[known:])
		})
		y.checkDesk(c)
		y.delivered[c] = *c
	}
}

// checkWebhooks compares the texts since its last call.
func (y *workingYear) checkWebhooks(format func([]string) string) {
	for _, e := range y.endpoints {
		for _, c := range y.customers {
			// The Cloud API's format can't mark a message as history, so a bot would answer it again.
			want := slices.DeleteFunc(slices.Clone(c.forWebhooks), func(text string) bool { return e.format == "cloud" && text == y.answered })
			what := fmt.Sprintf("the %s webhook's new texts from %s", e.format, y.names[c])
			y.await(what, format(want), func() string { return format(e.from(c.number)) })
			e.forget(c.number, len(want))
		}
	}
	for _, c := range y.customers {
		c.forWebhooks = nil
	}

	for _, e := range slices.Concat(y.endpoints, y.formerEndpoints) {
		e.wantNoTexts()
	}
}

// loseUndelivered records that no receiver gets what has happened in a customer's chat since the last checkReceivers.
func (y *workingYear) loseUndelivered(c *customer) {
	c.forWebhooks = nil
	c.forBot = y.delivered[c].forBot
	c.desk = y.delivered[c].desk
	c.noReceipt = nil
}

// checkGap checks what the account says about the time in which it was unlinked.
func (y *workingYear) checkGap() {
	switch y.arrival {
	case arrivesAtRelink:
		y.await("last_gap", fmt.Sprint("recovered with ", y.written), y.lastGap)
	case optOutArrives:
		y.await("last_gap", "skipped", y.lastGap)
	}
}

func (y *workingYear) lastGap() string {
	var session struct {
		Gap *struct {
			State    string
			Messages int
		} `json:"last_gap"`
	}
	y.call("GET", "/session", nil, http.StatusOK, &session)

	switch gap := session.Gap; {
	case gap == nil:
		return "none"
	case gap.State == "recovered":
		return fmt.Sprint("recovered with ", gap.Messages)
	default:
		return gap.State
	}
}

type webhookHealth struct {
	ID, Format string
	Expired    int
}

func (y *workingYear) webhookHealth() []webhookHealth {
	var list struct{ Webhooks []webhookHealth }
	y.call("GET", "/webhooks", nil, http.StatusOK, &list)
	for i, w := range list.Webhooks {
		y.call("GET", "/webhooks/"+w.ID, nil, http.StatusOK, &list.Webhooks[i])
	}
	return list.Webhooks
}

// checkExpired checks that each webhook counts at least the messages that it has lost. It counts other events too.
func (y *workingYear) checkExpired(before []webhookHealth) {
	for i, w := range y.webhookHealth() {
		name := w.Format + " webhook"
		lost := y.written
		if w.ID == y.bot.webhook.ID {
			name = "bot"
			lost = 0
			for _, c := range y.customers {
				lost += len(c.forBot) - len(y.delivered[c].forBot)
			}
		}

		if reported := w.Expired - before[i].Expired; reported < lost {
			y.t.Errorf("the %s has lost %d messages, but only %d more events count as expired", name, lost, reported)
		}
	}
}

// checkBacklog checks that the account's queue has at least the messages that wait for its receivers.
func (y *workingYear) checkBacklog() {
	y.await("the least queue.events", fmt.Sprint(y.written), func() string {
		var session struct{ Queue struct{ Events int } }
		y.call("GET", "/session", nil, http.StatusOK, &session)
		return fmt.Sprint(min(session.Queue.Events, y.written))
	})
}

// checkOutbox checks that each queued offer was sent once, or has failed for the true reason.
func (y *workingYear) checkOutbox() {
	for _, c := range y.customers {
		switch item, ok := y.queued[c]; {
		case !ok:
		case y.arrival == neverArrives:
			y.waitItem(item.id, "failed OUTBOX_NUMBER_CHANGED")
		case c.optedOut:
			y.waitItem(item.id, "failed RECIPIENT_OPTED_OUT")
		default:
			y.waitItem(item.id, "sent")
			c.gets(item.text, "outbox")
		}
		y.wantChat(c.number, c.shown...)

		y.await(y.names[c]+" has opted out", fmt.Sprint(c.optedOut), func() string {
			status, _, err := y.do(y.node, "GET", "/opt-outs/"+c.number, y.c)
			y.must(err)
			return fmt.Sprint(status == http.StatusOK)
		})
	}
	clear(y.queued)
}

// checkErased searches the database for what was erased.
func (y *workingYear) checkErased() {
	if len(y.erased) == 0 {
		return
	}
	content := dump(waitCtx(y.t), y.t, y.Store.URL())

	found := map[string][]string{}
	for _, text := range y.erased {
		asBytes := strings.Trim(fmt.Sprint([]byte(text)), "[]") // as dump prints a binary column
		for row := range strings.Lines(content) {
			table, _, _ := strings.Cut(row, " ")
			if (strings.Contains(row, text) || strings.Contains(row, asBytes)) && !slices.Contains(found[table], text) {
				found[table] = append(found[table], text)
			}
		}
	}
	if len(found) > 0 {
		y.t.Fatalf("these tables have erased data: %q", found)
	}
}

// checkNothingInherited checks that a new tenant sees nothing of the former one.
func (y *workingYear) checkNothingInherited() {
	traces := append(slices.Clone(y.erased), dayGoodbye, y.bot.webhook.ID)
	for c, name := range y.names {
		traces = append(traces, c.number, name)
	}

	for _, path := range []string{"/session", "/session/settings", "/chats", "/contacts", "/lids", "/outbox", "/opt-outs", "/webhooks"} {
		body := y.call("GET", path, nil, http.StatusOK, nil)
		if slices.ContainsFunc(traces, func(trace string) bool { return strings.Contains(body, trace) }) {
			y.t.Fatalf("GET %s shows the former tenant's data: %s", path, body)
		}
	}
	if gap := y.lastGap(); gap != "none" {
		y.t.Fatalf("the new tenant's last_gap is %s", gap)
	}

	var overview overviewResponse
	y.call("GET", "/overview", nil, http.StatusOK, &overview)
	for _, hour := range overview.Messages {
		if hour != (messageCounts{}) {
			y.t.Errorf("the new tenant's overview counts the former one's messages: %+v", hour)
		}
	}
}

// checkState checks that the account, the list, the overview and the last status event agree on a state.
func (y *workingYear) checkState(state string) {
	const format = "account %s, list %v, overview %v, event %s"
	type session struct{ State string }

	y.await("the state", fmt.Sprintf(format, state, []session{{state}}, map[string]int{state: 1}, state), func() string {
		var account session
		var list struct{ Sessions []session }
		var overview overviewResponse
		y.call("GET", "/session", nil, http.StatusOK, &account)
		y.mustDo(y.node, "GET", "/sessions?state="+state, 0, nil, http.StatusOK, &list)
		y.call("GET", "/overview", nil, http.StatusOK, &overview)
		return fmt.Sprintf(format, account.State, list.Sessions, overview.Accounts.States, y.lastStatus())
	})
}

// lastStatus returns the state in the last session.status, even if that has expired. It reads the database, because a stream has no end.
func (y *workingYear) lastStatus() string {
	db := openDatabase(y.t, y.Store.URL())
	defer db.Close()

	const query = "SELECT payload FROM events WHERE event = 'session.status' ORDER BY sequence DESC LIMIT 1"
	for _, payload := range column(waitCtx(y.t), y.t, db, query) {
		y.must(json.Unmarshal([]byte(payload), &y.status))
	}
	return y.status.State
}
