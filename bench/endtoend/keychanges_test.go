package endtoend_test

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/fakechatwoot"
	"session-manager/node/lib/testwait"
)

// keyCaller makes requests with one secret at one node.
type keyCaller struct {
	*fixture
	node   *cluster.Node
	secret string
}

// want makes a request, and checks its status. header has pairs of names and values.
func (k keyCaller) want(status int, route string, body object, header ...string) (fields object) {
	k.t.Helper()
	var sent []byte
	if body != nil {
		sent, _ = json.Marshal(body)
	}

	method, path, _ := strings.Cut(route, " ")
	got, text, err := k.doBody(k.node, method, path, 0, string(sent), append(header, "X-API-Key", k.secret)...)
	if err != nil || got != status {
		k.t.Fatalf("%s at %s: got %d %s and %v, want %d", route, k.node.Name(), got, text, err, status)
	}
	k.must(json.Unmarshal([]byte(text), &fields))
	return fields
}

// using returns a caller with the secret from a response.
func (k keyCaller) using(key object) keyCaller {
	return keyCaller{k.fixture, k.node, key["key"].(string)}
}

func (k keyCaller) at(n *cluster.Node) keyCaller { return keyCaller{k.fixture, n, k.secret} }

// stream opens an event stream. The function that it returns waits until the node ends the stream, and returns that time.
func (k keyCaller) stream() (waitEnd func() time.Time) {
	k.t.Helper()
	request, err := http.NewRequestWithContext(k.t.Context(), "GET", k.node.URL()+"/events", nil)
	k.must(err)
	request.Header.Set("X-API-Key", k.secret)
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil || response.StatusCode != http.StatusOK {
		k.t.Fatalf("GET /events: got %v and %v", response, err)
	}

	var ended atomic.Pointer[time.Time]
	go func() {
		defer response.Body.Close()
		_, _ = io.Copy(io.Discard, response.Body)
		ended.Store(new(time.Now()))
	}()
	return func() time.Time {
		testwait.Eventually(k.t, "the stream to end", func() bool { return ended.Load() != nil })
		return *ended.Load()
	}
}

// startForKeyChanges links account 51, and closes its sending hours so that items stay queued.
func startForKeyChanges(t *testing.T, nodes int, flags ...string) (f *outboxFixture, ops *cluster.Client, operator keyCaller) {
	shared, secret := startClusterWithKeys(t, nodes, flags...)
	f = &outboxFixture{shared, 51, shared.Nodes()[0]}
	f.accounts = append(f.accounts, f.c)
	f.ana = f.addPhone("Ana")
	ops = f.Client()
	ops.APIKey = secret

	_, err := cluster.Pair(testCtx(t), ops, f.Emulator, f.c, cluster.NumberOf(f.c))
	f.must(err)
	f.must(ops.PatchSettings(waitCtx(t), f.c, settings{"outbox_pace_ms": 0, "sending_hours": closedHours()}))
	return f, ops, keyCaller{shared, f.node, secret}
}

func TestKeyIsRotatedUnderTraffic(t *testing.T) {
	t.Parallel()
	f, ops, operator := startForKeyChanges(t, 3)
	old := operator.using(operator.want(201, "POST /keys", object{"name": "shop", "clientes": "51"}))

	// Each node gets sends and items with every secret. Only the former one may be rejected, and only once it has ended.
	var mu sync.Mutex // guards texts
	var texts []string
	var ends atomic.Pointer[time.Time]
	var traffic sync.WaitGroup
	running, stop := context.WithCancel(t.Context())
	t.Cleanup(traffic.Wait)
	defer stop()
	hasEnded := func(k keyCaller) bool {
		return k.secret == old.secret && ends.Load() != nil && !time.Now().Before(*ends.Load())
	}
	send := func(k keyCaller) {
		pace := time.NewTicker(50 * time.Millisecond)
		defer pace.Stop()
		for i := 0; running.Err() == nil; i++ {
			<-pace.C
			text, path, isLate := rand.Text(), []string{"/outbox", "/send"}[i%2], hasEnded(k)
			status, body, err := f.doBody(k.node, "POST", path, 0, fmt.Sprintf(`{"to":%q,"message":%q}`, f.ana, text), "X-API-Key", k.secret)
			if status == http.StatusUnauthorized && hasEnded(k) {
				return
			}
			if status/100 != 2 || isLate {
				t.Errorf("%s at %s, after the secret's end: %v: got %d %s and %v", path, k.node.Name(), isLate, status, body, err)
				return
			}

			mu.Lock()
			texts = append(texts, text)
			mu.Unlock()
		}
	}
	waitForTraffic := func() {
		count := func() int {
			mu.Lock()
			defer mu.Unlock()
			return len(texts)
		}
		before := count()
		testwait.Eventually(t, "more traffic", func() bool { return count() > before+20 })
	}

	var streams []func() time.Time
	for _, n := range f.Nodes() {
		streams = append(streams, old.at(n).stream())
		traffic.Go(func() { send(old.at(n)) })
	}
	waitForTraffic()

	operator.want(200, "PATCH /keys/shop", object{"clientes": "50,51"})
	for _, n := range f.Nodes() {
		old.at(n).want(200, "GET /webhooks", nil, "X-Cliente-Id", "50")
	}

	rotated := operator.want(200, "POST /keys/shop/rotate-secret", object{"overlap_seconds": 5})
	end, err := time.Parse(time.RFC3339, rotated["former_secret_ends"].(string))
	f.must(err)
	ends.Store(&end)
	for _, n := range f.Nodes() {
		traffic.Go(func() { send(old.using(rotated).at(n)) })
	}

	for i, n := range f.Nodes() {
		late := streams[i]().Sub(end)
		if t.Logf("the stream at %s ended %v after its secret", n.Name(), late); late < 0 {
			t.Error("that is too early")
		}
		old.at(n).want(401, "GET /key", nil)
	}
	waitForTraffic()
	stop()
	traffic.Wait()

	f.must(ops.PatchSettings(waitCtx(t), f.c, settings{"sending_hours": nil}))
	testwait.Eventually(t, "every message to arrive", func() bool { return len(f.inbox(f.ana)) >= len(texts) })
	arrived := make(map[string]int)
	for _, m := range f.inbox(f.ana) {
		arrived[m.Text]++
	}
	for _, text := range texts {
		if arrived[text] != 1 {
			t.Errorf("%s arrived %d times", text, arrived[text])
		}
	}
	t.Logf("%d sends and items", len(texts))
}

func TestNarrowedKeyLosesOnlyWhatItMayNoLongerDo(t *testing.T) {
	t.Parallel()
	flags, attach := bridgeFlags(t)
	f, ops, operator := startForKeyChanges(t, 1, flags...)
	attach(f.fixture)
	b := &bridgeFixture{outboxFixture: f, desk: startDesk(t, true)}
	shop := operator.using(operator.want(201, "POST /keys", object{"name": "shop", "clientes": "51"}))
	patch := func(body object, items, bridges, links float64) {
		t.Helper()
		want := object{"will_fail": object{"queued_items": items, "bridges": bridges, "linking_urls": links}}
		if got := operator.want(200, "PATCH /keys/shop", body); !includes(got, want) {
			t.Fatalf("%v: got %v, want %v", body, got, want)
		}
	}

	item := shop.want(202, "POST /outbox", textTo(f.ana, "Queued"))["id"].(string)
	shop.want(201, "POST /webhooks", bridgeTo(b.desk))
	patch(object{"clientes": "51,52"}, 0, 0, 0)
	link := f.doAs(f.node, shop.secret, "POST /session/link", "", "X-Cliente-Id: 52").token()
	shop = shop.using(operator.want(200, "POST /keys/shop/rotate-secret", object{"overlap_seconds": 0}))
	waitEnd := shop.stream()

	ben := f.addPhone("Ben")
	conversation := b.desk.StartConversation(1, fakechatwoot.Contact{Phone: "+" + ben})
	const want = "[map[bridges:1 cliente_id:51 linking_urls:0 queued_items:1] map[bridges:0 cliente_id:52 linking_urls:1 queued_items:0]]"
	if got := fmt.Sprint(operator.want(200, "GET /keys/shop", nil)["dependents"]); got != want {
		t.Errorf("got the dependents %s", got)
	}

	patch(object{"clientes": "52,53"}, 1, 1, 0)
	waitEnd()
	shop.want(400, "POST /outbox", textTo(f.ana, "Without a default"))
	refused := b.answer(deskMessage{Conversation: conversation, Content: "An answer"})
	b.waitStatus(refused, "failed", "may no longer send")
	f.must(ops.PatchSettings(waitCtx(t), f.c, settings{"sending_hours": nil}))
	f.waitItemVia(ops, item, "failed OUTBOX_KEY_REVOKED")
	f.waitLinkStatus(f.node, link, "qr")

	patch(object{"clientes": "51,52", "scopes": "send"}, 0, 0, 1)
	f.waitLinkStatus(f.node, link, "LINK_EXPIRED")
	b.desk.Retry(refused)
	b.wantChat(ben, "An answer")

	shop.want(202, "POST /outbox", textTo(f.ana, "Later", nextWeek()), "X-Cliente-Id", "51")
	response, _ := f.roundTrip(f.node, operator.secret, keyedRequest{method: "DELETE", path: "/keys/shop"})
	if got := response.Header.Get("X-Will-Fail"); response.StatusCode != 204 || got != "queued_items=1, bridges=1, linking_urls=1" {
		t.Errorf("the revocation got %s with %q", response.Status, got)
	}
}

// changeKeys widens and rotates the key of the bridge and of queued offers, and narrows another. The node requires keys only meanwhile,
// because the year's other requests have none.
func (y *workingYear) changeKeys() {
	y.closeHours()
	y.tell("The node restarts with API keys.")
	operator := keyCaller{y.fixture, y.node, rand.Text() + rand.Text()}
	y.terminate(y.node)
	y.node.SetExtraArgs("--admin-key", operator.secret)
	y.must(y.node.Start(testCtx(y.t)))

	y.tell("A key saves the bridge and queues offers, and is then widened and rotated.")
	name := y.text("key")
	shop := operator.using(operator.want(201, "POST /keys", object{"name": name, "clientes": y.c.String()}))
	shop.want(200, "PATCH "+y.webhook, object{})
	for _, c := range y.customers[:2] {
		text := y.text("offer")
		y.queued[c] = offer{shop.want(202, "POST /outbox", textTo(c.number, text))["id"].(string), text}
	}
	operator.want(200, "PATCH /keys/"+name, object{"clientes": []any{y.c, y.c + 1}})
	shop.using(operator.want(200, "POST /keys/"+name+"/rotate-secret", object{"overlap_seconds": 0})).want(200, "GET /outbox", nil)
	shop.want(401, "GET /outbox", nil)

	y.tell("Another key queues an item, and loses the scope send.")
	name = y.text("key")
	agency := operator.using(operator.want(201, "POST /keys", object{"name": name, "clientes": y.c.String()}))
	lost := agency.want(202, "POST /outbox", textTo(y.addPhone("Prospect"), y.text("offer")))["id"].(string)
	operator.want(200, "PATCH /keys/"+name, object{"scopes": "read"})

	y.tell("The node restarts without API keys.")
	y.terminate(y.node)
	y.arrival = arrivesAtLogin
	y.customersWrite()
	y.node.SetExtraArgs()
	y.must(y.node.Start(testCtx(y.t)))
	y.openHours()
	y.waitItem(lost, "failed OUTBOX_KEY_REVOKED")
}

func (f *rollingFixture) keyChangesAreRefused() func(*cluster.Node) {
	f.request(f.Nodes()[0], "POST", "/keys", object{"name": "unchanged", "clientes": "51"}, 201)

	return func(n *cluster.Node) {
		f.request(n, "POST", "/keys", object{"name": "brief", "clientes": "51"}, 201)
		f.request(n, "DELETE", "/keys/brief", nil, 204)
		if !f.isUpgraded[n] {
			return
		}

		operator := keyCaller{fixture: f.fixture, node: n}
		operator.want(409, "PATCH /keys/unchanged", object{"clientes": "51,52"})
		operator.want(409, "POST /keys/unchanged/rotate-secret", nil)
		if got := operator.want(200, "GET /keys/unchanged", nil); got["clientes"] != "51" || got["former_secret_ends"] != nil {
			f.t.Fatalf("refused changes at %s have left %v", n.Name(), got)
		}
	}
}
