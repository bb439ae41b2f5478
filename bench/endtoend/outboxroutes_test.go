package endtoend_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

func TestOutboxSendsAnItemAndReportsIt(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		item := f.enqueue(textTo("+"+f.ana, "now", object{"tag": "reminders", "callback_data": "order-7"}))
		if item.State != "queued" || item.To != "+"+f.ana || item.Tag != "reminders" || item.MessageID != "" || item.Error != nil ||
			item.ExpiresAt.Sub(item.SendAt) != 24*time.Hour {
			t.Errorf("got the item %+v", item)
		}
		sent := f.waitItem(item.ID, "sent")
		if shown := f.wantChat(f.ana, "now")[0]; shown.ID != sent.MessageID || summarize(sent) != "sent" {
			t.Errorf("got the item %+v for the message %s", sent, shown.ID)
		}
		f.wantEvent(f.c, sent.MessageID, "message.sent", map[string]string{"outbox_id": item.ID, "callback_data": "order-7"})
		f.waitBody(f.c, "/sends/"+sent.MessageID, `"state":"delivered"`)
		f.wantError("DELETE", "/outbox/"+item.ID, nil, http.StatusConflict, "OUTBOX_ALREADY_SENT")

		direct := f.sendVia(f.node, "POST", "/send", f.c, textTo(f.ana, "direct"))
		if id, ok := f.waitEventOf(f.c, direct).Payload["outbox_id"]; ok {
			t.Errorf("message.sent of a direct send has the outbox_id %v", id)
		}

		distant := f.enqueue(textTo(f.ana, "next week", nextWeek()))
		sendAt := nowInArgentina().Add(time.Second).Truncate(time.Millisecond)
		soon := f.waitItem(f.enqueue(textTo(f.ana, "soon", object{"send_at": sendAt})).ID, "sent")
		if at := f.wantChat(f.ana, "now", "direct", "soon")[2].At; at.Before(sendAt) || !soon.SendAt.Equal(sendAt) {
			t.Errorf("the item with send_at %v arrived at %v, want no earlier than %v", soon.SendAt, at, sendAt)
		}
		f.wantItem(distant.ID, "queued send_at")
	})
}

// listItems returns the IDs of all items that match a query. It requests them two at a time.
func (f *outboxFixture) listItems(query string) (ids []string) {
	f.t.Helper()
	for cursor := ""; ; {
		var page struct {
			Items []cluster.OutboxItem
			Next  string `json:"next_cursor"`
		}
		if response := f.call("GET", "/outbox?limit=2"+query+cursor, nil, http.StatusOK, &page); len(page.Items) > 2 {
			f.t.Fatalf("got %s, want at most 2 items", response)
		}
		for _, item := range page.Items {
			ids = append(ids, item.ID)
		}
		if page.Next == "" {
			return ids
		}
		cursor = "&cursor=" + url.QueryEscape(page.Next)
	}
}

func (f *outboxFixture) wantItems(query string, want ...string) {
	f.t.Helper()
	if got := f.listItems(query); !slices.Equal(got, want) {
		f.t.Errorf("items with %q: got %q, want %q", query, got, want)
	}
}

func TestOutboxListsAndCancelsItems(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		const tag = "turnos de mañana"
		byTag := "tag=" + url.QueryEscape(tag)
		sent := f.waitItem(f.enqueue(textTo(f.ana, "sent", object{"tag": tag})).ID, "sent").ID
		f.closeHours()
		var ids []string
		for i, tag := range []string{tag, "other", tag, "other"} {
			ids = append(ids, f.enqueue(textTo(f.ana, fmt.Sprint(i), object{"tag": tag})).ID)
		}
		f.wantItems("", append([]string{sent}, ids...)...)
		f.wantItems("&state=queued", ids...)
		f.wantItems("&"+byTag, sent, ids[0], ids[2])
		f.wantItems("&state=sent&"+byTag, sent)
		f.wantError("GET", "/outbox?state=lost", nil, http.StatusBadRequest, "INVALID_REQUEST")

		for range 2 {
			var canceled cluster.OutboxItem
			if response := f.call("DELETE", "/outbox/"+ids[1], nil, http.StatusOK, &canceled); summarize(canceled) != "canceled" {
				t.Errorf("got %s, want a canceled item", response)
			}
		}
		f.wantError("DELETE", "/outbox", nil, http.StatusBadRequest, "INVALID_REQUEST")
		for _, want := range []int{2, 0} {
			var got struct{ Canceled int }
			if f.call("DELETE", "/outbox?"+byTag, nil, http.StatusOK, &got); got.Canceled != want {
				t.Errorf("canceled %d items by tag, want %d", got.Canceled, want)
			}
		}
		f.openHours()
		f.wantChat(f.ana, "sent", "3")
		f.wantItems("&state=canceled", ids[:3]...)
		if events := f.eventsSoFar("outbox.failed"); len(events) > 0 {
			t.Errorf("canceled items were reported as failed: %v", events)
		}
	})
}

func TestOutboxBelongsToOneAccount(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 2).withOutbox()
	other := &outboxFixture{f.fixture, f.accounts[1], f.node}
	body := f.marshal(textTo(f.ana, "hola", nextWeek(), object{"tag": "shared"}))
	item := f.accepted(f.post(f.node, "/outbox", body, "Idempotency-Key", "shared"))
	for _, method := range []string{"GET", "DELETE"} {
		other.wantError(method, "/outbox/"+item.ID, nil, http.StatusNotFound, "OUTBOX_ITEM_NOT_FOUND")
	}
	other.wantItems("", other.accepted(other.post(f.node, "/outbox", body, "Idempotency-Key", "shared")).ID)
	other.call("DELETE", "/outbox?tag=shared", nil, http.StatusOK, nil)
	f.wantItem(item.ID, "queued")

	f.call("PUT", "/opt-outs/"+f.ana, nil, http.StatusOK, nil)
	other.wantOptOuts()
	other.deliver(f.ana, "from the other account")

	missing := &outboxFixture{f.fixture, newAccountID(), f.node}
	missing.wantError("POST", "/outbox", textTo(f.ana, "hola"), http.StatusNotFound, "SESSION_NOT_FOUND")
	missing.wantError("PUT", "/opt-outs/"+f.ana, nil, http.StatusNotFound, "SESSION_NOT_FOUND")
	missing.wantError("GET", "/session/limits", nil, http.StatusNotFound, "SESSION_NOT_FOUND")
	if created := f.getAccount(f.node, missing.c); created != nil {
		t.Errorf("the rejected requests created the account %+v", created)
	}
}

func TestOutboxRejectsInvalidItemsAtOnce(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox()
	now, onlyOption := time.Now(), object{"name": "Day?", "options": []string{"Monday"}}
	with := func(fields object) object { return textTo(f.ana, "hola", fields) }
	for name, row := range map[string]struct {
		body   object
		status int
		code   string
	}{
		"no recipient":           {object{"message": "hola"}, 400, "INVALID_REQUEST"},
		"no text":                {object{"to": f.ana}, 400, "INVALID_REQUEST"},
		"invalid recipient":      {textTo("Ana", "hola"), 400, "INVALID_RECIPIENT"},
		"long text":              {textTo(f.ana, strings.Repeat("a", 65_537)), 400, "TEXT_TOO_LONG"},
		"send_at without offset": {with(object{"send_at": now.Add(time.Hour).Format("2006-01-02T15:04:05")}), 400, "INVALID_REQUEST"},
		"send_at in 91 days":     {with(object{"send_at": now.Add(91 * 24 * time.Hour)}), 400, "INVALID_REQUEST"},
		"expires before send_at": {with(object{"send_at": now.Add(2 * time.Hour), "expires_at": now.Add(time.Hour)}), 400, "INVALID_REQUEST"},
		"already expired":        {with(object{"expires_at": now.Add(-time.Minute)}), 400, "INVALID_REQUEST"},
		"long tag":               {with(object{"tag": strings.Repeat("a", 129)}), 400, "INVALID_REQUEST"},
		"tag with a line break":  {with(object{"tag": "a\nb"}), 400, "INVALID_REQUEST"},
		"poll with one option":   {object{"to": f.ana, "type": "poll", "poll": onlyOption}, 400, "INVALID_REQUEST"},
		"album with one item":    {albumOf(f.ana, 1), 400, "INVALID_REQUEST"},
		"URL that isn't HTTP":    {object{"to": f.ana, "type": "image", "file": object{"url": "not a URL"}}, 400, "INVALID_REQUEST"},
		"damaged picture":        {f.fileRequest("image", []byte("not a picture")), 415, "MEDIA_UNSUPPORTED"},
		"buttons":                {with(object{"type": "buttons"}), 400, "NOT_DELIVERED_BY_WHATSAPP"},
	} {
		f.subtest(name, func(sub *fixture) {
			(&outboxFixture{sub, f.c, f.node}).wantError("POST", "/outbox", row.body, row.status, row.code)
		})
	}
	large := f.upload(f.node, "large", map[string]string{"to": f.ana, "type": "document"}, make([]byte, 16<<20+1))
	if large.status != http.StatusRequestEntityTooLarge || !bytes.Contains(large.body, []byte("MEDIA_TOO_LARGE")) {
		t.Errorf("a file of over 16 MiB: got %d %s, want 413", large.status, large.body)
	}
	f.wantItems("", f.enqueue(with(object{"send_at": now.Add(89 * 24 * time.Hour), "tag": strings.Repeat("ñ", 128)})).ID)
}

// The test isn't parallel, because beside other clusters its writes of 16 MiB exceed the database's time limit.
func TestOutboxLimitsItsFiles(t *testing.T) {
	testbin.Slow(t)
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			f := startCluster(t, 1, cluster.Options{Nodes: 1, Store: store}).withOutbox()
			f.closeHours()
			const fitting = 16 // files of the largest size
			file := func(n int) []byte { return bytes.Repeat(document(n), 8) }
			upload := func(key string, n int) rawResponse {
				return f.upload(f.node, key, map[string]string{"to": f.ana, "type": "document", "tag": "large"}, file(n))
			}
			for n := range fitting {
				f.accepted(upload(fmt.Sprint(n), n))
			}
			full := upload("extra", fitting)
			if full.status != http.StatusTooManyRequests || !bytes.Contains(full.body, []byte("OUTBOX_FULL")) ||
				full.header.Get("Retry-After") == "" {
				t.Errorf("got %d %s with the headers %v, want OUTBOX_FULL with Retry-After", full.status, full.body, full.header)
			}
			f.accepted(upload("again", 0)) // a file that is already stored needs no space
			f.call("DELETE", "/outbox?tag=large", nil, http.StatusOK, nil)
			item := f.accepted(upload("extra", fitting))
			f.openHours()
			f.wantBytes(f.waitFile(f.waitItem(item.ID, "sent").MessageID), file(fitting))
		})
	}
}

func TestOutboxIsIdempotent(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		post := func(n *cluster.Node, path, key string, body object) rawResponse {
			t.Helper()
			return f.post(n, path, f.marshal(body), "Idempotency-Key", key)
		}
		isReplay := func(r rawResponse) bool { return r.header.Get("Idempotent-Replayed") == "true" }
		body := textTo(f.ana, "hola")
		first := post(f.node, "/outbox", "one", body)
		item := f.waitItem(f.accepted(first).ID, "sent")
		for _, n := range f.Nodes() {
			again := post(n, "/outbox", "one", body)
			if got := f.accepted(again); got.ID != item.ID || got.State != "sent" || !isReplay(again) || isReplay(first) {
				t.Errorf("%s: got %s with the headers %v, want a replay of %s", n.Name(), again.body, again.header, item.ID)
			}
		}
		for _, other := range []object{textTo(f.ana, "chau"), textTo(f.ana, "hola", nextWeek()), textTo(f.ana, "hola", object{"tag": "a"})} {
			if r := post(f.node, "/outbox", "one", other); r.status != http.StatusUnprocessableEntity {
				t.Errorf("%v under the same key: got %d %s, want 422", other, r.status, r.body)
			}
		}

		// The keys of /send and of the outbox are separate, whichever comes first.
		for _, key := range []string{"one", "two", item.ID} {
			if r := post(f.node, "/send", key, body); r.status != http.StatusOK || isReplay(r) {
				t.Errorf("/send with the key %s: got %d %s with the headers %v, want a new message", key, r.status, r.body, r.header)
			}
		}
		f.waitItem(f.accepted(post(f.node, "/outbox", "two", body)).ID, "sent")
		f.wantChat(f.ana, slices.Repeat([]string{"hola"}, 5)...)

		// A retry doesn't revive a canceled item, and wins over a check that would now reject the request.
		scheduled := textTo(f.ana, "later", nextWeek())
		id := f.accepted(post(f.node, "/outbox", "three", scheduled)).ID
		f.call("DELETE", "/outbox/"+id, nil, http.StatusOK, nil)
		f.call("PUT", "/opt-outs/"+f.ana, nil, http.StatusOK, nil)
		if got := f.accepted(post(f.node, "/outbox", "three", scheduled)); got.ID != id || got.State != "canceled" {
			t.Errorf("got %+v, want the canceled item %s", got, id)
		}
	})
}
