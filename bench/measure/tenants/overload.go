package tenants

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"time"

	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
)

const (
	slowURLs, slowUploads, hangingTests = 48, 24, 4 // concurrent requests of each kind
	// A slow transfer starts with a burst, which takes space in the node's spool. The uploads alone would need more than mediaSpace.
	urlBurst, uploadBurst = 100_000, 2_000_000
	// After its burst, a transfer has 2,000 bytes per second, which is just enough to be tolerated.
	trickleBytes, trickleInterval = 1000, 500 * time.Millisecond
	// retryPause is the pause before a transfer or a test that has ended starts again.
	retryPause = 2 * time.Second
	// The other requests are paced, because the scenario is about shared pools and not about a node that has no CPU left.
	textInterval, webhookInterval = 500 * time.Millisecond, time.Second
)

// longText has the most characters that a text may have, of four bytes each.
var longText = strings.Repeat("\U0001F600", 65_536)

// overload is the hostile tenant's activity during one half of a round.
type overload struct {
	*tenant
	meter
	server   *httptest.Server // has the webhooks' endpoints and the slow files
	webhooks [][]string       // IDs by index of the account
	loops    sync.WaitGroup
}

// duringOverload starts the overload, runs work once all of it is in place, and then removes it. It fails if the load didn't last.
func duringOverload(ctx context.Context, t *tenant, work func() error) (levels loadLevels, err error) {
	o := &overload{tenant: t, webhooks: make([][]string, len(t.ids))}
	serving, stopServing := context.WithCancel(ctx)
	active, stop := context.WithCancel(ctx)
	o.server = httptest.NewServer(o.handler(serving))
	defer func() {
		stop()
		o.loops.Wait()
		err = errors.Join(err, o.deleteWebhooks(ctx)) // before their calls end, which would cause retries
		stopServing()
		o.server.Close()
		err = errors.Join(err, o.AwaitQuiet(ctx))
	}()
	if err := o.start(active); err != nil {
		return levels, err
	}
	return o.watch(active, min(len(o.ids)*account.MaxWebhooks, minHanging), work)
}

// handler serves the node's requests until serving ends. No response is ever complete.
func (o *overload) handler(serving context.Context) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		defer context.AfterFunc(serving, cancel)()
		if r.Method == http.MethodGet {
			_, _ = io.Copy(flushWriter{w}, &slowReader{ctx: ctx, burst: urlBurst, open: &o.counts[openURLs]})
		} else {
			_, _ = io.Copy(io.Discard, r.Body) // the server notices a closed connection only after the body
			o.counts[hangingCalls].Add(1)
			<-ctx.Done()
			o.counts[hangingCalls].Add(-1)
		}
		panic(http.ErrAbortHandler)
	})
}

// start creates the webhooks, fills the first account's storage, and starts the loops.
func (o *overload) start(ctx context.Context) error {
	for i, c := range o.ids {
		for n := range account.MaxWebhooks {
			var created struct{ ID string }
			if err := o.call(ctx, c, http.MethodPost, "/webhooks", o.largeWebhook(c, n), &created); err != nil {
				return err
			}
			o.webhooks[i] = append(o.webhooks[i], created.ID)
		}
	}
	for range accountStorage/len(longText) + 1 {
		if err := o.receiveText(ctx, 0); err != nil {
			return err
		}
	}
	o.repeat(ctx, 1, textInterval, o.receiveText)
	o.repeat(ctx, 1, textInterval, o.sendLongText)
	o.repeat(ctx, 1, webhookInterval, o.manageWebhooks)
	o.repeat(ctx, hangingTests, retryPause, func(ctx context.Context, n int) error {
		return o.call(ctx, o.account(n), http.MethodPost, o.webhookPath(n)+"/test", nil, nil)
	})
	sender := func(n int) ownership.Cliente { return o.ids[1+n%(len(o.ids)-1)] } // the first account is full, and can't send files
	o.repeat(ctx, slowURLs, retryPause, func(ctx context.Context, n int) error {
		return o.count(o.sendURL(ctx, sender(n), fmt.Sprintf("%s/%d.txt", o.server.URL, n)), codes.MediaBusy, busyFiles)
	})
	o.repeat(ctx, slowUploads, retryPause, func(ctx context.Context, n int) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		content := &slowReader{ctx: ctx, burst: uploadBurst, open: &o.counts[openUploads]}
		return o.count(o.upload(ctx, sender(n), content), codes.MediaBusy, busyFiles)
	})
	return nil
}

// repeat starts loops that call step until ctx ends, with a pause between calls. Each call gets a different number. The loops start at
// even intervals during the first pause.
func (o *overload) repeat(ctx context.Context, loops int, pause time.Duration, step func(ctx context.Context, n int) error) {
	for i := range loops {
		o.loops.Go(func() {
			wait := pause * time.Duration(i) / time.Duration(loops)
			for n := i; testkit.Sleep(ctx, wait) == nil; n, wait = n+loops, pause {
				if err := step(ctx, n); err != nil && ctx.Err() == nil {
					o.lastErr.Store(&err)
				}
			}
		})
	}
}

// largeWebhook returns a webhook just below the size limit. Each has its own URL, so that the node's limit per URL doesn't apply.
func (o *overload) largeWebhook(c ownership.Cliente, n int) object {
	values := func(count int) object {
		all := make(object)
		for i := range count {
			all[fmt.Sprint("x-", i)] = strings.Repeat("x", 1000)
		}
		return all
	}
	return object{"url": fmt.Sprintf("%s/%d/%d", o.server.URL, c, n), "timeout_seconds": 60, "metadata": values(50), "headers": values(10)}
}

// webhookPath returns the path of a webhook of the account whose turn it is.
func (o *overload) webhookPath(n int) string { return "/webhooks/" + o.webhooks[n%len(o.ids)][0] }

// manageWebhooks takes turns at listing all webhooks of an account, changing one, and exceeding each of the two limits.
func (o *overload) manageWebhooks(ctx context.Context, n int) error {
	turn := n / 4
	c := o.account(turn)
	switch n % 4 {
	case 0:
		return o.count(o.call(ctx, c, http.MethodPost, "/webhooks", object{"url": o.server.URL}, nil), codes.InvalidWebhook, tooMany)
	case 1:
		huge := object{"ignore": []string{strings.Repeat("x", 1_000_000)}}
		return o.count(o.call(ctx, c, http.MethodPatch, o.webhookPath(turn), huge, nil), codes.InvalidWebhook, tooLarge)
	case 2:
		return o.countSuccess(o.call(ctx, c, http.MethodGet, "/webhooks?limit=500", nil, nil), webhookLists)
	}
	change := object{"ignore": []string{fmt.Sprint(n)}}
	return o.countSuccess(o.call(ctx, c, http.MethodPatch, o.webhookPath(turn), change, nil), webhookChanges)
}

func (o *overload) sendLongText(ctx context.Context, n int) error {
	return o.count(o.countSuccess(o.sendText(ctx, o.account(n), longText), sentTexts), codes.AccountStorageFull, rejectedTexts)
}

func (o *overload) receiveText(ctx context.Context, n int) error {
	c := o.account(n)
	_, err := o.Emulator.SendMessage(ctx, o.writer(c), testbed.ProductNumber(c), longText)
	return o.countSuccess(err, receivedTexts)
}

// deleteWebhooks deletes the webhooks. Their events can then be pruned, so the accounts are no longer full.
func (o *overload) deleteWebhooks(ctx context.Context) error {
	for i, ids := range o.webhooks {
		for _, id := range ids {
			if err := o.call(ctx, o.ids[i], http.MethodDelete, "/webhooks/"+id, nil, nil); err != nil {
				return err
			}
		}
	}
	return nil
}
