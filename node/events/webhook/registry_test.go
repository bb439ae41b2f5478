package webhook

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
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

	mu         sync.Mutex // guards the fields below
	known      map[string]bool
	reads      int
	selections map[string]bool // what was read, in the form of a notification
}

// notifyingStore is a fake of both the store and etcd.
type notifyingStore interface {
	Store
	Notifier
	publish(ctx context.Context, topic, version string) error
}

func startFollower(t *testing.T, store notifyingStore, accounts ...ownership.Cliente) *fakeFollower {
	f := &fakeFollower{Registry: NewRegistry(store, store, store.publish, slog.New(slog.DiscardHandler)), accounts: accounts,
		known: make(map[string]bool), selections: make(map[string]bool)}
	go f.watch(t.Context(), f)
	return f
}

func (f *fakeFollower) followed() (all []selection) {
	for _, c := range f.accounts {
		all = append(all, selection{cliente: c})
	}
	return all
}

func (f *fakeFollower) follows(c ownership.Cliente) bool { return slices.Contains(f.accounts, c) }

func (f *fakeFollower) setWebhooks(selections []selection, webhooks []account.Webhook) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.reads++
	for _, w := range webhooks {
		f.known[w.ID] = true
	}
	for _, t := range selections {
		f.selections[fmt.Sprint(t.cliente, "/", t.id)] = true
	}
}

// takeTargets returns what was read since the last call.
func (f *fakeFollower) takeTargets() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer clear(f.selections)
	return strings.Join(slices.Sorted(maps.Keys(f.selections)), " ")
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
			if synctest.Wait(); len(local.known) != created || len(remote.known) != created {
				t.Fatalf("the nodes have %d and %d webhooks, want %d", len(local.known), len(remote.known), created)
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
		if max(local.reads, remote.reads) > 20 {
			t.Errorf("the nodes read the store %d and %d times, want at most 20", local.reads, remote.reads)
		}
	})
}

func TestOnlyTheOwnerReadsAChangedWebhook(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		store, ctx := newFakeStore(), t.Context()
		store.versions = []string{"FIRST"}
		owner, other := startFollower(t, store, 0, 51, 52), startFollower(t, store, 0, 53)
		expect := func(what string, err error, atOwner, atOther string) {
			t.Helper()
			time.Sleep(time.Second)
			if a, b := owner.takeTargets(), other.takeTargets(); err != nil || a != atOwner || b != atOther {
				t.Errorf("%s: the nodes read %q and %q, want %q and %q; error: %v", what, a, b, atOwner, atOther, err)
			}
		}
		expect("startup", nil, "0/ 51/ 52/", "0/ 53/")
		w := account.Webhook{ID: "wh_1", Cliente: 51}
		expect("creation", other.Put(ctx, w, account.StartPoint{}), "51/wh_1", "")
		_, err := other.Change(ctx, w.ID, func(*account.Webhook) error { return nil })
		expect("change", err, "51/wh_1", "")
		expect("deletion", other.Delete(ctx, w), "51/wh_1", "")
		other.Invalidate(52)
		expect("deletion of an account", nil, "52/", "")
		expect("change by an earlier release", store.publish(ctx, topic, "01MAS2QNSRF7X4ZJJJ3D658WQZ"), "0/ 51/ 52/", "0/ 53/")
		store.mu.Lock()
		store.versions = nil
		store.mu.Unlock()
		expect("missed notifications", store.publish(ctx, topic, "LAST 51/wh_1"), "0/ 51/ 52/", "0/ 53/")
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

// timeoutStore can't read the webhooks of several accounts in time.
type timeoutStore struct{ *fakeStore }

func (s timeoutStore) Webhooks(ctx context.Context, accounts []ownership.Cliente, ids []string) ([]account.Webhook, error) {
	if len(accounts) > 1 {
		return nil, context.DeadlineExceeded
	}
	return s.fakeStore.Webhooks(ctx, accounts, ids)
}

func TestReadsShrinkAfterTimeouts(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f := startFollower(t, timeoutStore{newFakeStore()}, 0, 51, 52)
		time.Sleep(refreshInterval / 2)
		if got := f.takeTargets(); got != "0/ 51/ 52/" {
			t.Errorf("got %q, want all three accounts", got)
		}
	})
}
