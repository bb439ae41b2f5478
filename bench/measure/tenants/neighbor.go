package tenants

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/receiver"
)

// The kinds of the neighbor's traffic.
const (
	texts = iota
	files
	lists
	events
)

var kindNames = [...]string{texts: "texts", files: "files", lists: "lists", events: "events"}

const (
	// maxInFlight limits the neighbor's concurrent requests of one kind, so that a pause of the node doesn't push it over its own share.
	// Even a tiny file reserves 2 MiB with its encrypted copy, and the hostile tenant leaves it an eighth of mediaSpace.
	maxInFlight = 2
	// requestTimeout is the time after which a request counts as failed.
	requestTimeout = 10 * time.Second
)

// series holds the outcomes of one kind of traffic.
type series struct {
	waits []float64 // ms
	errs  []error
}

// results holds the outcomes of one half of a round, by kind.
type results [len(kindNames)]series

// neighbor is the well-behaved tenant. Its accounts must be the first ones of the testbed.
type neighbor struct {
	*tenant
	endpoints  *testbed.Endpoints
	fileServer *httptest.Server // responds with the request's path
	fileCount  atomic.Int64     // makes each file different, so that no upload is reused
}

func newNeighbor(t *tenant) *neighbor {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { _, _ = io.WriteString(w, r.URL.Path) }))
	return &neighbor{tenant: t, endpoints: &testbed.Endpoints{Accounts: t.Accounts}, fileServer: server}
}

func (n *neighbor) close() {
	n.tenant.close()
	n.endpoints.CloseReceivers()
	n.fileServer.Close()
}

// prepare gives each account a webhook, and warms up every kind of traffic.
func (n *neighbor) prepare(ctx context.Context) error {
	client := n.Client()
	client.APIKey = n.key
	for _, c := range n.ids {
		hook, err := receiver.Start(n.Env.Seed)
		if err != nil {
			return err
		}
		n.endpoints.Hooks = append(n.endpoints.Hooks, hook)
		if _, err := client.AddReceiver(ctx, c, cluster.Webhook{}, hook); err != nil {
			return err
		}
	}
	_, err := n.run(ctx, 2*len(n.ids), time.Second)
	return err
}

// run produces each kind of traffic at the given rate. An event that doesn't arrive is an error; failed requests are in the results.
func (n *neighbor) run(ctx context.Context, rate int, d time.Duration) (r results, err error) {
	interval := time.Second / time.Duration(rate)
	var wg sync.WaitGroup
	start := time.Now()
	for kind, request := range []func(context.Context, int) error{texts: n.text, files: n.file, lists: n.list} {
		// The kinds take turns, so that their requests don't always arrive at the same moment.
		first := start.Add(interval * time.Duration(kind+1) / time.Duration(len(r)))
		wg.Go(func() { r[kind] = pace(ctx, first, interval, int(d.Seconds()*float64(rate)), request) })
	}
	r[events].waits, err = n.endpoints.MeasureLatency(ctx, rate, d)
	wg.Wait()
	return r, err
}

// pace makes count requests, and measures each from the time at which it was due.
func pace(ctx context.Context, first time.Time, interval time.Duration, count int, request func(context.Context, int) error) (s series) {
	var mu sync.Mutex // guards s
	var g errgroup.Group
	g.SetLimit(maxInFlight)
	for i := range count {
		due := first.Add(time.Duration(i) * interval)
		if testkit.Sleep(ctx, time.Until(due)) != nil {
			break
		}
		g.Go(func() error {
			ctx, cancel := context.WithDeadline(ctx, due.Add(requestTimeout))
			defer cancel()
			err := request(ctx, i)
			wait := testbed.Millis(time.Since(due))
			mu.Lock()
			defer mu.Unlock()
			if s.waits = append(s.waits, wait); err != nil {
				s.errs = append(s.errs, err)
			}
			return nil
		})
	}
	_ = g.Wait() // errors are in s
	return s
}

func (n *neighbor) text(ctx context.Context, i int) error {
	return n.sendText(ctx, n.account(i), fmt.Sprint("text ", i))
}

// file sends a small document. Each account alternates between an upload and a URL.
func (n *neighbor) file(ctx context.Context, i int) error {
	name := fmt.Sprintf("/%d.txt", n.fileCount.Add(1))
	if i/len(n.ids)%2 == 0 {
		return n.upload(ctx, n.account(i), strings.NewReader(name))
	}
	return n.sendURL(ctx, n.account(i), n.fileServer.URL+name)
}

// list requests a list. Each account alternates between its webhooks and its chats.
func (n *neighbor) list(ctx context.Context, i int) error {
	return n.call(ctx, n.account(i), http.MethodGet, []string{"/webhooks", "/chats"}[i/len(n.ids)%2], nil, nil)
}
