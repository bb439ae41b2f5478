package webhook

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/node/lib/netguard"
)

// countTimeoutStore is a store whose backlogs are too large to count in time.
type countTimeoutStore struct{ *fakeStore }

func (countTimeoutStore) CountWebhooks(context.Context, []account.Webhook) error {
	return errors.New("timeout")
}

// A webhook with a huge backlog can be deleted, and its dead letters redriven.
func TestRedriveAndDeleteDoNotCountBacklog(t *testing.T) {
	s := newFakeStore()
	s.webhooks["wh_1"] = account.Webhook{ID: "wh_1", Cliente: 51}
	log := slog.New(slog.DiscardHandler)
	registry := NewRegistry(countTimeoutStore{s}, s, s.publish, log)
	dispatcher := New(Config{
		Deliveries: s, Registry: registry, Transport: NewTransport(netguard.New(true), 8), Metrics: prometheus.NewRegistry(), Log: log,
	})
	d := &Service{Registry: registry, DeadLetterStore: s, Dispatcher: dispatcher}
	if _, err := d.Redrive(t.Context(), 51, "wh_1", ""); err != nil {
		t.Errorf("redrive: %v", err)
	}
	if err := d.Delete(t.Context(), 51, "wh_1"); err != nil {
		t.Errorf("delete: %v", err)
	}
}

// longValues returns n entries of about 1 KB each, for headers or metadata.
func longValues(n int) map[string]string {
	values := make(map[string]string)
	for i := range n {
		values[fmt.Sprint("x-", i)] = strings.Repeat("x", maxText)
	}
	return values
}

func TestWebhookSizeIsLimited(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n, ctx := c.start(Timing{}), t.Context()
		defer n.stop()
		expect := func(what string, err error, isRejected bool) {
			t.Helper()
			tooLarge := errors.Is(err, account.ErrInvalidWebhook) && strings.Contains(err.Error(), "the limit is 65536")
			if tooLarge != isRejected || !isRejected && err != nil {
				t.Errorf("%s: got %v, want a rejection: %t", what, err, isRejected)
			}
		}
		w := n.addWebhook(51, hubURL, func(w *account.Webhook) { w.Headers = longValues(40) })
		change := func(change func(*account.Webhook)) error {
			_, err := n.service.Change(ctx, 51, w.ID, change)
			return err
		}
		expect("growing past the limit", change(func(w *account.Webhook) { w.Metadata = longValues(40) }), true)
		_, err := n.service.Create(ctx, account.Webhook{Cliente: 51, URL: hubURL, Events: w.Events, Signature: "none", Format: "event",
			Media: "link", Ignore: []string{strings.Repeat("x", maxSize)}}, account.StartPoint{})
		expect("creating a large one", err, true)

		setIgnore := func(size int) { // bypasses the limit, like a node of an earlier release
			_, _ = c.ChangeWebhook(ctx, w.ID, func(w *account.Webhook) error { w.Ignore = []string{strings.Repeat("x", size)}; return nil })
		}
		var concurrently sync.Once
		expect("growing together with a concurrent change", change(func(w *account.Webhook) {
			concurrently.Do(func() { setIgnore(15 << 10) })
			w.Metadata = longValues(15)
		}), true)

		setIgnore(1 << 20)
		expect("pausing an old one", change(func(w *account.Webhook) { w.Paused = true }), false)
		_, err = n.service.Rotate(ctx, 51, w.ID)
		expect("rotating its secret", err, false)
		expect("shrinking it", change(func(w *account.Webhook) { w.Headers = longValues(39) }), false)
		expect("growing it", change(func(w *account.Webhook) { w.URL += "x" }), true)
		expect("deleting it", n.service.Delete(ctx, 51, w.ID), false)
	})
}

func TestDamagedWebhookCanOnlyBeDeleted(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		w := n.addWebhook(51, hubURL, func(w *account.Webhook) { w.Damaged = true })

		_, changeErr := n.service.Change(t.Context(), 51, w.ID, func(*account.Webhook) {})
		_, testErr := n.service.Test(t.Context(), 51, w.ID, "")
		_, redriveErr := n.service.Redrive(t.Context(), 51, w.ID, "")
		for name, err := range map[string]error{"change": changeErr, "test": testErr, "redrive": redriveErr} {
			if !errors.Is(err, account.ErrDamagedWebhook) {
				t.Errorf("%s: got %v, want ErrDamagedWebhook", name, err)
			}
		}

		if err := n.service.Delete(t.Context(), 51, w.ID); err != nil {
			t.Error(err)
		}
	})
}
