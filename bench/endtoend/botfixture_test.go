package endtoend_test

import (
	"cmp"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

// burst is a message.burst event that a webhook has received.
type burst struct {
	ID, Event string
	Payload   struct {
		Chat, Phone, Text string
		Messages          []struct{ ID string }
	}
}

// burstRecorder is the endpoint of a webhook with bursts.
type burstRecorder struct {
	t       *testing.T
	webhook cluster.Webhook
	isDown  atomic.Bool // it responds with 503, and records nothing

	mu     sync.Mutex   // guards the fields below
	bursts []burst      // without repetitions
	next   http.Handler // responds; nil accepts everything
}

// addBotWebhook creates a webhook with bursts that skips paused chats.
func (f *outboxFixture) addBotWebhook(quietSeconds int, otherEvents ...string) *burstRecorder {
	f.t.Helper()
	r := &burstRecorder{t: f.t}
	server := httptest.NewServer(r)
	f.t.Cleanup(server.Close)

	f.call("POST", "/webhooks", object{
		"url": server.URL, "events": append(otherEvents, "message"), "burst": object{"quiet_seconds": quietSeconds},
		"unless_bot_paused": true, "timeout_seconds": 60,
	}, http.StatusCreated, &r.webhook)
	return r
}

func (r *burstRecorder) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	body, err := io.ReadAll(request.Body)
	var b burst
	if err != nil || json.Unmarshal(body, &b) != nil { // the node was killed
		return
	}
	checkEvent(r.t, body)
	if r.isDown.Load() {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}

	r.mu.Lock()
	switch i := slices.IndexFunc(r.bursts, func(other burst) bool { return other.ID == b.ID }); {
	case b.Event == "message.edited", b.Event == "message.reaction", b.Event == "chat.needs_person":
	case b.Event != "message.burst", i >= 0 && !slices.Equal(r.bursts[i].Payload.Messages, b.Payload.Messages):
		r.t.Errorf("got %s, want a new burst or an exact repetition", body)
	case i < 0:
		r.bursts = append(r.bursts, b)
	}
	next := r.next
	r.mu.Unlock()

	if next != nil {
		request.Body = io.NopCloser(strings.NewReader(string(body)))
		next.ServeHTTP(w, request)
	}
}

func (r *burstRecorder) respondWith(next http.Handler) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.next = next
}

// from returns the bursts of a phone.
func (r *burstRecorder) from(number string) []burst {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(r.bursts), func(b burst) bool { return b.Payload.Phone != number })
}

// texts returns the texts in a phone's bursts. A busy machine may split a burst, so tests rarely depend on the grouping.
func (r *burstRecorder) texts(number string) (texts []string) {
	for _, b := range r.from(number) {
		texts = append(texts, strings.Split(b.Payload.Text, "\n")...)
	}
	return texts
}

// wantTexts waits until a phone's bursts have as many texts as want, and compares them.
func (r *burstRecorder) wantTexts(number string, want ...string) {
	r.t.Helper()
	testwait.Eventually(r.t, "bursts with "+strings.Join(want, ", "), func() bool { return len(r.texts(number)) >= len(want) })
	if got := r.texts(number); !slices.Equal(got, want) {
		r.t.Fatalf("the bursts have the texts %q, want %q", got, want)
	}
}

// waitIdle waits until the webhook has nothing left to deliver.
func (f *outboxFixture) waitIdle(r *burstRecorder) {
	f.t.Helper()
	f.waitBody(f.c, "/webhooks/"+r.webhook.ID, `"waiting":0,`, `"dead":0`)
}

// pausedUntil returns the end of the bot's pause in the chat with a phone, as GET /chats shows it, or the zero time.
func (f *outboxFixture) pausedUntil(number string) time.Time {
	f.t.Helper()
	var list struct {
		Chats []struct {
			Until *time.Time `json:"bot_paused_until"`
		}
	}
	f.call("GET", "/chats?q="+number+"@s.whatsapp.net", nil, http.StatusOK, &list)
	if len(list.Chats) == 0 {
		return time.Time{}
	}
	return *cmp.Or(list.Chats[0].Until, new(time.Time))
}

// writeOnPhone sends a text from the account's own phone, and waits until the account has stored it.
func (f *outboxFixture) writeOnPhone(to, text string) string {
	f.t.Helper()
	return f.receive(f.c, cluster.NumberOf(f.c), phone.SendRequest{To: to, Text: text})
}

func asBot() object { return object{"unless_bot_paused": true} }
