package endtoend_test

import (
	"bufio"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// requestHistoryRoutes requests the routes that ask the phone for messages. The account must have sent a message.
func (f *fixture) requestHistoryRoutes(n *cluster.Node, c ownership.Cliente) {
	f.t.Helper()
	readable := f.receive(c, f.ana, phone.SendRequest{To: cluster.NumberOf(c), Text: "hello"})
	f.requestHistory(n, c, object{"before": readable})
	f.mustDo(n, "POST", "/messages/"+f.receiveUnreadable(c)+"/recover", c, object{"chat": f.ana}, http.StatusAccepted, nil)
	f.wantRejection(n, "/messages/"+readable+"/recover", c, object{"chat": f.ana}, http.StatusConflict, "MESSAGE_READABLE")
	f.wantRejection(n, "/messages/UNKNOWN/recover", c, object{"chat": f.ana}, http.StatusNotFound, "MESSAGE_NOT_FOUND")
}

// requestHistory requests older messages of the chat with Ana, and returns the request's ID.
func (f *fixture) requestHistory(n *cluster.Node, c ownership.Cliente, body any) string {
	f.t.Helper()
	var accepted struct{ ID string }
	f.mustDo(n, "POST", "/chats/"+f.ana+"/history", c, body, http.StatusAccepted, &accepted)
	return accepted.ID
}

// wantAnswer waits for the event chat.history of a request, which a stream has only if it names the event.
func (f *fixture) wantAnswer(c ownership.Cliente, id string, count int, more bool) {
	f.t.Helper()
	request, err := http.NewRequestWithContext(waitCtx(f.t), http.MethodGet, f.runningNode().URL()+"/events?types=chat.history", nil)
	f.must(err)
	request.Header.Set("X-Cliente-Id", c.String())
	request.Header.Set("Last-Event-ID", "0")
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	f.must(err)
	defer response.Body.Close()
	for in := bufio.NewScanner(response.Body); in.Scan(); {
		if data, ok := strings.CutPrefix(in.Text(), "data: "); ok && strings.Contains(data, id) {
			checkEvent(f.t, []byte(data))
			var e envelope
			if f.must(json.Unmarshal([]byte(data), &e)); e.Payload["count"] != float64(count) || e.Payload["more"] != more {
				f.t.Errorf("got %v, want count %d and more %v", e.Payload, count, more)
			}
			return
		}
	}
	f.t.Fatalf("got no chat.history for the request %s", id)
}

// receiveUnreadable makes Ana write a message that the account can't read, and whose automatic request the phone misses.
func (f *fixture) receiveUnreadable(c ownership.Cliente) string {
	f.t.Helper()
	ctx, own := waitCtx(f.t), cluster.NumberOf(c)
	f.must(f.Emulator.SetRequestPolicy(ctx, own, phone.RequestPolicy{Ignore: true}))
	id := f.receive(c, f.ana, phone.SendRequest{To: own, Text: "from an ad", Unreadable: phone.Unavailable})
	f.must(f.Emulator.SetRequestPolicy(ctx, own, phone.RequestPolicy{}))
	return id
}

// addOldMessages gives the account's phone n texts from Ana that are all from the same second.
func (f *fixture) addOldMessages(c ownership.Cliente, n int) []string {
	f.t.Helper()
	old := slices.Repeat([]phone.OldMessage{{Text: "old", At: time.Now().Add(-time.Hour)}}, n)
	ids, err := f.Emulator.AddOldMessages(waitCtx(f.t), cluster.NumberOf(c), phone.OldChat{Chat: f.ana, Messages: old})
	f.must(err)
	return ids
}

// listedWithAna returns the IDs of the messages in the chat with Ana, oldest first.
func (f *fixture) listedWithAna(c ownership.Cliente) (ids []string) {
	f.t.Helper()
	var page struct{ Messages []struct{ ID string } }
	f.mustDo(f.runningNode(), "GET", "/chats/"+f.ana+"/messages?limit=100", c, nil, http.StatusOK, &page)
	for _, m := range slices.Backward(page.Messages) {
		ids = append(ids, m.ID)
	}
	return ids
}

func TestOlderMessagesAreListedBeforeLiveOnes(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			f := joinShared(t, store, 1)
			c, n := f.accounts[0], f.Nodes()[0]
			old := f.addOldMessages(c, 55)
			sent := f.send(f.Client(), c, "hello").MessageID
			f.wantRejection(n, "/chats/"+f.ana+"/history", c, object{}, http.StatusConflict, "NO_HISTORY_ANCHOR")
			live := f.receive(c, f.ana, phone.SendRequest{To: cluster.NumberOf(c), Text: "unread"})

			f.wantAnswer(c, f.requestHistory(n, c, nil), 50, true) // includes the sent message
			f.wantAnswer(c, f.requestHistory(n, c, nil), 6, false)
			if got, want := f.listedWithAna(c), append(old, sent, live); !slices.Equal(got, want) {
				t.Errorf("got the messages %v, want %v", got, want)
			}
			f.waitBody(c, "/chats", `"last_message":{"id":"`+live+`"`, `"unread":1}`)
		})
	}
}

func TestTwoCopiesOfUnreadableMessageCauseOneEvent(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			f := joinShared(t, store, 1)
			c, n, ctx := f.accounts[0], f.Nodes()[0], testCtx(t)
			own := cluster.NumberOf(c)
			sent := f.send(f.Client(), c, "hello").MessageID
			recovered := f.receiveUnreadable(c)
			f.mustDo(n, "POST", "/messages/"+recovered+"/recover", c, object{"chat": f.ana}, http.StatusAccepted, nil)
			f.waitBody(c, "/chats/"+f.ana+"/messages", `"text":"from an ad"`, `"name":"Ana"`)

			damaged, err := f.Emulator.Write(ctx, f.ana, phone.SendRequest{To: own, Text: "twice", Unreadable: phone.Damaged})
			f.must(err)
			testwait.Eventually(t, "the phone's copy", func() bool {
				requests, err := f.Emulator.Requests(ctx, own)
				return err == nil && slices.ContainsFunc(requests, func(r phone.Request) bool { return r.Message == damaged && r.Silence == "" })
			})
			// The answer follows the phone's copy. Inbox waits for Ana to handle the retry receipt, so her last message follows her copy.
			f.wantAnswer(c, f.requestHistory(n, c, nil), 1, false)
			_, err = f.Emulator.Inbox(ctx, f.ana)
			f.must(err)
			last := f.receive(c, f.ana, phone.SendRequest{To: own, Text: "last"})
			var got []any
			f.streamEvents(n, c, func(e *envelope) bool {
				if e.Event == "message" || e.Event == "message.sent" || e.Event == "message.undecryptable" {
					got = append(got, e.Payload["id"])
				}
				return e.Payload["id"] != last
			})
			if want := []any{sent, recovered, damaged, last}; !slices.Equal(got, want) {
				t.Errorf("got events of the messages %v, want %v", got, want)
			}
		})
	}
}

func TestHistoryArrivesAfterFailover(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres})
	c := f.accounts[0]
	owner, other := f.owner(c), f.nonOwner(c)
	f.addOldMessages(c, 3)
	f.receive(c, f.ana, phone.SendRequest{To: cluster.NumberOf(c), Text: "hello"})
	f.send(f.Client(), c, "hello")
	f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Away, Number: cluster.NumberOf(c)}))
	id := f.requestHistory(other, c, nil)
	f.wantRejection(other, "/chats/"+f.ana+"/history", c, object{}, http.StatusTooManyRequests, "HISTORY_PENDING")

	owner.Kill()
	f.must(f.Emulator.ClearFaults(waitCtx(t)))
	f.waitFailover(f.accounts, owner)
	f.wantAnswer(c, id, 3, false)
}
