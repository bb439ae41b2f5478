package store

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/outbox"
)

func TestOutboxItemIsDueNowAndLastsADayByDefault(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		got := f.add("a1", taggedAs("news"))
		now := got.CreatedAt
		want := account.OutboxItem{
			ID: got.ID, State: account.OutboxQueued, To: "a1", Chat: "a", Tag: "news", CreatedAt: now, SendAt: now, ExpiresAt: now.Add(oneDay),
		}
		if stored := f.item("a1"); got != want || stored != want || time.Since(now).Abs() > 10*time.Minute {
			t.Errorf("accepted %+v\nstored %+v\nwant %+v", got, stored, want)
		}

		later := inHours(48)
		got = f.add("a2", sendingAt(later.Add(999*time.Nanosecond).In(time.FixedZone("", -3*3600))))
		if got.SendAt != later || got.ExpiresAt != later.Add(oneDay) || got != f.item("a2") {
			t.Errorf("a scheduled item is %+v", got)
		}
		past := inHours(-2)
		if got = f.add("a3", sendingAt(past)); got.SendAt != past || got.ExpiresAt != past.Add(oneDay) {
			t.Errorf("an item with a past send_at is %+v", got)
		}
	})
}

func TestOutboxRejectsAnItemThatExpiresEarly(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		later := inHours(2)
		for name, times := range map[string][2]time.Time{
			"in the past": {{}, inHours(-1)}, "after a past send_at": {inHours(-2), inHours(-1)}, "at the start of 1970": {{}, time.Unix(0, 0)},
			"before send_at": {later, inHours(1)}, "at send_at": {later, later}, "by default, after a send_at of last week": {inHours(-168), {}},
		} {
			if _, err := f.tryAdd(name, sendingAt(times[0]), expiringAt(times[1])); !errors.Is(err, account.ErrExpiresEarly) {
				t.Errorf("%s: got %v", name, err)
			}
		}
		f.wantItems("")(f.store.Outbox.Items(f.ctx, 5, account.OutboxFilter{}, "", 10))
	})
}

func TestOutboxReplaysAKeyWithTheSameBody(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.add("a1")
		f.cancel("a1")
		wantReplay := func(when string, r account.OutboxRequest) {
			t.Helper()
			if item, replayed, err := f.store.Outbox.Accept(f.ctx, 5, r); item != f.item("a1") || !replayed || err != nil {
				t.Errorf("%s: got %+v, %v, %v", when, item, replayed, err)
			}
			r.Message.BodyHash[0]++
			if _, replayed, err := f.store.Outbox.Accept(f.ctx, 5, r); replayed || !errors.Is(err, account.ErrKeyReused) {
				t.Errorf("%s, with another body: got %v, %v", when, replayed, err)
			}
		}
		wantReplay("after a cancellation", outboxRequest("a1", uploading("file")))
		f.wantFiles()
		wantReplay("after expires_at", outboxRequest("a1", expiringAt(inHours(-1))))

		acquire(t, f.store, 6, 10)
		if _, replayed, err := f.store.Outbox.Accept(f.ctx, 6, outboxRequest("a1")); replayed || err != nil {
			t.Errorf("the same key in another account: got %v, %v", replayed, err)
		}
		if _, err := f.store.Outbox.ItemByKey(f.ctx, 5, "unused", [32]byte{}); !errors.Is(err, account.ErrNoOutboxItem) {
			t.Errorf("an unused key: got %v", err)
		}

		f.store.Outbox.MaxItems = 0
		wantReplay("when the outbox is full", outboxRequest("a1"))
		mustExec(t, f.store, "DELETE FROM clientes WHERE cliente = 5")
		wantReplay("after an abandoned pairing", outboxRequest("a1"))
	})
}

// acceptConcurrently makes n requests at once, through two nodes.
func (f *outboxFixture) acceptConcurrently(n int, key func(i int) string) (ids []string, added, full int) {
	other := openStore(f.t, f.url, "n2")
	other.Outbox.MaxItems = f.store.Outbox.MaxItems
	var mu sync.Mutex // guards the results
	var callers sync.WaitGroup
	for i := range n {
		callers.Go(func() {
			item, replayed, err := []*Store{f.store, other}[i%2].Outbox.Accept(f.ctx, 5, outboxRequest(key(i)))
			mu.Lock()
			defer mu.Unlock()
			switch {
			case errors.Is(err, account.ErrOutboxFull):
				full++
				return
			case err != nil:
				f.t.Error(err)
			case !replayed:
				added++
			}
			ids = append(ids, item.ID)
		})
	}
	callers.Wait()
	return slices.Compact(slices.Sorted(slices.Values(ids))), added, full
}

func TestOutboxAcceptsOneOfConcurrentRequestsWithAKey(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		if ids, added, _ := f.acceptConcurrently(8, func(int) string { return "a1" }); len(ids) != 1 || added != 1 {
			t.Errorf("%d requests added an item, and the IDs are %v", added, ids)
		}
	})
}

func TestOutboxLimitHoldsForConcurrentRequests(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.store.Outbox.MaxItems = 5
		if ids, added, full := f.acceptConcurrently(8, func(i int) string { return fmt.Sprint(i) }); len(ids) != 5 || added != 5 || full != 3 {
			t.Errorf("%d requests added an item, %d were rejected, and the IDs are %v", added, full, ids)
		}
	})
}

func TestOutboxNeedsAnAccount(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.check(f.account.Container.SetDesired(f.ctx, account.Deleted))
		before := dumpTables(t, f.store)
		for _, c := range []ownership.Cliente{5, 6} {
			_, _, err := f.store.Outbox.Accept(f.ctx, c, outboxRequest("a1"))
			if !errors.Is(err, account.ErrNoAccount) || errors.Is(err, ownership.ErrUnknownOutcome) {
				t.Errorf("account %d: got %v", c, err)
			}
		}
		if after := dumpTables(t, f.store); after != before {
			t.Errorf("rows changed:\n%s\nwere:\n%s", after, before)
		}
	})
}

func TestOutboxHasRoomAgainWhenAnItemEnds(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.store.Outbox.MaxItems = 2
		f.add("z1", sendingAt(inHours(1)), uploading("kept"))
		for way, end := range map[string]func(name string){
			"sent":     func(name string) { f.endTurn(f.finished(name, account.OutboxSent)) },
			"failed":   func(name string) { f.endTurn(f.finished(name, account.OutboxFailed)) },
			"expired":  func(name string) { f.endTurn(f.finished(name, account.OutboxExpired)) },
			"canceled": f.cancel,
			"untagged": func(string) { f.check(errorOf(f.store.Outbox.CancelTag(f.ctx, 5, "tag"))) },
			"erased":   func(string) { f.check(f.account.Outbox.EraseChats(f.ctx, []string{"a"})) },
			"restored": func(string) { f.check(outbox.FailRestored(f.ctx, f.store.DB)) },
		} {
			name := "a " + way
			f.add(name, taggedAs("tag"), uploading("kept", "own"))
			f.endTurn(f.postponed(name, inHours(1)))
			if _, err := f.tryAdd("b1"); !errors.Is(err, account.ErrOutboxFull) {
				t.Fatalf("before an item is %s: got %v", way, err)
			}
			end(name)
			end(name) // a repetition must free nothing more
			f.wantFiles("kept")
		}
	})
}

func TestOutboxLimitsTheSizeOfDistinctFiles(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.store.Outbox.MaxBytes = 10
		f.add("a1", uploading("123456"))
		if _, err := f.tryAdd("a2", uploading("abc", "de")); !errors.Is(err, account.ErrOutboxFull) {
			t.Errorf("11 bytes: got %v", err)
		}
		f.wantFiles("123456")
		f.add("a3", uploading("123456", "wxyz", "wxyz"))
		f.add("a4") // a text needs no room for files
		f.cancel("a3")
		f.add("a5", uploading("ab", "cd"))
		f.wantFiles("123456", "ab", "cd")
	})
}

func TestOutboxItemRemembersTheNumberOfItsAccount(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		wantPhone := func(name, want string) {
			t.Helper()
			f.add(name, func(r *account.OutboxRequest) { r.APIKey = "ref" })
			if got := f.dueItems(inHours(1), false, 1)[0]; got.Phone != want || got.APIKey != "ref" {
				t.Errorf("%s: got the number %q and the key %q, want %q and ref", name, got.Phone, got.APIKey, want)
			}
			f.cancel(name)
		}
		mustExec(t, f.store, `INSERT INTO states (cliente, incarnation, snapshot) VALUES (5, '', '{"Phone":"+2"}')`)
		wantPhone("linked", "+5491100000001")
		f.check(f.account.Purge.Unlink(f.ctx, account.Restriction{}))
		wantPhone("logged out before the state is reported", "+2")
		mustExec(t, f.store, `UPDATE states SET snapshot = '{"LastPhone":"+3"}'`)
		wantPhone("logged out", "+3")
		mustExec(t, f.store, `UPDATE states SET snapshot = '{"State":"QR"}'`)
		wantPhone("never linked", "")
		mustExec(t, f.store, "DELETE FROM states")
		wantPhone("never started", "")
	})
}

func TestOutboxStoresAFileOnceUntilItsLastItemEnds(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.add("a1", uploading("shared", "own"))
		f.add("b1", func(r *account.OutboxRequest) {
			uploading("shared")(r)
			r.Message.LinkPreview, r.Message.Album = &account.LinkPreview{Image: &r.Message.Album[0].File}, nil
		})
		f.wantFiles("own", "shared")
		f.endTurn(f.finished("a1", account.OutboxSent))
		f.wantFiles("shared")
		hash := sha256.Sum256([]byte("shared"))
		if content, err := f.account.Outbox.File(f.ctx, hash); string(content) != "shared" || err != nil {
			t.Errorf("got %q, %v", content, err)
		}

		acquire(t, f.store, 6, 10)
		_, _, err := f.store.Outbox.Accept(f.ctx, 6, outboxRequest("a1", uploading("shared")))
		f.check(err)
		f.cancel("b1")
		f.wantFiles("shared")
		if _, err := f.account.Outbox.File(f.ctx, hash); !errors.Is(err, account.ErrOutboxItemGone) {
			t.Errorf("a file that only another account has: got %v", err)
		}
	})
}

func TestOutboxKeepsAFileThatIsAcceptedWhileItsLastItemIsCanceled(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		other := openStore(t, f.url, "n2")
		last := f.add("first", uploading("file")).ID
		for i := range volume(30, 300) {
			var canceling sync.WaitGroup
			var cancelErr error
			canceling.Go(func() { _, cancelErr = other.Outbox.Cancel(f.ctx, 5, last) })
			next, err := f.tryAdd(fmt.Sprint(i), uploading("file"))
			canceling.Wait()
			f.check(errors.Join(err, cancelErr))
			f.wantFiles("file")
			last = next.ID
		}
	})
}

func TestOutboxStoresALargeFileInParts(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		content := strings.Repeat("not a power of two", 100_000)
		f.add("a1", uploading(content))
		got, err := f.account.Outbox.File(f.ctx, sha256.Sum256([]byte(content)))
		if parts := queryColumn(t, f.store, "SELECT part FROM outbox_files"); string(got) != content || len(parts) < 2 || err != nil {
			t.Errorf("got %d of %d bytes from %d parts: %v", len(got), len(content), len(parts), err)
		}
		f.cancel("a1")
		f.wantFiles()
	})
}
