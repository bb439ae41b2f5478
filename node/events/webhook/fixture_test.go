package webhook

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

// call is a request that an endpoint received.
type call struct {
	at     time.Time
	url    string
	id     string // event ID
	header http.Header
	body   []byte
	event  struct {
		Cliente  ownership.Cliente `json:"cliente_id"`
		Sequence int64             `json:"sequence"`
		Event    string            `json:"event"`
	}
}

// receiver fakes all endpoints. handler returns the status of each call and header name-value pairs; status 0 refuses
// the connection. The header Body is also the body of the response.
type receiver struct {
	mu            sync.Mutex // guards calls
	calls         []call
	handler       func(c *call, ctx context.Context) (status int, header []string)
	endlessBodies bool // response bodies never end
}

// openBody is a body that doesn't end before the call is canceled.
type openBody struct{ context.Context }

func (b openBody) Read([]byte) (int, error) {
	<-b.Done()
	return 0, b.Err()
}

func (openBody) Close() error { return nil }

func (r *receiver) RoundTrip(req *http.Request) (*http.Response, error) {
	c := call{at: time.Now(), url: req.URL.String(), header: make(http.Header)}
	for name, values := range req.Header {
		for _, value := range values {
			c.header.Add(name, value) // canonical names, as a server sees them
		}
	}
	c.id = c.header.Get("webhook-id")
	c.body, _ = io.ReadAll(req.Body)
	_ = json.Unmarshal(c.body, &c.event)
	r.mu.Lock()
	r.calls = append(r.calls, c)
	handler := r.handler
	r.mu.Unlock()
	status, pairs := 200, []string(nil)
	if handler != nil {
		status, pairs = handler(&c, req.Context())
	}
	if trace := httptrace.ContextClientTrace(req.Context()); trace != nil && (status != 0 || req.Context().Err() != nil) {
		trace.GotConn(httptrace.GotConnInfo{})
	}
	if err := req.Context().Err(); err != nil {
		return nil, err
	}
	if status == 0 {
		return nil, fmt.Errorf("connection refused")
	}
	header := make(http.Header)
	for i := 0; i < len(pairs); i += 2 {
		header.Set(pairs[i], pairs[i+1])
	}
	response := &http.Response{StatusCode: status, Header: header, Body: io.NopCloser(strings.NewReader(header.Get("Body")))}
	if r.endlessBodies {
		response.Body = openBody{req.Context()}
	}
	return response, nil
}

func (r *receiver) received() []call {
	r.mu.Lock()
	defer r.mu.Unlock()
	return append([]call(nil), r.calls...)
}

func (r *receiver) setHandler(handler func(c *call, ctx context.Context) (int, []string)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.handler = handler
}

// sequences returns the sequence numbers of one account's events that a URL received, in order.
func (r *receiver) sequences(url string, c ownership.Cliente) (list []int64) {
	for _, call := range r.received() {
		if call.url == url && call.event.Cliente == c {
			list = append(list, call.event.Sequence)
		}
	}
	return list
}

// cluster holds the store and the endpoints that several nodes share.
type cluster struct {
	*testing.T
	*fakeStore
	*receiver
	desk  fakeDesk
	token int64
}

// node is a cluster node that runs a dispatcher.
type node struct {
	*cluster
	*Dispatcher
	service *Service
	stop    func() // simulates a crash: nothing more is stored
}

func newCluster(t *testing.T) *cluster {
	return &cluster{T: t, fakeStore: newFakeStore(), receiver: &receiver{}}
}

func (c *cluster) start(timing Timing) *node {
	registry := NewRegistry(c.fakeStore, c.fakeStore, c.publish, slog.New(slog.DiscardHandler))
	// The fake notifier reports every change, so only the periodic refresh needs the poll. Polling every second would be most of the
	// work in tests that simulate hours.
	registry.poll = refreshInterval + pollInterval
	n := &node{cluster: c, Dispatcher: New(Config{
		Deliveries: c.fakeStore, Registry: registry, Transport: c.receiver, Timing: timing, Metrics: prometheus.NewRegistry(),
		BotPauses: c.fakeStore, Messages: c.fakeStore, Bridge: &c.desk, Log: slog.New(slog.DiscardHandler),
	})}
	n.service = &Service{Registry: registry, DeadLetterStore: c.fakeStore, Dispatcher: n.Dispatcher}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		n.Run(ctx)
	}()
	n.stop = func() { cancel(); <-done }
	return n
}

// ownedAccount is an account that a node owns.
type ownedAccount struct {
	*AccountQueue
	fakeStore *fakeStore
	id        ownership.Cliente
}

// own makes the node the owner of the account, with a higher token than before.
func (n *node) own(id ownership.Cliente) *ownedAccount {
	n.token++
	token := ownership.Token{Generation: 1, Revision: n.token}
	hold := ownership.NewHold(context.Background(), id, token, ownership.NewLease(1, time.Now(), 1000*time.Hour, time.Second))
	n.fakeStore.mu.Lock()
	n.fences[id] = token
	last := int64(0)
	if events := n.logs[id]; len(events) > 0 {
		last = events[len(events)-1].Sequence
	}
	n.fakeStore.mu.Unlock()
	o := &ownedAccount{n.Own(hold), n.fakeStore, id}
	o.Attach(accountLog{n.fakeStore, id})
	o.Advance(last)
	return o
}

// store appends an event to the log and publishes it.
func (o *ownedAccount) store(name string, payload any) account.Event {
	return o.storeAt(time.Time{}, name, payload)
}

// storeAt is like store, for an event that happened at the given time.
func (o *ownedAccount) storeAt(at time.Time, name string, payload any) account.Event {
	text, _ := json.Marshal(payload)
	o.fakeStore.mu.Lock()
	next := int64(1)
	if events := o.fakeStore.logs[o.id]; len(events) > 0 {
		next = events[len(events)-1].Sequence + 1
	}
	e := account.Event{ID: fmt.Sprintf("evt_%d_%d", o.id, next), Sequence: next, Name: name, At: at, StoredAt: time.Now(), Payload: text}
	o.fakeStore.logs[o.id] = append(o.fakeStore.logs[o.id], e)
	o.fakeStore.mu.Unlock()
	o.Publish(e)
	return e
}

// release ends the ownership cleanly, as the keeper does.
func (o *ownedAccount) release() {
	done := make(chan struct{})
	o.Finish()
	o.AfterDone(func() { close(done) })
	<-done
	o.hold.End(ownership.ErrReleased)
}

// addWebhook creates a webhook for an account, or with 0 for all accounts.
func (n *node) addWebhook(c ownership.Cliente, url string, change func(*account.Webhook)) account.Webhook {
	n.Helper()
	w := account.Webhook{
		Cliente: int64(c), URL: url, Events: []string{"*"}, Signature: "standard", Format: "event", Media: "link", Enabled: true,
	}
	if change != nil {
		change(&w)
	}
	w, err := n.service.Create(n.Context(), w, account.StartPoint{})
	if err != nil {
		n.Fatal(err)
	}
	time.Sleep(time.Second) // wait until all nodes have it
	return w
}

// withCluster runs a test with a new cluster and a fake clock.
func withCluster(t *testing.T, f func(t *testing.T, c *cluster)) {
	bubble.Test(t, func(t *testing.T) { f(t, newCluster(t)) })
}

// volume returns the size of a test's workload: full with TEST_ALL=1, and otherwise quick.
func volume[T any](quick, full T) T {
	if testbin.All() {
		return full
	}
	return quick
}
