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
	othersP99 = 500 * time.Millisecond // bar of those who have nothing to do with a flood
	othersMax = 2 * time.Second
	// firstStranger is the first of the clientes that nobody has paired.
	firstStranger = ownership.Cliente(1_000_000)
	strangersAt   = 16
	dialsAtOnce   = 512 // of a flood, by a caller who opens connections as fast as they are taken
	unpairedLimit = 200 // of a node, by default
	lookForRows   = 2 * time.Second
)

// oneKey has one caller send very much at once to a cliente that cannot log in, so that every message
// waits, all to one node that is not its owner. What others notice is measured there, too: those whose
// owner is the same.
func oneKey(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	owner, its, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	slow, others := its[0], its[1:]
	all := fx.Nodes()
	entry := all[slices.IndexFunc(all, func(n *cluster.Node) bool { return n != owner })]
	p := startProbe(fx, others, entry.Client)
	defer p.end()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	waits, _ := p.since()
	r.Record("others' answer before p99", quantile.Ms(waits, 0.99), "ms")
	if err := stopsAtLogin(ctx, fx, slow); err != nil {
		return err
	}
	p.since()
	begun := time.Now()
	flood := sendAtOnce(ctx, fx, entry, slow, fx.Opts.Many)
	flood.asked.Wait() // so many connections take a small machine seconds, whatever is behind them
	r.Record("all sent within", harness.Millis(time.Since(begun)), "ms")
	coming, failed := p.since()
	flood.answered.Wait()
	r.Record("all answered within", harness.Millis(time.Since(begun)), "ms")
	waiting, failedThen := p.since()
	r.RecordDurations("others' answer while they come", coming, 0, 0, harness.ReadTimeout)
	r.RecordDurations("others' answer while they wait", waiting, 0, othersP99, othersMax)
	r.AtMost("others' failed requests", float64(failed+failedThen), "", 0)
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

// stopsAtLogin has a cliente log in at a server that does not answer, for as long as the faults are not cleared.
func stopsAtLogin(ctx context.Context, fx *harness.Fixture, c ownership.Cliente) error {
	for _, kind := range []string{fault.Drop, fault.Deaf} {
		if err := fx.Emulator.SetFault(ctx, fault.Fault{Kind: kind, Number: cluster.NumberOf(c)}); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("waited %v", harness.RecoveryTimeout))
	defer cancel()
	return testkit.Await(ctx, "a login of cliente "+c.String(), func(ctx context.Context) (bool, string, error) {
		s, err := fx.Balancer.Client().Status(ctx, c)
		return err == nil && s.State == "RECONNECTING", s.State, nil
	})
}

// flood is many requests at the same moment.
type flood struct {
	asked    sync.WaitGroup // until all have been written, or have failed
	answered sync.WaitGroup

	mu    sync.Mutex     // guards kinds until all are answered
	kinds map[string]int // how many answers there were of each kind
}

// sendAtOnce begins so many sends of a cliente at one node, each without waiting for the answers to others.
func sendAtOnce(ctx context.Context, fx *harness.Fixture, at *cluster.Node, c ownership.Cliente, many int) *flood {
	ctx, cancel := context.WithTimeout(ctx, harness.SendTimeout)
	// From another address than all others: a node bounds the connections of each.
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: dialer.DialContext}}
	f := &flood{kinds: make(map[string]int)}
	f.asked.Add(many)
	dials := make(chan struct{}, dialsAtOnce)
	for n := range many {
		f.answered.Go(func() {
			dials <- struct{}{}
			wrote := sync.OnceFunc(func() { <-dials; f.asked.Done() })
			defer wrote()
			kind, err := sendTo(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
				WroteRequest: func(httptrace.WroteRequestInfo) { wrote() },
			}), client, at.URL(), c, fmt.Sprint("flood ", n))
			if err != nil {
				kind = harness.ErrorKind(err)
			}
			f.mu.Lock()
			defer f.mu.Unlock()
			f.kinds[kind]++
		})
	}
	go func() { // ends with the last answer, within SendTimeout
		f.answered.Wait()
		cancel()
	}()
	return f
}

// sendTo sends a text once, and returns the status of the answer.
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

// unpairedFlood asks for thousands of clientes that nobody has ever paired. A node takes a few hundred of
// these, and they and their rows end when nobody asks any more; their fences stay.
func unpairedFlood(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	p := startProbe(fx, fx.Accounts, fx.Balancer.Client)
	defer p.end()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	p.since()
	begun := time.Now()
	kinds, err := askForStrangers(ctx, fx, fx.Opts.Many)
	if err != nil {
		return err
	}
	r.Record("asked within", time.Since(begun).Seconds(), "s")
	for _, kind := range harness.SortedKeys(kinds) {
		r.Notes = append(r.Notes, fmt.Sprintf("%d × %s", kinds[kind], kind))
	}
	waits, failed := p.since()
	r.RecordDurations("others' answer", waits, 0, othersP99, othersMax)
	r.AtMost("others' failed requests", float64(failed), "", 0)
	rows, fences, err := strangers(ctx, fx)
	if err != nil {
		return err
	}
	r.AtMost("unpaired clientes that have rows", float64(rows), "", harness.NodeCount*unpairedLimit)
	most := fences
	for end := time.Now().Add(fx.Opts.For); rows > 0 && time.Now().Before(end); {
		if err := testkit.Sleep(ctx, lookForRows); err != nil {
			return err
		}
		if rows, fences, err = strangers(ctx, fx); err != nil {
			return err
		}
		most = max(most, fences)
	}
	r.Record("rows gone after", time.Since(begun).Seconds(), "s")
	r.AtMost("unpaired clientes that have rows for ever", float64(rows), "", 0)
	floors, err := fx.Audit.Column(ctx, "SELECT 1 FROM information_schema.tables WHERE table_name LIKE '%floor%'")
	if err != nil {
		return err
	}
	if len(floors) == 0 { // else their tokens may be kept there
		r.AtMost("fences that went with them", float64(most-fences), "", 0)
	}
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

// askForStrangers asks for the states of so many clientes that are not paired, and counts the answers.
func askForStrangers(ctx context.Context, fx *harness.Fixture, many int) (map[string]int, error) {
	kinds := make(map[string]int)
	var mu sync.Mutex // guards kinds
	var g errgroup.Group
	g.SetLimit(strangersAt)
	all := fx.Nodes()
	for n := range many {
		g.Go(func() error {
			c := firstStranger + ownership.Cliente(n)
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

// strangers counts what the store has of clientes that are not paired.
func strangers(ctx context.Context, fx *harness.Fixture) (rows, fences int, err error) {
	for _, c := range []struct {
		table string
		count *int
	}{{"clientes", &rows}, {"fences", &fences}} {
		query := fmt.Sprintf("SELECT count(*) FROM %s WHERE cliente >= %d", c.table, firstStranger)
		if err := fx.Audit.DB.QueryRowContext(ctx, query).Scan(c.count); err != nil {
			return 0, 0, err
		}
	}
	return rows, fences, nil
}
