package store

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
)

// outboxFixture is the outbox of the linked account 5. Its methods fail the test on any error. They refer to an item by a name, which is
// the item's key and recipient. The name's first letter is the chat.
type outboxFixture struct {
	t       *testing.T
	ctx     context.Context
	url     string
	store   *Store
	account *Account
	ids     map[string]string // by name
}

// onOutbox runs a parallel test on both databases. Afterwards, it checks the counters from which the limits are enforced.
func onOutbox(t *testing.T, test func(t *testing.T, f *outboxFixture)) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		f := &outboxFixture{t: t, ctx: testContext(t), url: url, store: openStore(t, url, "n1"), ids: map[string]string{}}
		f.account, _, _ = pairedAccount(t, f.store, 5, 10, "5491100000001")
		test(t, f)
		if wrong := queryColumn(t, f.store, `SELECT open_items || ' items and ' || file_bytes || ' bytes' FROM outbox_queues q
			WHERE open_items <> (SELECT count(*) FROM outbox_items WHERE cliente = q.cliente AND finished_at = 0)
			OR file_bytes <> (SELECT COALESCE(SUM(size), 0) FROM outbox_files WHERE cliente = q.cliente)`); len(wrong) > 0 {
			t.Errorf("the counters don't match the rows: %v", wrong)
		}
	})
}

func (f *outboxFixture) check(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

type requestOption func(*account.OutboxRequest)

func sendingAt(at time.Time) requestOption { return func(r *account.OutboxRequest) { r.SendAt = at } }
func expiringAt(at time.Time) requestOption {
	return func(r *account.OutboxRequest) { r.ExpiresAt = at }
}
func taggedAs(tag string) requestOption { return func(r *account.OutboxRequest) { r.Tag = tag } }

// uploading makes the message an album of files with these contents.
func uploading(contents ...string) requestOption {
	return func(r *account.OutboxRequest) {
		for _, c := range contents {
			file := account.File{Content: strings.NewReader(c), Size: int64(len(c)), SHA256: sha256.Sum256([]byte(c))}
			r.Message.Album = append(r.Message.Album, account.AlbumItem{File: file})
		}
	}
}

func outboxRequest(name string, options ...requestOption) account.OutboxRequest {
	r := account.OutboxRequest{Message: account.Message{Key: name, To: name, Text: "hi"}, Chat: name[:1]}
	for _, option := range options {
		option(&r)
	}
	return r
}

func (f *outboxFixture) tryAdd(name string, options ...requestOption) (account.OutboxItem, error) {
	item, _, err := f.store.Outbox.Accept(f.ctx, 5, outboxRequest(name, options...))
	f.ids[name] = cmp.Or(item.ID, f.ids[name])
	return item, err
}

func (f *outboxFixture) add(name string, options ...requestOption) account.OutboxItem {
	f.t.Helper()
	item, err := f.tryAdd(name, options...)
	f.check(err)
	return item
}

// addCopies adds n items like an existing one without files, which is faster than accepting them.
func (f *outboxFixture) addCopies(name string, n int) {
	f.t.Helper()
	const same = "cliente, body_hash, state, recipient, chat, tag, phone, api_key, created_at, send_at, expires_at, deadline, message"
	mustExec(f.t, f.store, fmt.Sprintf(`INSERT INTO outbox_items (id, key, %[1]s)
		WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < %[2]d)
		SELECT id || n, key || '-' || n, %[1]s FROM outbox_items, r WHERE id = $1`, same, n), f.ids[name])
	mustExec(f.t, f.store, "UPDATE outbox_queues SET open_items = open_items + $1 WHERE cliente = 5", n)
}

func (f *outboxFixture) item(name string) account.OutboxItem {
	f.t.Helper()
	item, err := f.store.Outbox.Item(f.ctx, 5, f.ids[name])
	f.check(err)
	return item
}

// set changes columns of an item.
func (f *outboxFixture) set(name, assignments string) {
	f.t.Helper()
	mustExec(f.t, f.store, "UPDATE outbox_items SET "+assignments+" WHERE id = $1", f.ids[name])
}

// Assignments for set.
const (
	asClaimed = "state = 'sending', message_id = 'M'"
	asOverdue = "send_at = 1, expires_at = 2, deadline = 2"
)

func (f *outboxFixture) cancel(name string) {
	f.t.Helper()
	f.check(errorOf(f.store.Outbox.Cancel(f.ctx, 5, f.ids[name])))
}

func (f *outboxFixture) status() account.OutboxStatus {
	f.t.Helper()
	status, err := f.account.Outbox.Status(f.ctx)
	f.check(err)
	return status
}

// endTurn ends a turn that began just now, and that wants the next one as soon as there is work.
func (f *outboxFixture) endTurn(results ...account.OutboxResult) {
	f.t.Helper()
	status := f.status()
	f.check(f.account.Outbox.EndTurn(f.ctx, account.OutboxTurn{Results: results, Version: status.Version, DueAt: status.Now}))
}

func (f *outboxFixture) finished(name string, state account.OutboxState) account.OutboxResult {
	return account.OutboxResult{ID: f.ids[name], State: state, Error: account.ErrorInfo{Code: "CODE", Message: "cause"}}
}

func (f *outboxFixture) postponed(name string, until time.Time) account.OutboxResult {
	r := f.finished(name, "")
	r.RetryAt, r.WaitingFor, r.Attempts = until, account.WaitRetry, 1
	return r
}

func (f *outboxFixture) held(name string, until time.Time) account.OutboxResult {
	return account.OutboxResult{ID: f.ids[name], RetryAt: until, WaitingFor: account.WaitNewChatLimit, Held: true}
}

func (f *outboxFixture) dueItems(now time.Time, withHeld bool, limit int) []account.DueItem {
	f.t.Helper()
	items, err := f.account.Outbox.DueItems(f.ctx, now, withHeld, limit)
	f.check(err)
	return items
}

// wantDueItems checks the result of DueItems. want has the names, separated by spaces.
func (f *outboxFixture) wantDueItems(now time.Time, withHeld bool, limit int, want string) {
	f.t.Helper()
	var names []string
	for _, item := range f.dueItems(now, withHeld, limit) {
		names = append(names, item.To)
	}
	if got := strings.Join(names, " "); got != want {
		f.t.Errorf("the due items are %q, want %q", got, want)
	}
}

// wantItems returns a function that checks the result of a method that lists items.
func (f *outboxFixture) wantItems(want string) func([]account.OutboxItem, error) {
	return func(items []account.OutboxItem, err error) {
		f.t.Helper()
		f.check(err)
		var names []string
		for _, item := range items {
			names = append(names, item.To)
		}
		if got := strings.Join(names, " "); got != want {
			f.t.Errorf("got the items %q, want %q", got, want)
		}
	}
}

// neverDue is the wait of an outbox without work.
const neverDue = 1000 * oneDay

// wantWait checks the time until the outbox is due, to within a few minutes.
func (f *outboxFixture) wantWait(when string, want time.Duration) {
	f.t.Helper()
	due, err := f.store.Outbox.Due(f.ctx, neverDue, math.MaxInt64)
	f.check(err)
	got := neverDue
	if len(due) > 0 {
		got = due[0].Wait
	}
	if (got - want).Abs() > 10*time.Minute {
		f.t.Errorf("%s, the outbox is due in %v, want %v", when, got, want)
	}
}

// wantFiles checks the contents of all stored files, in sorted order.
func (f *outboxFixture) wantFiles(want ...string) {
	f.t.Helper()
	if got := slices.Sorted(slices.Values(queryColumn(f.t, f.store, "SELECT content FROM outbox_files"))); !slices.Equal(got, want) {
		f.t.Errorf("the files %q are stored, want %q", got, want)
	}
}

// inHours returns a time from now that the database can store exactly.
func inHours(n time.Duration) time.Time {
	return time.Now().Add(n * time.Hour).Truncate(time.Second).UTC()
}
