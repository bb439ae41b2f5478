package sessions

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/valyala/fasthttp"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

const maxCloudCPU = 1.1 // relative to the CPU of a text sent with POST /send

// Cloud compares the cost of a text sent through the Cloud API routes with one sent with POST /send.
type Cloud struct {
	Clientes int `default:"50" help:"Number of concurrent senders."`
	Each     int `default:"80" help:"Messages per sender per round, for each API."`
}

// Name implements [measure.Scenario].
func (c *Cloud) Name() string { return "cloud" }

// About implements [measure.Scenario].
func (c *Cloud) About() string {
	return "Cost of sending text messages through the Cloud API route, compared with POST /send. Neither uses idempotency keys."
}

// Run implements [measure.Scenario].
func (c *Cloud) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o := *c
	if env.Quick {
		o.Clientes, o.Each = min(o.Clientes, 20), min(o.Each, 40)
	}
	env.Step(0, env.Rounds+1, "creating accounts")
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.SQLite, Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	a, err := tb.NewAccounts(ctx, o.Clientes)
	if err != nil {
		return err
	}
	var cloud, native testbed.Samples
	for round := range env.Rounds {
		env.Step(1+round, env.Rounds+1, "sending through both APIs")
		err := testbed.Alternate(round,
			func() error { return o.sendTexts(ctx, a, &cloud, cloudText) },
			func() error { return o.sendTexts(ctx, a, &native, nativeText) })
		if err != nil {
			return err
		}
	}
	into.AtMost(maxCloudCPU, "Cloud API, CPU per message relative to /send", "x", testbed.Ratios(cloud.CPU, native.CPU)...)
	for i, side := range []string{"Cloud API", "/send"} {
		s := []testbed.Samples{cloud, native}[i]
		into.Record(side+", CPU per message", "ms", s.CPU...)
		into.Record(side+", throughput", "1/s", s.Rate...)
		into.Record(side+", median latency", "ms", s.Median...)
	}
	return tb.CheckReferee(ctx)
}

// request returns the path and body with which an account sends a text.
type request func(from ownership.Cliente, to, text string) (path string, body any)

func nativeText(_ ownership.Cliente, to, text string) (string, any) {
	return "/send", map[string]string{"to": to, "message": text}
}

// cloudText builds a request with the fields that Cloud API clients send.
func cloudText(from ownership.Cliente, to, text string) (string, any) {
	return fmt.Sprintf("/v25.0/%d/messages", from), map[string]any{"messaging_product": "whatsapp", "recipient_type": "individual", "to": to,
		"type": "text", "text": map[string]any{"preview_url": false, "body": text}}
}

// sendTexts has all accounts send concurrently.
func (c *Cloud) sendTexts(ctx context.Context, a *testbed.Accounts, into *testbed.Samples, build request) error {
	a.Batch++
	return a.SendConcurrently(ctx, c.Clientes, c.Each, into, func(ctx context.Context, i, n int) (time.Duration, error) {
		from := ownership.Cliente(i + 1)
		path, content := build(from, a.Friends[i%len(a.Friends)], fmt.Sprintf("text %d-%d-%d", a.Batch, i, n))
		body, err := json.Marshal(content)
		if err != nil {
			return 0, err
		}
		start := time.Now()
		_, err = a.FirstClient().Do(fasthttp.MethodPost, path, from, "", body)
		return time.Since(start), err
	})
}
