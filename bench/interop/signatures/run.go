package signatures

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

const (
	cliente = ownership.Cliente(51)
	writer  = "5491122220001"
	// arrival is how long an event may take on a busy machine.
	arrival = 30 * time.Second
)

// ErrMissing says that something has to be installed first.
var ErrMissing = errors.New("missing")

// Options of a run.
type Options struct {
	BinDir string // of the programs
	Dir    string // bench/interop/signatures
	Python string // virtual environment that has the library for Python
	Out    io.Writer
	Limit  time.Duration // for the whole run
}

// texts are what is signed: bytes that a library or a proxy might write in another way.
var texts = []string{
	"hola", "ñandú, 你好, 👩‍👩‍👧", "<a href=\"x\">&amp;</a> \u2028 \\ / \u007f\t", strings.Repeat("largo ", 10_000),
}

// Run starts a cluster with an emulator, has a phone write, and has each endpoint verify the events. It returns an error where one
// refuses a signature of the product, or takes one of somebody else. Nothing is left running or on disk.
func Run(ctx context.Context, o Options) (err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, o.Limit, fmt.Errorf("the run took longer than %v", o.Limit))
	defer cancel()
	dir, err := os.MkdirTemp("", "signatures-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	var judges []*judge
	for _, l := range o.languages() {
		j, err := newJudge(l, dir)
		if err != nil {
			return err
		}
		judges = append(judges, j)
	}
	c, err := cluster.Start(ctx, cluster.Options{Nodes: 2, BinDir: o.BinDir, Emulator: true, FewPrekeys: true,
		NodeArgs: []string{cluster.AllowPrivate}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	if _, err := c.Pair(ctx, cliente, cluster.NumberOf(cliente)); err != nil {
		return err
	}
	if _, err := c.Emulator.AddPhone(ctx, writer, "Beto"); err != nil {
		return err
	}
	for _, j := range judges {
		if err := j.Start(ctx); err != nil {
			return err
		}
		defer j.Kill()
		if err := j.judge(ctx, c); err != nil {
			return fmt.Errorf("%w\n%s\n%s", err, j.Tail(), c.Tails())
		}
		fmt.Fprintf(o.Out, "ok      %s verifies %d events, and a rotated secret\n", j.Name(), len(texts)+2)
	}
	return nil
}

// judge has one endpoint verify all texts, then a text under the former secret, then one under the new one.
func (j *judge) judge(ctx context.Context, c *cluster.Cluster) error {
	client := c.Client()
	made, err := client.AddWebhook(ctx, cliente, cluster.Webhook{URL: j.url(), Events: []string{"message"}})
	if err != nil {
		return err
	}
	if err := j.trust(made.Secret); err != nil {
		return err
	}
	for _, text := range texts {
		if err := j.takes(ctx, c, text); err != nil {
			return err
		}
	}
	for _, v := range j.verdicts() {
		if v.Refused != nil {
			return fmt.Errorf("%s refuses %s: %s", j.Name(), v.ID, *v.Refused)
		}
	}
	if err := j.refusesStrangers(ctx); err != nil {
		return err
	}
	rotated, err := client.RotateSecret(ctx, cliente, made.ID)
	if err != nil {
		return err
	}
	if rotated.Secret == made.Secret {
		return errors.New("the secret is what it was before its rotation")
	}
	if err := j.takes(ctx, c, "by the former secret"); err != nil {
		return err
	}
	if err := j.trust(rotated.Secret); err != nil {
		return err
	}
	// The owner may not have heard of the new secret yet: then the event is refused, and comes again.
	if err := j.takes(ctx, c, "by the new secret"); err != nil {
		return err
	}
	return client.DeleteWebhook(ctx, cliente, made.ID)
}

// takes has a phone write a text, and waits until the endpoint has verified its event.
func (j *judge) takes(ctx context.Context, c *cluster.Cluster, text string) error {
	if _, err := c.Emulator.SendMessage(ctx, writer, cluster.NumberOf(cliente), text); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, arrival, fmt.Errorf("waited %v", arrival))
	defer cancel()
	return j.await(ctx, "an event", func(v verdict) bool { return v.Text == text })
}

// refusesStrangers posts what nobody has signed: an endpoint that takes it would take anything.
func (j *judge) refusesStrangers(ctx context.Context) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, j.url(), strings.NewReader(`{"payload":{"text":"forged"}}`))
	if err != nil {
		return err
	}
	req.Header.Set("webhook-id", "evt_forged")
	req.Header.Set("webhook-timestamp", fmt.Sprint(time.Now().Unix()))
	req.Header.Set("webhook-signature", "v1,"+strings.Repeat("A", 43)+"=")
	transport := &http.Transport{DisableKeepAlives: true}
	resp, err := transport.RoundTrip(req)
	if err != nil {
		return err
	}
	resp.Body.Close()
	if resp.StatusCode/100 == 2 {
		return fmt.Errorf("%s takes what nobody has signed", j.Name())
	}
	return nil
}
