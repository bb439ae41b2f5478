package webhook

import (
	"sync/atomic"
	"testing"
	"time"

	"session-manager/node/account"
)

// labelProducer records whether a webhook subscribes to label.update.
type labelProducer struct{ wanted atomic.Bool }

func (p *labelProducer) SetSubscriptions(subscribes func(event string) bool) {
	p.wanted.Store(subscribes(account.EventLabelUpdate))
}

func (*labelProducer) IsCatchingUp() bool { return false }

func TestProducerLearnsWhichEventsWebhooksName(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		var first, second, late labelProducer
		n.own(1).Inform(&first)
		n.own(2).Inform(&second)
		want := func(when string, wantFirst, wantSecond bool) {
			t.Helper()
			time.Sleep(time.Second) // on the fake clock
			if first.wanted.Load() != wantFirst || second.wanted.Load() != wantSecond {
				t.Errorf("%s: got %t and %t, want %t and %t", when, first.wanted.Load(), second.wanted.Load(), wantFirst, wantSecond)
			}
		}
		byName := func(w *account.Webhook) { w.Events = []string{account.EventLabelUpdate} }
		n.addWebhook(1, "https://a.example/all", func(w *account.Webhook) { w.Events = []string{"*"} })
		want("with a wildcard", false, false)
		own := n.addWebhook(1, "https://a.example/labels", byName)
		want("with the account's webhook", true, false)
		if err := n.registry.Delete(t.Context(), own); err != nil {
			t.Fatal(err)
		}
		want("after its deletion", false, false)
		n.addWebhook(allAccounts, "https://a.example/everyone", byName)
		want("with a webhook for all accounts", true, true)
		if n.own(3).Inform(&late); !late.wanted.Load() {
			t.Error("an account that starts later doesn't learn of the webhook for all accounts")
		}
	})
}
