package webhook

import (
	"context"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

func (s *fakeStore) HoldAccount(_ context.Context, id string, c ownership.Cliente) (inARow int, isAll bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	w := s.webhooks[id]
	if !w.Held.Has(int64(c)) {
		w.Held = account.HeldAccounts{Accounts: append([]int64{int64(c)}, w.Held.Accounts...), InARow: true}
		slices.Sort(w.Held.Accounts)
		s.webhooks[id] = w
		s.inARow = append(s.inARow, c)
	}

	if slices.Contains(s.inARow, c) {
		inARow = len(s.inARow)
	}
	return inARow, len(w.Held.Accounts) == len(s.fences), s.err
}

func (s *fakeStore) ReleaseAccount(_ context.Context, id string, c ownership.Cliente) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	w := s.webhooks[id]
	w.Held = account.HeldAccounts{Accounts: slices.DeleteFunc(slices.Clone(w.Held.Accounts), func(n int64) bool { return n == int64(c) })}
	s.webhooks[id] = w
	s.inARow = nil
	return s.err
}

// acceptOnly makes the endpoints respond with 410 to all other accounts.
func (c *cluster) acceptOnly(accepted ownership.Cliente) {
	c.setHandler(func(call *call, _ context.Context) (int, []string) {
		if call.event.Cliente == accepted {
			return 200, nil
		}
		return 410, nil
	})
}

func (n *node) wantHeld(id string, enabled bool, held ...int64) {
	n.Helper()
	time.Sleep(10 * time.Second)
	if w, err := n.service.Get(n.Context(), 0, id); err != nil || w.Enabled != enabled || !slices.Equal(w.Held.Accounts, held) {
		n.Fatalf("got enabled %v, held %v, %v; want %v, %v", w.Enabled, w.Held.Accounts, err, enabled, held)
	}
}

func (n *node) enable(id string) {
	if _, err := n.service.Change(n.Context(), 0, id, func(w *account.Webhook) { w.Enabled = true }); err != nil {
		n.Fatal(err)
	}
}

func TestGoneHoldsOneAccountAndLosesNothing(t *testing.T) {
	for _, configure := range []func(*account.Webhook){nil, asBot} {
		withCluster(t, func(t *testing.T, c *cluster) {
			n := c.start(Timing{MaxAge: time.Hour})
			defer n.stop()
			current, former := n.own(1), n.own(2)
			w := n.addWebhook(0, hubURL, configure)
			c.acceptOnly(1)

			former.write("111@s.whatsapp.net", "first")
			time.Sleep(4*time.Hour + time.Minute)
			former.write("111@s.whatsapp.net", "second")
			current.write("111@s.whatsapp.net", "hello")
			n.wantHeld(w.ID, true, 2)
			tries := len(c.sequences(hubURL, 2))
			if got := c.sequences(hubURL, 1); len(got) != 1 || tries != 25 || n.lag() != 0 {
				t.Errorf("got %v of the other account, %d tries and a lag of %v; want one event, 25 and 0", got, tries, n.lag())
			}

			c.setHandler(nil)
			n.enable(w.ID)
			n.wantHeld(w.ID, true)
			if got := c.sequences(hubURL, 2)[tries:]; !slices.Equal(got, []int64{1, 2}) {
				t.Errorf("after the hold: got %v, want [1 2]", got)
			}
		})
	}
}

func TestThreeHoldsInARowDisableAWebhookOnce(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n, other := c.start(Timing{}), c.start(Timing{})
		defer n.stop()
		defer other.stop()
		current := other.own(1)
		w := n.addWebhook(0, hubURL, nil)
		c.acceptOnly(1)

		n.own(2).store("message", 0)
		n.own(3).store("message", 0)
		n.wantHeld(w.ID, true, 2, 3)
		current.store("message", 0) // a success on another node restarts the count
		time.Sleep(time.Hour)

		n.own(4).store("message", 0)
		other.own(5).store("message", 0)
		n.wantHeld(w.ID, true, 2, 3, 4, 5)
		n.own(6).store("message", 0)
		n.wantHeld(w.ID, false, 2, 3, 4, 5, 6)

		n.enable(w.ID)
		n.wantHeld(w.ID, true, 2, 3, 4, 5, 6)
	})
}
