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
	accountID = ownership.Cliente(51)
	writer    = "5491122220001"
	// arrivalTimeout is how long an event may take on a busy machine.
	arrivalTimeout = 30 * time.Second
)

// ErrMissing is returned when a runtime or library is not installed.
var ErrMissing = errors.New("missing")

// Options configures a run.
type Options struct {
	BinDir string // directory of the programs
	Dir    string // bench/interop/signatures
	Python string // virtual environment with the Python library
	Out    io.Writer
	Limit  time.Duration // timeout for the whole run
}

// texts are the signed messages. They contain bytes that a library or proxy might re-encode.
var texts = []string{
	"hola", "ñandú, 你好, 👩‍👩‍👧", "<a href=\"x\">&amp;</a> \u2028 \\ / \u007f\t", strings.Repeat("largo ", 10_000),
}

// Run starts a cluster with an emulator, has a phone send messages, and has each endpoint verify their events. It
// returns an error if an endpoint rejects a valid signature or accepts a forged one. It always stops its processes and
// removes their files.
func Run(ctx context.Context, o Options) (err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, o.Limit, fmt.Errorf("the run took longer than %v", o.Limit))
	defer cancel()
	dir, err := os.MkdirTemp("", "signatures-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	var endpoints []*endpoint
	for _, l := range o.languages() {
		e, err := newEndpoint(l, dir)
		if err != nil {
			return err
		}
		endpoints = append(endpoints, e)
	}
	c, err := cluster.Start(ctx, cluster.Options{Nodes: 2, BinDir: o.BinDir, Emulator: true, FewPrekeys: true,
		NodeArgs: []string{cluster.AllowPrivate}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	if _, err := c.Pair(ctx, accountID, cluster.NumberOf(accountID)); err != nil {
		return err
	}
	if _, err := c.Emulator.AddPhone(ctx, writer, "Beto"); err != nil {
		return err
	}
	for _, e := range endpoints {
		if err := e.Start(ctx); err != nil {
			return err
		}
		defer e.Kill()
		if err := e.check(ctx, c); err != nil {
			return fmt.Errorf("%w\n%s\n%s", err, e.Tail(), c.Tails())
		}
		fmt.Fprintf(o.Out, "ok      %s verifies %d events, and a rotated secret\n", e.Name(), len(texts)+2)
	}
	return nil
}

// check has the endpoint verify all texts. It then rotates the secret, and checks one text with the old secret and one
// with the new.
func (e *endpoint) check(ctx context.Context, c *cluster.Cluster) error {
	client := c.Client()
	webhook, err := client.AddWebhook(ctx, accountID, cluster.Webhook{URL: e.url(), Events: []string{"message"}})
	if err != nil {
		return err
	}
	if err := e.setSecret(webhook.Secret); err != nil {
		return err
	}
	for _, text := range texts {
		if err := e.expectVerified(ctx, c, text); err != nil {
			return err
		}
	}
	for _, v := range e.verdicts() {
		if v.Refused != nil {
			return fmt.Errorf("%s rejected %s: %s", e.Name(), v.ID, *v.Refused)
		}
	}
	if err := e.expectForgeryRejected(ctx); err != nil {
		return err
	}
	rotated, err := client.RotateSecret(ctx, accountID, webhook.ID)
	if err != nil {
		return err
	}
	if rotated.Secret == webhook.Secret {
		return errors.New("rotation did not change the secret")
	}
	if err := e.expectVerified(ctx, c, "by the former secret"); err != nil {
		return err
	}
	if err := e.setSecret(rotated.Secret); err != nil {
		return err
	}
	// If the owner doesn't have the new secret yet, the endpoint rejects the event and the delivery is retried.
	if err := e.expectVerified(ctx, c, "by the new secret"); err != nil {
		return err
	}
	return client.DeleteWebhook(ctx, accountID, webhook.ID)
}

// expectVerified has a phone send a text, and waits until the endpoint has verified its event.
func (e *endpoint) expectVerified(ctx context.Context, c *cluster.Cluster, text string) error {
	if _, err := c.Emulator.SendMessage(ctx, writer, cluster.NumberOf(accountID), text); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, arrivalTimeout, fmt.Errorf("timed out after %v", arrivalTimeout))
	defer cancel()
	return e.await(ctx, "an event", func(v verdict) bool { return v.Text == text })
}

// expectForgeryRejected posts a forged event, to prove that the endpoint checks signatures at all.
func (e *endpoint) expectForgeryRejected(ctx context.Context) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, e.url(), strings.NewReader(`{"payload":{"text":"forged"}}`))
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
		return fmt.Errorf("%s accepted a forged signature", e.Name())
	}
	return nil
}
