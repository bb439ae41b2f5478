package storetest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store"
)

// Outbox is the outbox of the linked account 5. Its methods fail the test on any error. They refer to an item by a name, which is
// the item's key and recipient. The name's first letter is the chat.
type Outbox struct {
	T       *testing.T
	Ctx     context.Context
	URL     string
	Store   *store.Store
	Account *store.Account
	IDs     map[string]string // by name
}

// OnOutbox runs a parallel test on both databases. Afterwards, it checks the counters from which the limits are enforced.
func OnOutbox(t *testing.T, test func(t *testing.T, f *Outbox)) {
	t.Parallel()
	OnBoth(t, func(t *testing.T, url string) {
		f := &Outbox{T: t, Ctx: Context(t), URL: url, Store: Open(t, url, "n1"), IDs: map[string]string{}}
		f.Account, _, _ = PairedAccount(t, f.Store, 5, 10, "5491100000001")
		test(t, f)
		if wrong := Column(t, f.Store, `SELECT open_items || ' items and ' || file_bytes || ' bytes' FROM outbox_queues q
			WHERE open_items <> (SELECT count(*) FROM outbox_items WHERE cliente = q.cliente AND finished_at = 0)
			OR file_bytes <> (SELECT COALESCE(SUM(size), 0) FROM outbox_files WHERE cliente = q.cliente)`); len(wrong) > 0 {
			t.Errorf("the counters don't match the rows: %v", wrong)
		}
	})
}

// Check ends the test if err isn't nil.
func (f *Outbox) Check(err error) {
	f.T.Helper()
	if err != nil {
		f.T.Fatal(err)
	}
}

// RequestOption changes a request for a new item.
type RequestOption func(*account.OutboxRequest)

// SendingAt sets when the item is due.
func SendingAt(at time.Time) RequestOption { return func(r *account.OutboxRequest) { r.SendAt = at } }

// ExpiringAt sets when the item expires.
func ExpiringAt(at time.Time) RequestOption {
	return func(r *account.OutboxRequest) { r.ExpiresAt = at }
}

// TaggedAs sets the item's tag.
func TaggedAs(tag string) RequestOption { return func(r *account.OutboxRequest) { r.Tag = tag } }

// Uploading makes the message an album of files with these contents.
func Uploading(contents ...string) RequestOption {
	return func(r *account.OutboxRequest) {
		for _, c := range contents {
			file := account.File{Content: strings.NewReader(c), Size: int64(len(c)), SHA256: sha256.Sum256([]byte(c))}
			r.Message.Album = append(r.Message.Album, account.AlbumItem{File: file})
		}
	}
}

// OutboxRequest returns a request for a text. Outbox describes the name.
func OutboxRequest(name string, options ...RequestOption) account.OutboxRequest {
	r := account.OutboxRequest{Message: account.Message{Key: name, To: name, Text: "hi"}, Chat: name[:1]}
	for _, option := range options {
		option(&r)
	}
	return r
}

// TryAdd is like Add, but returns the error.
func (f *Outbox) TryAdd(name string, options ...RequestOption) (account.OutboxItem, error) {
	item, _, err := f.Store.Outbox.Accept(f.Ctx, 5, OutboxRequest(name, options...))
	f.IDs[name] = cmp.Or(item.ID, f.IDs[name])
	return item, err
}

// Add adds an item.
func (f *Outbox) Add(name string, options ...RequestOption) account.OutboxItem {
	f.T.Helper()
	item, err := f.TryAdd(name, options...)
	f.Check(err)
	return item
}

// Cancel cancels an item.
func (f *Outbox) Cancel(name string) {
	f.T.Helper()
	f.Check(ErrorOf(f.Store.Outbox.Cancel(f.Ctx, 5, f.IDs[name])))
}

// QueueText adds a text to the outbox of account 5, and returns the item's ID.
func QueueText(t *testing.T, s *store.Store, key, chat string, ttl time.Duration) string {
	t.Helper()
	item, _, err := s.Outbox.Accept(Context(t), 5, account.OutboxRequest{
		Message: account.Message{Key: key, To: chat, Text: EvasSecret}, Chat: chat, ExpiresAt: time.Now().Add(ttl),
	})
	if err != nil {
		t.Fatal(err)
	}
	return item.ID
}
