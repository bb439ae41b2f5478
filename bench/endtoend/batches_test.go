package endtoend_test

import (
	"context"
	"encoding/csv"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

type batch struct {
	Tag        string
	Paused     bool
	Counts     map[string]int
	Errors     map[string]int
	WaitingFor string     `json:"waiting_for"`
	FinishAt   *time.Time `json:"estimated_finish_at"`
	Warning    string
}

func batchPath(tag string) string { return "/batches/" + url.PathEscape(tag) }

func (f *outboxFixture) batch(tag string) (b batch) {
	f.t.Helper()
	f.call("GET", batchPath(tag), nil, http.StatusOK, &b)
	return b
}

func (f *outboxFixture) changeBatch(tag string, change object) (b batch) {
	f.t.Helper()
	f.call("PATCH", batchPath(tag), change, http.StatusOK, &b)
	return b
}

// waitCounts waits until a batch has exactly these counts other than zero.
func (f *outboxFixture) waitCounts(tag string, want map[string]int) (b batch) {
	f.t.Helper()
	f.must(testkit.Await(testCtx(f.t), fmt.Sprint("the counts ", want), func(context.Context) (bool, string, error) {
		b = f.batch(tag)
		maps.DeleteFunc(b.Counts, func(_ string, n int) bool { return n == 0 })
		return maps.Equal(b.Counts, want), fmt.Sprint(b.Counts), nil
	}))
	return b
}

// recipients returns the recipients of the items that a query selects. It reads them in several pages.
func (f *outboxFixture) recipients(query string) (numbers []string) {
	f.t.Helper()
	for cursor := ""; ; {
		var page struct {
			Items []cluster.OutboxItem
			Next  string `json:"next_cursor"`
		}
		f.call("GET", "/outbox?limit=7&"+query+"&cursor="+cursor, nil, http.StatusOK, &page)
		for _, item := range page.Items {
			numbers = append(numbers, item.To)
		}
		if cursor = page.Next; cursor == "" {
			return numbers
		}
	}
}

// csv returns the rows of the items that a query selects, by column.
func (f *outboxFixture) csv(query string) (rows []map[string]string) {
	f.t.Helper()
	text, hasMark := strings.CutPrefix(f.call("GET", "/outbox?format=csv&"+query, nil, http.StatusOK, nil), "\uFEFF")
	reader := csv.NewReader(strings.NewReader(text))
	if strings.Contains(query, "separator=semicolon") {
		reader.Comma = ';'
	}
	records, err := reader.ReadAll()
	if err != nil || !hasMark {
		f.t.Fatalf("got %q, want CSV with a byte order mark: %v", text, err)
	}

	for _, record := range records[1:] {
		row := make(map[string]string)
		for i, name := range records[0] {
			row[name] = record[i]
		}
		rows = append(rows, row)
	}
	return rows
}

func TestBatchCountsWhatThePhonesSaw(t *testing.T) {
	t.Parallel()
	const tag = "offers"
	size := 60
	if testbin.All() {
		size = 300
	}
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres}).withOutbox()
	f.set(settings{"opt_out_keywords": []string{"stop"}, "outbox_pace_ms": 20})

	f.closeHours()
	var people, unknown []string
	for i := range size {
		number := fmt.Sprint(5491199990000 + i)
		if i%20 == 19 {
			unknown = append(unknown, number)
		} else {
			number = f.addPhone("Customer")
			people = append(people, number)
		}
		f.enqueue(textTo(number, "Hello "+number, object{"tag": tag}))
	}
	f.openHours()

	// Each owner is killed while it sends, when the latest receipts are still in its memory.
	killOwnerAt := func(person string) {
		f.wantChat(person, "Hello "+person)
		owner := f.owner(f.c)
		f.node = f.nonOwner(f.c)
		f.failOver()
		f.must(owner.Start(testCtx(t)))
	}
	killOwnerAt(people[size/10])

	paused := f.changeBatch(tag, object{"paused": true})
	last := people[len(people)-1]
	f.deliver(last, "Your order has shipped") // the owner has had turns since the pause

	// An item still fails if the lookup of its unknown number began before the pause.
	unsent := func(b batch) int { return b.Counts["queued"] + b.Counts["failed"] }
	if after := f.batch(tag); !after.Paused || unsent(after) < unsent(paused) || after.WaitingFor != "paused" {
		t.Errorf("the paused batch %+v has become %+v", paused, after)
	}
	f.changeBatch(tag, object{"paused": false})
	killOwnerAt(people[size*2/3])

	results := map[string][]string{"delivered": people}
	for i, person := range people {
		want := []string{"Hello " + person}
		if person == last {
			want = slices.Insert(want, 0, "Your order has shipped")
		}
		shown := f.wantChat(person, want...)

		if i%2 == 0 {
			f.must(f.Emulator.Read(waitCtx(t), person, phone.ReadRequest{IDs: []string{shown[len(shown)-1].ID}}))
			results["read"] = append(results["read"], person)
		}
		if i%6 == 0 {
			f.hear(person, "Stop!")
			results["opted_out"] = append(results["opted_out"], person)
		}
		if i%4 == 0 {
			f.hear(person, "How much is it?")
			results["answered"] = append(results["answered"], person)
		}
	}

	want := map[string]int{"sent": len(people), "failed": len(unknown)}
	for result, numbers := range results {
		want[result] = len(numbers)
	}
	if b := f.waitCounts(tag, want); !maps.Equal(b.Errors, map[string]int{"NOT_ON_WHATSAPP": len(unknown)}) || b.FinishAt != nil {
		t.Errorf("got %+v, want a finished batch with %d unknown numbers", b, len(unknown))
	}
	for result, numbers := range results {
		if got := f.recipients("tag=" + tag + "&result=" + result); !slices.Equal(got, numbers) {
			t.Errorf("%s: got %v, want %v", result, got, numbers)
		}
	}
	if got := f.recipients("error=NOT_ON_WHATSAPP"); !slices.Equal(got, unknown) {
		t.Errorf("the items for %v have failed, want %v", got, unknown)
	}

	rows := f.csv("tag=" + tag)
	if first := rows[0]; len(rows) != size || first["to"] != "'"+people[0] || first["ack_name"] != "READ" || first["answered_at"] == "" {
		t.Errorf("got %d rows that start with %v", len(rows), first)
	}
	f.waitEvent(f.c, func(e *envelope) bool { return e.Event == "message.sent" && e.Payload["tag"] == tag })
	f.wantNoViolations(0)
}

func TestBatchesWithAwkwardTags(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		tags := []string{"a/b", "a//b", "a/b/", "x/../a/b", "50% + más?", `=HYPERLINK("x")`, "<img src=x>"}
		for _, tag := range tags {
			f.enqueue(textTo(f.ana, tag+"\nand, \"more\"", object{"tag": tag}, nextWeek()))
		}

		for i, tag := range tags {
			if b := f.changeBatch(tag, object{"paused": true}); b.Tag != tag || !b.Paused || b.Counts["queued"] != 1 {
				t.Errorf("got %+v, want the paused batch %q", b, tag)
			}
			if n := strings.Count(f.call("GET", "/batches", nil, http.StatusOK, nil), `"paused":true`); n != i+1 {
				t.Errorf("after pausing %q, %d batches are paused", tag, n)
			}
		}

		var first, second struct {
			Batches []batch
			Next    string `json:"next_cursor"`
		}
		f.call("GET", "/batches?limit=4", nil, http.StatusOK, &first)
		f.call("GET", "/batches?limit=4&cursor="+first.Next, nil, http.StatusOK, &second)
		if len(first.Batches) != 4 || first.Batches[0].Tag != tags[6] || len(second.Batches) != 3 || second.Next != "" {
			t.Errorf("got the pages %+v and %+v", first, second)
		}

		row := f.csv("tag=" + url.QueryEscape(tags[5]))[0]
		if row["tag"] != "'"+tags[5] || row["text"] != "'"+tags[5]+"\nand, \"more\"" || row["waiting_for"] != "paused" {
			t.Errorf("got the row %q", row)
		}
	})
}

func TestBatchRoutesRejectMistakes(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	item := f.enqueue(textTo(f.ana, "later", object{"tag": "offers"}, nextWeek()))

	f.wantError("GET", "/batches/offerz", nil, http.StatusNotFound, "BATCH_NOT_FOUND")
	f.wantError("PATCH", "/batches/offerz", object{"paused": true}, http.StatusNotFound, "BATCH_NOT_FOUND")
	for _, body := range []object{{}, {"pause": true}, {"paused": ""}, {"paused": "maybe"}, {"expires_at": time.Now().Add(time.Hour)}} {
		f.wantError("PATCH", "/batches/offers", body, http.StatusBadRequest, "INVALID_REQUEST")
	}
	for _, query := range []string{
		"format=xls", "format=csv&limit=5", "format=csv&separator=pipe", "separator=semicolon", "result=seen", "error=a+b", "since=yesterday",
	} {
		f.wantError("GET", "/outbox?"+query, nil, http.StatusBadRequest, "INVALID_REQUEST")
	}
	for _, query := range []string{"tag=offers&to=", "tag=&to=" + f.ana, "to=" + f.ana + "&to=5491100000009"} {
		f.call("DELETE", "/outbox?"+query, nil, http.StatusBadRequest, nil)
	}
	f.wantItem(item.ID, "queued send_at")
}

func TestOutboxSelectsOnePersonsItems(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		ben := f.addPhone("Ben")
		f.enqueue(textTo(withoutNine(ben), "first", object{"tag": "a"}, nextWeek()))
		other := f.enqueue(textTo(f.ana, "other", object{"tag": "a"}, nextWeek()))
		lid := f.waitEventOf(f.c, f.hear(ben, "hi")).Payload["lid"].(string)
		f.enqueue(textTo(lid, "second", nextWeek()))

		for _, to := range []string{ben, "%2B" + ben, lid, ben[3:] + "&default_country=AR"} {
			if got := f.recipients("to=" + to); !slices.Equal(got, []string{withoutNine(ben), lid}) {
				t.Errorf("to=%s selects %v", to, got)
			}
		}
		for _, query := range []string{"tag=a&to=" + ben, "to=" + ben} {
			if got := f.call("DELETE", "/outbox?"+query, nil, http.StatusOK, nil); got != `{"canceled":1}` {
				t.Errorf("%s: got %s", query, got)
			}
		}
		if item := f.item(other.ID); item.State != "queued" || item.Content == nil || item.Content.Text != "other" {
			t.Errorf("got %+v, want the queued item with its text", item)
		}
	})
}

func TestBatchBeyondTheLimitOnNewChatsIsReported(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		known := f.addPhone("Known")
		f.hear(known, "hi")
		f.set(settings{"new_chats_per_day": 2})
		var warnings []string
		for _, to := range []string{f.addPhone("A"), f.addPhone("B"), known, f.addPhone("C"), f.addPhone("D")} {
			warnings = append(warnings, f.enqueue(textTo(to, "offer", object{"tag": "offers"})).Warning)
			// An item in flight would count both as a new chat and as waiting.
			f.waitBody(f.c, "/batches/offers", fmt.Sprintf(`"sent":%d`, min(len(warnings), 3)))
		}
		if want := []string{"", "", "", "MAY_EXPIRE", "MAY_EXPIRE"}; !slices.Equal(warnings, want) {
			t.Errorf("got the warnings %q, want %q", warnings, want)
		}

		f.waitBody(f.c, "/batches/offers", `"sent":3`, `"waiting_for":"new_chat_limit"`, `"warning":"MAY_EXPIRE"`)
		f.waitBody(f.c, "/overview", `"tag":null,"waiting":2,"waiting_for":"new_chat_limit","until":"2`, `"expiring_batches":{"total":1`,
			`"tag":"offers","waiting":2,"waiting_for":"new_chat_limit"`)

		extended := f.changeBatch("offers", object{"expires_at": time.Now().Add(72 * time.Hour)})
		if extended.Warning != "" || extended.FinishAt == nil || (time.Until(*extended.FinishAt)-24*time.Hour).Abs() > time.Hour {
			t.Errorf("got %+v, want it to finish tomorrow", extended)
		}
		f.waitBody(f.c, "/overview", `"expiring_batches":{"total":0`)

		// Once the limit is raised, the items that it has held only wait for the pace.
		f.set(settings{"new_chats_per_day": 10, "outbox_pace_ms": 600_000})
		f.waitBody(f.c, "/batches/offers", `"sent":4`, `"waiting_for":"pace"`)
		f.waitBody(f.c, "/overview", `"paused_outboxes":{"total":0`)
	})
}

func TestOverviewReportsEveryPauseAndFailure(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		const none = `"paused_outboxes":{"total":0`
		f.closeHours()
		item := f.enqueue(textTo(f.ana, "offer", object{"tag": "offers", "expires_at": time.Now().Add(time.Hour)}))
		if item.Warning != "MAY_EXPIRE" {
			t.Errorf("an item that expires before the sending hours has the warning %q", item.Warning)
		}
		f.waitBody(f.c, "/overview", `"tag":null,"waiting":1,"waiting_for":"sending_hours"`, `"expiring_batches":{"total":1`)

		f.changeBatch("offers", object{"paused": true})
		f.openHours()
		f.waitBody(f.c, "/overview", `"paused_outboxes":{"total":1`, `"tag":"offers","waiting":1,"waiting_for":"paused"`)

		f.changeBatch("offers", object{"expires_at": time.Now().Add(3 * time.Second)})
		f.waitFailure(item.ID, "expired", "OUTBOX_EXPIRED")
		f.wantChat(f.ana)
		f.waitBody(f.c, "/overview", none, `"failed":1,"last_error_code":"OUTBOX_EXPIRED"`)

		stranger := f.addPhone("Stranger")
		f.inject(fault.Fault{Kind: fault.Nack, Code: 463, Count: 1})
		f.wantError("POST", "/send", textTo(stranger, "hello"), http.StatusForbidden, "RECIPIENT_REFUSED")
		f.waitBody(f.c, "/overview", `"waiting_for":"restriction"`, `"failed":2,"last_error_code":"RECIPIENT_REFUSED"`)

		const rejection = `"error":{"code":"RECIPIENT_REFUSED"`
		f.waitBody(f.c, "/chats/"+stranger+"/messages", rejection, `"whatsapp_code":463`)
		var chat struct{ Messages []struct{ ID string } }
		f.call("GET", "/chats/"+stranger+"/messages", nil, http.StatusOK, &chat)
		f.waitBody(f.c, "/sends/"+chat.Messages[0].ID, `"state":"failed"`, rejection)
	})
}
