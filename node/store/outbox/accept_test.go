package outbox_test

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
	"session-manager/node/store"
	"session-manager/node/store/outbox"
	"session-manager/node/store/storetest"
)

func TestOutboxItemIsDueNowAndLastsADayByDefault(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		got := f.Add("a1", storetest.TaggedAs("news"))
		now := got.CreatedAt
		want := account.OutboxItem{
			ID: got.ID, State: account.OutboxQueued, To: "a1", Chat: "a", Tag: "news", CreatedAt: now, SendAt: now,
			ExpiresAt: now.Add(storetest.OneDay),
		}
		if stored := f.item("a1"); got != want || stored != want || time.Since(now).Abs() > 10*time.Minute {
			t.Errorf("accepted %+v\nstored %+v\nwant %+v", got, stored, want)
		}

		later := inHours(48)
		got = f.Add("a2", storetest.SendingAt(later.Add(999*time.Nanosecond).In(time.FixedZone("", -3*3600))))
		if got.SendAt != later || got.ExpiresAt != later.Add(storetest.OneDay) || got != f.item("a2") {
			t.Errorf("a scheduled item is %+v", got)
		}
		past := inHours(-2)
		if got = f.Add("a3", storetest.SendingAt(past)); got.SendAt != past || got.ExpiresAt != past.Add(storetest.OneDay) {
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
			if _, err := f.TryAdd(name, storetest.SendingAt(times[0]), storetest.ExpiringAt(times[1])); !errors.Is(err, account.ErrExpiresEarly) {
				t.Errorf("%s: got %v", name, err)
			}
		}
		f.wantItems("")(f.Store.Outbox.Items(f.Ctx, 5, account.OutboxFilter{}, "", 10))
	})
}

func TestOutboxReplaysAKeyWithTheSameBody(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.Add("a1")
		f.Cancel("a1")
		wantReplay := func(when string, r account.OutboxRequest) {
			t.Helper()
			if item, replayed, err := f.Store.Outbox.Accept(f.Ctx, 5, r); item != f.item("a1") || !replayed || err != nil {
				t.Errorf("%s: got %+v, %v, %v", when, item, replayed, err)
			}
			r.Message.BodyHash[0]++
			if _, replayed, err := f.Store.Outbox.Accept(f.Ctx, 5, r); replayed || !errors.Is(err, account.ErrKeyReused) {
				t.Errorf("%s, with another body: got %v, %v", when, replayed, err)
			}
		}
		wantReplay("after a cancellation", storetest.OutboxRequest("a1", storetest.Uploading("file")))
		f.wantFiles()
		wantReplay("after expires_at", storetest.OutboxRequest("a1", storetest.ExpiringAt(inHours(-1))))

		storetest.Acquire(t, f.Store, 6, 10)
		if _, replayed, err := f.Store.Outbox.Accept(f.Ctx, 6, storetest.OutboxRequest("a1")); replayed || err != nil {
			t.Errorf("the same key in another account: got %v, %v", replayed, err)
		}
		if _, err := f.Store.Outbox.ItemByKey(f.Ctx, 5, "unused", [32]byte{}); !errors.Is(err, account.ErrNoOutboxItem) {
			t.Errorf("an unused key: got %v", err)
		}

		f.Store.Outbox.MaxItems = 0
		wantReplay("when the outbox is full", storetest.OutboxRequest("a1"))
		storetest.Exec(t, f.Store, "DELETE FROM clientes WHERE cliente = 5")
		wantReplay("after an abandoned pairing", storetest.OutboxRequest("a1"))
	})
}

// acceptConcurrently makes n requests at once, through two nodes.
func (f *outboxFixture) acceptConcurrently(n int, key func(i int) string) (ids []string, added, full int) {
	other := storetest.Open(f.T, f.URL, "n2")
	other.Outbox.MaxItems = f.Store.Outbox.MaxItems
	var mu sync.Mutex // guards the results
	var callers sync.WaitGroup
	for i := range n {
		callers.Go(func() {
			item, replayed, err := []*store.Store{f.Store, other}[i%2].Outbox.Accept(f.Ctx, 5, storetest.OutboxRequest(key(i)))
			mu.Lock()
			defer mu.Unlock()
			switch {
			case errors.Is(err, account.ErrOutboxFull):
				full++
				return
			case err != nil:
				f.T.Error(err)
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
		f.Store.Outbox.MaxItems = 5
		if ids, added, full := f.acceptConcurrently(8, func(i int) string { return fmt.Sprint(i) }); len(ids) != 5 || added != 5 || full != 3 {
			t.Errorf("%d requests added an item, %d were rejected, and the IDs are %v", added, full, ids)
		}
	})
}

func TestOutboxNeedsAnAccount(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.Check(f.Account.Container.SetDesired(f.Ctx, account.Deleted))
		before := storetest.DumpTables(t, f.Store)
		for _, c := range []ownership.Cliente{5, 6} {
			_, _, err := f.Store.Outbox.Accept(f.Ctx, c, storetest.OutboxRequest("a1"))
			if !errors.Is(err, account.ErrNoAccount) || errors.Is(err, ownership.ErrUnknownOutcome) {
				t.Errorf("account %d: got %v", c, err)
			}
		}
		if after := storetest.DumpTables(t, f.Store); after != before {
			t.Errorf("rows changed:\n%s\nwere:\n%s", after, before)
		}
	})
}

func TestOutboxHasRoomAgainWhenAnItemEnds(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.Store.Outbox.MaxItems = 2
		f.Add("z1", storetest.SendingAt(inHours(1)), storetest.Uploading("kept"))
		for way, end := range map[string]func(name string){
			"sent":     func(name string) { f.endTurn(f.finished(name, account.OutboxSent)) },
			"failed":   func(name string) { f.endTurn(f.finished(name, account.OutboxFailed)) },
			"expired":  func(name string) { f.endTurn(f.finished(name, account.OutboxExpired)) },
			"canceled": f.Cancel,
			"untagged": func(string) {
				f.Check(storetest.ErrorOf(f.Store.Outbox.CancelAll(f.Ctx, 5, account.OutboxFilter{Tag: "tag"})))
			},
			"erased":   func(string) { f.Check(f.Account.Outbox.EraseChats(f.Ctx, []string{"a"})) },
			"restored": func(string) { f.Check(outbox.FailRestored(f.Ctx, f.Store.DB)) },
		} {
			name := "a " + way
			f.Add(name, storetest.TaggedAs("tag"), storetest.Uploading("kept", "own"))
			f.endTurn(f.postponed(name, inHours(1)))
			if _, err := f.TryAdd("b1"); !errors.Is(err, account.ErrOutboxFull) {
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
		f.Store.Outbox.MaxBytes = 10
		f.Add("a1", storetest.Uploading("123456"))
		if _, err := f.TryAdd("a2", storetest.Uploading("abc", "de")); !errors.Is(err, account.ErrOutboxFull) {
			t.Errorf("11 bytes: got %v", err)
		}
		f.wantFiles("123456")
		f.Add("a3", storetest.Uploading("123456", "wxyz", "wxyz"))
		f.Add("a4") // a text needs no room for files
		f.Cancel("a3")
		f.Add("a5", storetest.Uploading("ab", "cd"))
		f.wantFiles("123456", "ab", "cd")
	})
}

func TestOutboxItemRemembersTheNumberOfItsAccount(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		wantPhone := func(name, want string) {
			t.Helper()
			f.Add(name, func(r *account.OutboxRequest) { r.APIKey = "ref" })
			if got := f.dueItems(inHours(1), false, 1)[0]; got.Phone != want || got.APIKey != "ref" {
				t.Errorf("%s: got the number %q and the key %q, want %q and ref", name, got.Phone, got.APIKey, want)
			}
			f.Cancel(name)
		}
		storetest.Exec(t, f.Store, `INSERT INTO states (cliente, incarnation, snapshot) VALUES (5, '', '{"Phone":"+2"}')`)
		wantPhone("linked", "+5491100000001")
		f.Check(f.Account.Purge.Unlink(f.Ctx, account.Restriction{}))
		wantPhone("logged out before the state is reported", "+2")
		storetest.Exec(t, f.Store, `UPDATE states SET snapshot = '{"LastPhone":"+3"}'`)
		wantPhone("logged out", "+3")
		storetest.Exec(t, f.Store, `UPDATE states SET snapshot = '{"State":"QR"}'`)
		wantPhone("never linked", "")
		storetest.Exec(t, f.Store, "DELETE FROM states")
		wantPhone("never started", "")
	})
}

func TestOutboxStoresAFileOnceUntilItsLastItemEnds(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.Add("a1", storetest.Uploading("shared", "own"))
		f.Add("b1", func(r *account.OutboxRequest) {
			storetest.Uploading("shared")(r)
			r.Message.LinkPreview, r.Message.Album = &account.LinkPreview{Image: &r.Message.Album[0].File}, nil
		})
		f.wantFiles("own", "shared")
		f.endTurn(f.finished("a1", account.OutboxSent))
		f.wantFiles("shared")
		hash := sha256.Sum256([]byte("shared"))
		if content, err := f.Account.Outbox.File(f.Ctx, hash); string(content) != "shared" || err != nil {
			t.Errorf("got %q, %v", content, err)
		}

		storetest.Acquire(t, f.Store, 6, 10)
		_, _, err := f.Store.Outbox.Accept(f.Ctx, 6, storetest.OutboxRequest("a1", storetest.Uploading("shared")))
		f.Check(err)
		f.Cancel("b1")
		f.wantFiles("shared")
		if _, err := f.Account.Outbox.File(f.Ctx, hash); !errors.Is(err, account.ErrOutboxItemGone) {
			t.Errorf("a file that only another account has: got %v", err)
		}
	})
}

func TestOutboxKeepsAFileThatIsAcceptedWhileItsLastItemIsCanceled(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		other := storetest.Open(t, f.URL, "n2")
		last := f.Add("first", storetest.Uploading("file")).ID
		for i := range storetest.Volume(30, 300) {
			var canceling sync.WaitGroup
			var cancelErr error
			canceling.Go(func() { _, cancelErr = other.Outbox.Cancel(f.Ctx, 5, last) })
			next, err := f.TryAdd(fmt.Sprint(i), storetest.Uploading("file"))
			canceling.Wait()
			f.Check(errors.Join(err, cancelErr))
			f.wantFiles("file")
			last = next.ID
		}
	})
}

func TestOutboxStoresALargeFileInParts(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		content := strings.Repeat("not a power of two", 100_000)
		f.Add("a1", storetest.Uploading(content))
		got, err := f.Account.Outbox.File(f.Ctx, sha256.Sum256([]byte(content)))
		if parts := storetest.Column(t, f.Store, "SELECT part FROM outbox_files"); string(got) != content || len(parts) < 2 || err != nil {
			t.Errorf("got %d of %d bytes from %d parts: %v", len(got), len(content), len(parts), err)
		}
		f.Cancel("a1")
		f.wantFiles()
	})
}
