package overload

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
)

const (
	quietAccounts = 20 // the first accounts, which take turns
	sampleRate    = 2  // probes, quiet sends and incoming messages per second
)

// outcomes holds the results of offer.
type outcomes struct {
	waits []time.Duration // of the successful calls, from when they were due
	errs  []error
	took  time.Duration // until the last response
}

// offer starts calls at a steady rate for d, without waiting for earlier ones, and returns when all have ended.
func offer(ctx context.Context, perSecond float64, d time.Duration, call func(ctx context.Context, n int) error) *outcomes {
	var out outcomes
	var mu sync.Mutex // guards out
	var calls sync.WaitGroup

	start := time.Now()
	for n := range int(perSecond * d.Seconds()) {
		due := start.Add(time.Duration(float64(n) / perSecond * float64(time.Second)))
		if testkit.Sleep(ctx, time.Until(due)) != nil {
			break
		}
		calls.Go(func() {
			err := call(ctx, n)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				out.errs = append(out.errs, err)
			} else {
				out.waits = append(out.waits, time.Since(due))
			}
		})
	}

	calls.Wait()
	out.took = time.Since(start)
	return &out
}

// rate returns the successful calls per second.
func (o *outcomes) rate() float64 { return float64(len(o.waits)) / o.took.Seconds() }

// count returns how many calls failed with an error code.
func (o *outcomes) count(code string) (n int) {
	for _, err := range o.errs {
		if strings.Contains(err.Error(), code) {
			n++
		}
	}
	return n
}

// sendBusy sends the n-th text of the accounts that aren't quiet.
func (t *trial) sendBusy(ctx context.Context, n int) error {
	_, err := t.SendText(ctx, t.FirstClient(), quietAccounts+n%(t.Count-quietAccounts), n)
	return err
}

// throughputOf returns the texts per second of callers that wait for their responses.
func (t *trial) throughputOf(ctx context.Context, callers int) (float64, error) {
	t.Batch++
	t.Reconnect()
	total := t.Count * t.size.Each
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(callers)

	start := time.Now()
	for n := range total {
		g.Go(func() error { return t.sendBusy(ctx, n) })
	}
	err := g.Wait()
	return float64(total) / time.Since(start).Seconds(), err
}

// sendQuietly has the quiet accounts send in turn, each on a new connection.
func (t *trial) sendQuietly(ctx context.Context, d time.Duration) *outcomes {
	return offer(ctx, sampleRate, d, func(ctx context.Context, n int) error {
		client := testbed.NewClient(t.FirstNode().URL())
		defer client.Close()
		_, err := t.SendText(ctx, client, n%quietAccounts, n)
		return err
	})
}

// probe requests /readyz as a load balancer does, each time on a new connection.
func (t *trial) probe(ctx context.Context, d time.Duration) *outcomes {
	client := &http.Client{Timeout: t.size.ProbeTimeout, Transport: &http.Transport{DisableKeepAlives: true}}
	return offer(ctx, sampleRate, d, func(context.Context, int) error {
		resp, err := client.Get(t.FirstNode().URL() + "/readyz")
		if err != nil {
			return err
		}
		defer resp.Body.Close()

		if resp.StatusCode != http.StatusOK {
			return fmt.Errorf("GET /readyz: %s", resp.Status)
		}
		return nil
	})
}
