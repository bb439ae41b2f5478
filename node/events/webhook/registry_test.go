package webhook

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

// fakeFollower follows a fixed set of accounts, and counts what it is given.
type fakeFollower struct {
	*Registry
	accounts []ownership.Cliente

	mu    sync.Mutex // guards the fields below
	known int        // webhooks in the last read
	reads map[ownership.Cliente]int
}

func startFollower(t *testing.T, store *fakeStore, accounts ...ownership.Cliente) *fakeFollower {
	f := &fakeFollower{Registry: NewRegistry(store, store, store.publish, slog.New(slog.DiscardHandler)), accounts: accounts,
		reads: make(map[ownership.Cliente]int)}
	go f.watch(t.Context(), f)
	return f
}

func (f *fakeFollower) followed() []ownership.Cliente    { return slices.Clone(f.accounts) }
func (f *fakeFollower) follows(c ownership.Cliente) bool { return slices.Contains(f.accounts, c) }

func (f *fakeFollower) setWebhooks(accounts []ownership.Cliente, webhooks []account.Webhook) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.known = len(webhooks)
	for _, c := range accounts {
		f.reads[c]++
	}
}

// takeReads returns the accounts that were read since the last call.
func (f *fakeFollower) takeReads() []ownership.Cliente {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer clear(f.reads)
	return slices.Sorted(maps.Keys(f.reads))
}

// A change takes effect without delay, at the node that made it and at others. A flood of changes costs few reads.
func TestRegistryFollowsChanges(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		store := newFakeStore()
		local, remote := startFollower(t, store, 0), startFollower(t, store, 0)
		created := 0
		put := func() {
			created++
			if err := local.Put(t.Context(), account.Webhook{ID: fmt.Sprint(created)}, account.StartPoint{}); err != nil {
				t.Fatal(err)
			}
		}
		expectAll := func() {
			t.Helper()
			if synctest.Wait(); local.known != created || remote.known != created {
				t.Fatalf("the nodes have %d and %d webhooks, want %d", local.known, remote.known, created)
			}
		}
		for range 3 {
			put()
			expectAll()
		}

		for range 1000 {
			time.Sleep(time.Millisecond)
			put()
		}
		time.Sleep(3 * readInterval)
		expectAll()
		if max(local.reads[0], remote.reads[0]) > 20 {
			t.Errorf("the nodes read the store %d and %d times, want at most 20", local.reads[0], remote.reads[0])
		}
	})
}

func TestChangeIsReadOnlyForItsAccount(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		store, ctx := newFakeStore(), t.Context()
		store.versions = []string{"FIRST"}
		owner, other := startFollower(t, store, 0, 51, 52), startFollower(t, store, 0, 53)
		expect := func(what string, err error, atOwner, atOther []ownership.Cliente) {
			t.Helper()
			time.Sleep(time.Second)
			if a, b := owner.takeReads(), other.takeReads(); err != nil || !slices.Equal(a, atOwner) || !slices.Equal(b, atOther) {
				t.Errorf("%s: the nodes read the accounts %v and %v, want %v and %v; error: %v", what, a, b, atOwner, atOther, err)
			}
		}
		expect("startup", nil, owner.accounts, other.accounts)
		w, only51 := account.Webhook{ID: "wh_1", Cliente: 51}, []ownership.Cliente{51}
		expect("creation", other.Put(ctx, w, account.StartPoint{}), only51, nil)
		_, err := other.Change(ctx, w.ID, func(*account.Webhook) error { return nil })
		expect("change", err, only51, nil)
		expect("deletion", other.Delete(ctx, w), only51, nil)
		expect("change by an earlier release", store.publish(ctx, topic, "01MAS2QNSRF7X4ZJJJ3D658WQZ"), owner.accounts, other.accounts)
		store.mu.Lock()
		store.versions = nil
		store.mu.Unlock()
		expect("missed notifications", store.publish(ctx, topic, "LAST 51"), owner.accounts, other.accounts)
	})
}

func TestNodeHoldsOnlyWebhooksOfItsAccounts(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		c.seedWebhooks(0, 1, hubURL)
		c.seedWebhooks(1, 2, hubURL)
		c.seedWebhooks(2, 4, hubURL)
		n := c.start(Timing{})
		defer n.stop()
		expect := func(what string, want int) {
			t.Helper()
			time.Sleep(2 * refreshInterval)
			n.Dispatcher.mu.Lock()
			defer n.Dispatcher.mu.Unlock()
			if got := len(n.hooks.byID); got != want {
				t.Errorf("%s: the node has %d webhooks, want %d", what, got, want)
			}
		}
		expect("without accounts", 1)
		first := n.own(1)
		expect("with one account", 3)
		second := n.own(1)
		first.release()
		expect("after the account was acquired again", 3)
		second.release()
		expect("after its release", 1)
	})
}

func TestEventsWaitForTheWebhooksOfANewAccount(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		n.addWebhook(51, hubURL, func(w *account.Webhook) { w.Events = []string{"*", "session.qr"} })
		setError := func(err error) {
			c.fakeStore.mu.Lock()
			defer c.fakeStore.mu.Unlock()
			c.err = err
		}
		setError(errors.New("no database"))
		o := n.own(51)
		o.Publish(account.Event{ID: "evt_qr", Name: "session.qr", StoredAt: time.Now(), Payload: []byte(`{}`)})
		o.store("message", 0)
		time.Sleep(time.Second)
		setError(nil)
		n.registry.load() // the fixture's registry would retry only after the QR code has expired
		time.Sleep(time.Minute)
		if calls := c.received(); len(calls) != 2 {
			t.Errorf("got %d calls, want the QR code and the message", len(calls))
		}
	})
}
