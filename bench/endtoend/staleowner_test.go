package endtoend_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// An owner is paused past its lease, and resumes after other nodes have taken over. It then decrypts the messages that
// were waiting in its sockets, but must neither store the ratchet step nor acknowledge them (invariant B). Its sockets
// overlap with its successors', which a pause makes unavoidable, and WhatsApp closes each of them (invariant C).
func TestStaleOwnerChangesNothing(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			f := startCluster(t, 6, cluster.Options{Nodes: 3, Store: store})
			victim := f.owner(f.accounts[0])
			owned := f.ownedBy(victim)
			for _, c := range owned { // establishes the Signal sessions
				f.send(f.Client(), c, "before")
				f.waitAcked(c, f.sendInbound(c, "before"))
			}
			logins := f.logins(owned)

			f.waitStoreIdle()
			f.pauseOutsideWrite(victim)
			ids := make(map[ownership.Cliente]string)
			for _, c := range owned {
				ids[c] = f.sendInbound(c, "into the paused socket")
			}
			f.waitFailover(owned, victim)
			for _, c := range owned {
				f.waitAcked(c, ids[c])
				sent := f.send(f.Client(victim), c, "by the successor")
				f.waitDeliveryStored(c, sent.MessageID, victim) // a late write by the successor would look like the stale owner's
			}
			stored := f.waitStoreIdle()
			mark := f.lastEvent()

			f.must(victim.Resume())
			f.must(victim.Client().WaitMember(waitCtx(t), victim.Name(), true))
			f.waitOldSocketsClosed(owned, logins)
			if now := f.waitStoreIdle(); now != stored {
				t.Errorf("the stale owner changed the store: %s", firstDifference(stored, now))
			}
			f.wantSilenceSince(mark, owned, logins)

			for _, c := range owned {
				if o := f.owner(c); o == victim {
					t.Errorf("account %s moved back to %s", c, victim.Name())
				}
				f.send(victim.Client(), c, "after")
				f.waitShownOnce(c, "before", "by the successor", "after")
				f.waitAcked(c, f.sendInbound(c, "after"))
			}
			f.wantNoViolations(int64(len(owned)))
		})
	}
}

// An owner is paused and resumed with sends in flight. It writes no account state after the takeover, and each message
// arrives once.
func TestStaleOwnerWithSendsInFlight(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 3, cluster.Options{Nodes: 3, Store: cluster.Postgres})
	c := f.accounts[0]
	victim := f.owner(c)
	owned := f.ownedBy(victim)
	audit := newAudit(waitCtx(t), t, f.Store.URL())
	start := audit.now(waitCtx(t), t)
	ctx, stop := context.WithCancel(testCtx(t))
	defer stop()
	var (
		texts []string
		errs  []error
		mu    sync.Mutex // guards texts and errs
		wg    sync.WaitGroup
	)
	for caller := range 9 {
		n := f.Nodes()[caller%3]
		wg.Go(func() {
			for k := 0; ctx.Err() == nil; k++ {
				text := fmt.Sprintf("%d of caller %d", k, caller)
				err := f.sendImpatiently(n.Client(), c, text)
				mu.Lock()
				texts, errs = append(texts, text), append(errs, err)
				mu.Unlock()
			}
		})
	}
	arrived := func(n int) func() bool {
		return func() bool {
			mu.Lock()
			defer mu.Unlock()
			return len(texts) >= n
		}
	}
	testwait.Eventually(t, "sends before the pause", arrived(10))
	f.must(victim.Pause())
	f.waitFailover(owned, victim)
	takenOver := audit.now(waitCtx(t), t)
	if audit.writesBy(waitCtx(t), t, victim.Name(), start) == "" {
		t.Error("the audit recorded no writes from before the pause, so it isn't working")
	}
	mu.Lock()
	n := len(texts)
	mu.Unlock()
	testwait.Eventually(t, "sends by the successor", arrived(n+10))
	f.must(victim.Resume())
	f.must(victim.Client().WaitMember(waitCtx(t), victim.Name(), true))
	mu.Lock()
	n = len(texts)
	mu.Unlock()
	testwait.Eventually(t, "sends after the pause", arrived(n+10))
	stop()
	wg.Wait()
	for i, err := range errs {
		if err != nil {
			t.Errorf("%s: %v", texts[i], err)
		}
	}
	if wrote := audit.writesBy(waitCtx(t), t, victim.Name(), takenOver); wrote != "" {
		t.Errorf("the stale owner wrote after the takeover: %s", wrote)
	}
	f.waitShownOnce(c, texts...)
	t.Logf("%d sends", len(texts))
	f.wantNoViolations(int64(len(owned)))
}

// pauseOutsideWrite pauses a node while it isn't writing to SQLite, because it would lock out all other nodes. Even an
// idle node writes periodically, so the test holds the write lock itself in the meantime.
func (f *fixture) pauseOutsideWrite(n *cluster.Node) {
	f.t.Helper()
	if file, ok := strings.CutPrefix(f.Store.URL(), "sqlite:"); ok {
		db, err := sql.Open("sqlite", fmt.Sprintf("file:%s?_txlock=immediate&_pragma=busy_timeout(%d)", file, testwait.Timeout.Milliseconds()))
		f.must(err)
		defer db.Close()
		tx, err := db.BeginTx(waitCtx(f.t), nil)
		f.must(err)
		defer func() { f.must(tx.Rollback()) }()
	}
	f.must(n.Pause())
}

// waitDeliveryStored waits until the delivery receipt of a sent message is stored. It doesn't ask the paused node.
func (f *fixture) waitDeliveryStored(c ownership.Cliente, id string, paused *cluster.Node) {
	f.t.Helper()
	nodes := slices.DeleteFunc(f.Nodes(), func(n *cluster.Node) bool { return n == paused })
	testwait.Eventually(f.t, "the delivery receipt of "+id, func() bool {
		_, body, err := f.do(nodes[0], http.MethodGet, "/sends/"+id, c)
		return err == nil && strings.Contains(body, `"state":"delivered"`)
	})
}

// sendImpatiently retries a message until it is acknowledged. It abandons each attempt after two seconds, so that the
// paused node finds stale requests in its sockets when it resumes.
func (f *fixture) sendImpatiently(client *cluster.Client, c ownership.Cliente, text string) (err error) {
	for range 60 {
		ctx, cancel := context.WithTimeoutCause(context.Background(), 2*time.Second, errors.New("waited 2s"))
		_, _, err = client.SendUntil(ctx, c, f.message(c, text))
		cancel()
		if err == nil {
			return nil
		}
	}
	return err
}

func (f *fixture) lastEvent() int64 {
	f.t.Helper()
	stats, err := f.Emulator.Stats(waitCtx(f.t))
	f.must(err)
	return stats.LastEvent
}

// waitStoreIdle waits until the store has not changed for a second, and returns its dump.
func (f *fixture) waitStoreIdle() string {
	f.t.Helper()
	ctx := testCtx(f.t)
	last, since := "", time.Now()
	f.must(testkit.AwaitEvery(ctx, 200*time.Millisecond, "the store to be idle", func(context.Context) (bool, string, error) {
		now := dump(ctx, f.t, f.Store.URL())
		if now != last {
			if last != "" {
				f.t.Logf("the store is still changing: %s", firstDifference(last, now))
			}
			last, since = now, time.Now()
		}
		return time.Since(since) > time.Second, "rows are changing", nil
	}))
	return last
}

// waitOldSocketsClosed waits until the emulator has seen the sockets of the given logins close.
func (f *fixture) waitOldSocketsClosed(accounts []ownership.Cliente, logins map[string]int) {
	f.t.Helper()
	for _, c := range accounts {
		number := cluster.NumberOf(c)
		f.must(testkit.Await(waitCtx(f.t), "closing of the old socket of "+number, func(ctx context.Context) (bool, string, error) {
			events, err := f.Emulator.Events(ctx, 0)
			for _, e := range events {
				if e.Kind == referee.KindLogout && e.Number == number && e.Login == logins[number] {
					return true, "", err
				}
			}
			return false, "open", err
		}))
	}
}

// wantSilenceSince checks that the given logins did nothing after the event mark, except close their sockets.
func (f *fixture) wantSilenceSince(mark int64, accounts []ownership.Cliente, logins map[string]int) {
	f.t.Helper()
	events, err := f.Emulator.Events(waitCtx(f.t), mark)
	f.must(err)
	for _, e := range events {
		if e.Login != 0 && e.Login <= logins[e.Number] && e.Kind != referee.KindLogout {
			f.t.Errorf("the stale owner sent something: %+v", e)
		}
	}
}
