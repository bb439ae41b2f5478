package overload

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptrace"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/quantile"
	"session-manager/node/ownership"
)

const (
	othersP99 = 500 * time.Millisecond // threshold for clients that aren't part of the flood
	othersMax = 2 * time.Second
	// firstUnpaired is the first ID of the accounts that have never been paired.
	firstUnpaired       = ownership.Cliente(1_000_000)
	unpairedConcurrency = 16
	dialConcurrency     = 512 // concurrent dials of a flood
	unpairedLimit       = 200 // a node's default
	rowPollInterval     = 2 * time.Second
)

// oneKey floods an account that can't log in with sends, so that all of them block. The requests go to a node that
// isn't the owner. The effect on other accounts of the same owner is measured through that node too.
func oneKey(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	owner, owned, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	slow, others := owned[0], owned[1:]
	all := fx.Nodes()
	entry := all[slices.IndexFunc(all, func(n *cluster.Node) bool { return n != owner })]
	p := startProbe(fx, others, entry.Client)
	defer p.close()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	waits, _ := p.collect()
	r.Record("other accounts' latency p99 before the flood", quantile.Ms(waits, 0.99), "ms")
	if err := stallLogin(ctx, fx, slow); err != nil {
		return err
	}
	p.collect()
	start := time.Now()
	flood := startFlood(ctx, fx, entry, slow, fx.Opts.Many)
	flood.written.Wait() // opening this many connections takes seconds on a small machine, whatever the server does
	r.Record("time to send all requests", harness.Millis(time.Since(start)), "ms")
	whileSending, failed := p.collect()
	flood.completed.Wait()
	r.Record("time until all responses", harness.Millis(time.Since(start)), "ms")
	whileBlocked, failedLater := p.collect()
	r.RecordDurations("other accounts' latency as the flood arrives", whileSending, 0, 0, harness.ReadTimeout)
	r.RecordDurations("other accounts' latency while the flood is blocked", whileBlocked, 0, othersP99, othersMax)
	r.AtMost("other accounts' failed requests", float64(failed+failedLater), "", 0)
	for _, kind := range harness.SortedKeys(flood.kinds) {
		r.Notes = append(r.Notes, fmt.Sprintf("%d × %s", flood.kinds[kind], kind))
	}
	if err := fx.Emulator.ClearFaults(ctx); err != nil {
		return err
	}
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	return fx.Finish(ctx, r, l, -1, -1, 0)
}

// stallLogin makes an account's login hang until the faults are cleared.
func stallLogin(ctx context.Context, fx *harness.Fixture, c ownership.Cliente) error {
	for _, kind := range []string{fault.Drop, fault.Deaf} {
		if err := fx.Emulator.SetFault(ctx, fault.Fault{Kind: kind, Number: cluster.NumberOf(c)}); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("timed out after %v", harness.RecoveryTimeout))
	defer cancel()
	return testkit.Await(ctx, "a login of account "+c.String(), func(ctx context.Context) (bool, string, error) {
		s, err := fx.Balancer.Client().Status(ctx, c)
		return err == nil && s.State == "RECONNECTING", s.State, nil
	})
}

// flood is a burst of concurrent requests.
type flood struct {
	written   sync.WaitGroup // done when all requests have been written or have failed
	completed sync.WaitGroup

	mu    sync.Mutex     // guards kinds until all requests have completed
	kinds map[string]int // response counts by status or error
}

// startFlood starts count concurrent sends for an account at one node.
func startFlood(ctx context.Context, fx *harness.Fixture, node *cluster.Node, c ownership.Cliente, count int) *flood {
	ctx, cancel := context.WithTimeout(ctx, harness.SendTimeout)
	// Use a separate source address, because a node limits connections per address.
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: dialer.DialContext}}
	f := &flood{kinds: make(map[string]int)}
	f.written.Add(count)
	dials := make(chan struct{}, dialConcurrency)
	for n := range count {
		f.completed.Go(func() {
			dials <- struct{}{}
			wrote := sync.OnceFunc(func() { <-dials; f.written.Done() })
			defer wrote()
			kind, err := sendTo(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
				WroteRequest: func(httptrace.WroteRequestInfo) { wrote() },
			}), client, node.URL(), c, fmt.Sprint("flood ", n))
			if err != nil {
				kind = harness.ErrorKind(err)
			}
			f.mu.Lock()
			defer f.mu.Unlock()
			f.kinds[kind]++
		})
	}
	go func() { // exits with the last response, within SendTimeout
		f.completed.Wait()
		cancel()
	}()
	return f
}

// sendTo sends a text without retries, and returns the response status.
func sendTo(ctx context.Context, client *http.Client, url string, c ownership.Cliente, text string) (string, error) {
	body := fmt.Sprintf(`{"to":"%s","message":"%s"}`, harness.FriendOf(c), text)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url+"/send", strings.NewReader(body))
	if err != nil {
		return "", err
	}
	req.Header.Set("X-Cliente-Id", c.String())
	req.Header.Set("Content-Type", "application/json")
	resp, err := client.Do(req)
	if err != nil {
		return "", err
	}
	return resp.Status, resp.Body.Close()
}

// unpairedFlood requests thousands of accounts that have never been paired. Each node admits a few hundred. They and
// their rows must disappear once the requests stop, but their fences must remain.
func unpairedFlood(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	p := startProbe(fx, fx.Accounts, fx.Balancer.Client)
	defer p.close()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	p.collect()
	start := time.Now()
	kinds, err := requestUnpaired(ctx, fx, fx.Opts.Many)
	if err != nil {
		return err
	}
	r.Record("flood duration", time.Since(start).Seconds(), "s")
	for _, kind := range harness.SortedKeys(kinds) {
		r.Notes = append(r.Notes, fmt.Sprintf("%d × %s", kinds[kind], kind))
	}
	waits, failed := p.collect()
	r.RecordDurations("other accounts' latency", waits, 0, othersP99, othersMax)
	r.AtMost("other accounts' failed requests", float64(failed), "", 0)
	rows, fences, err := countUnpaired(ctx, fx)
	if err != nil {
		return err
	}
	r.AtMost("unpaired accounts in the database", float64(rows), "", harness.NodeCount*unpairedLimit)
	peakFences := fences
	for end := time.Now().Add(fx.Opts.For); rows > 0 && time.Now().Before(end); {
		if err := testkit.Sleep(ctx, rowPollInterval); err != nil {
			return err
		}
		if rows, fences, err = countUnpaired(ctx, fx); err != nil {
			return err
		}
		peakFences = max(peakFences, fences)
	}
	r.Record("unpaired accounts removed after", time.Since(start).Seconds(), "s")
	r.AtMost("unpaired accounts never removed", float64(rows), "", 0)
	floors, err := fx.Audit.Column(ctx, "SELECT 1 FROM information_schema.tables WHERE table_name LIKE '%floor%'")
	if err != nil {
		return err
	}
	if len(floors) == 0 { // a floor table could preserve the tokens instead
		r.AtMost("fences wrongly removed", float64(peakFences-fences), "", 0)
	}
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

// requestUnpaired requests the status of count unpaired accounts, and counts the responses by status or error.
func requestUnpaired(ctx context.Context, fx *harness.Fixture, count int) (map[string]int, error) {
	kinds := make(map[string]int)
	var mu sync.Mutex // guards kinds
	var g errgroup.Group
	g.SetLimit(unpairedConcurrency)
	all := fx.Nodes()
	for n := range count {
		g.Go(func() error {
			c := firstUnpaired + ownership.Cliente(n)
			status, _, err := harness.Get(ctx, all[n%len(all)].URL()+"/api/whatsapp/"+c.String()+"/status", c)
			kind := fmt.Sprint(status)
			if err != nil {
				kind = harness.ErrorKind(err)
			}
			mu.Lock()
			defer mu.Unlock()
			kinds[kind]++
			return ctx.Err()
		})
	}
	return kinds, g.Wait()
}

// countUnpaired counts the rows and fences of the unpaired accounts.
func countUnpaired(ctx context.Context, fx *harness.Fixture) (rows, fences int, err error) {
	for _, c := range []struct {
		table string
		count *int
	}{{"clientes", &rows}, {"fences", &fences}} {
		query := fmt.Sprintf("SELECT count(*) FROM %s WHERE cliente >= %d", c.table, firstUnpaired)
		if err := fx.Audit.DB.QueryRowContext(ctx, query).Scan(c.count); err != nil {
			return 0, 0, err
		}
	}
	return rows, fences, nil
}
