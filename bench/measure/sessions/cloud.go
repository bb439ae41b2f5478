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

const barCloud = 1.1 // × the CPU of a text by POST /send

// Cloud measures what a text costs that is sent in the shape of Meta's Cloud API, against one by POST /send.
type Cloud struct {
	Clientes int `default:"50" help:"How many send at once."`
	Each     int `default:"80" help:"Texts that each of them sends in a round, by either way."`
}

// Name returns cloud.
func (c *Cloud) Name() string { return "cloud" }

// About says what it measures.
func (c *Cloud) About() string {
	return "Texts in the shape of the Cloud API, against texts by POST /send; neither has an idempotency key."
}

// Params returns the scenario's sizes.
func (c *Cloud) Params() map[string]string {
	return map[string]string{"clientes": fmt.Sprint(c.Clientes), "each": fmt.Sprint(c.Each)}
}

// Run measures.
func (c *Cloud) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o := *c
	if env.Quick {
		o.Clientes, o.Each = min(o.Clientes, 20), min(o.Each, 40)
	}
	env.Step(0, env.Rounds+1, "accounts")
	a, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.SQLite, Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = a.CloseAfter(err) }()
	w, err := a.NewAccounts(ctx, o.Clientes)
	if err != nil {
		return err
	}
	var shaped, own testbed.Samples
	for round := range env.Rounds {
		env.Step(1+round, env.Rounds+1, "texts by both ways")
		err := testbed.Alternate(round,
			func() error { return o.texts(ctx, w, &shaped, cloudText) },
			func() error { return o.texts(ctx, w, &own, ownText) })
		if err != nil {
			return err
		}
	}
	into.AtMost(barCloud, "CPU per text, against /send", "x", testbed.Ratios(shaped.CPU, own.CPU)...)
	for i, who := range []string{"Cloud API", "/send"} {
		s := []testbed.Samples{shaped, own}[i]
		into.Tell(who+", CPU per text", "ms", s.CPU...)
		into.Tell(who+", texts a second", "1/s", s.Rate...)
		into.Tell(who+", median", "ms", s.Median...)
	}
	return a.CheckReferee(ctx)
}

// request returns the path and the body by which a cliente sends a text.
type request func(from ownership.Cliente, to, text string) (path string, body any)

func ownText(_ ownership.Cliente, to, text string) (string, any) {
	return "/send", map[string]string{"to": to, "message": text}
}

// cloudText has the fields that clients of the Cloud API send.
func cloudText(from ownership.Cliente, to, text string) (string, any) {
	return fmt.Sprintf("/v25.0/%d/messages", from), map[string]any{"messaging_product": "whatsapp", "recipient_type": "individual", "to": to,
		"type": "text", "text": map[string]any{"preview_url": false, "body": text}}
}

// texts has all clientes send at once.
func (c *Cloud) texts(ctx context.Context, w *testbed.Accounts, into *testbed.Samples, as request) error {
	w.Batch++
	return w.SendConcurrently(ctx, c.Clientes, c.Each, into, func(ctx context.Context, i, n int) (time.Duration, error) {
		from := ownership.Cliente(i + 1)
		path, content := as(from, w.Friends[i%len(w.Friends)], fmt.Sprintf("text %d-%d-%d", w.Batch, i, n))
		body, err := json.Marshal(content)
		if err != nil {
			return 0, err
		}
		begun := time.Now()
		_, err = w.Caller().Do(fasthttp.MethodPost, path, from, "", body)
		return time.Since(begun), err
	})
}
