package router

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/batches"
	"session-manager/node/ownership"
)

// fakeOutbox keeps one account's outbox and opt-out list in memory.
type fakeOutbox struct {
	mu       sync.Mutex // guards the fields below
	items    []account.OutboxItem
	requests []account.OutboxRequest // one for each item that Accept added
	files    []string                // the content of their uploaded files
	optOuts  []account.OptOut
	readErr  error // returned by Addresses
	writeErr error // returned by Accept, Cancel and CancelAll
	woken    []ownership.Cliente
}

// The fake account knows that knownLID and knownPhone are one person.
const knownLID, knownPhone = "77@lid", "5491100000002@s.whatsapp.net"

// with runs f with the mutex held.
func (o *fakeOutbox) with(f func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	f()
}

// accepted returns the requests that added an item.
func (o *fakeOutbox) accepted() (requests []account.OutboxRequest) {
	o.with(func() { requests = slices.Clone(o.requests) })
	return requests
}

func (o *fakeOutbox) Accept(ctx context.Context, c ownership.Cliente, r account.OutboxRequest) (account.OutboxItem, bool, error) {
	if item, err := o.ItemByKey(ctx, c, r.Message.Key, r.Message.BodyHash); err != account.ErrNoOutboxItem {
		return item, err == nil, err
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.writeErr != nil {
		return account.OutboxItem{}, false, o.writeErr
	}
	for f := range r.Message.Files() {
		if f.Content != nil {
			content, _ := io.ReadAll(io.NewSectionReader(f.Content, 0, f.Size))
			o.files = append(o.files, string(content))
		}
	}
	item := account.OutboxItem{ID: fmt.Sprintf("out_%d_%03d", c, len(o.items)), State: account.OutboxQueued, To: r.Message.To, Tag: r.Tag}
	item.CreatedAt = time.Now()
	item.SendAt = cmp.Or(r.SendAt, item.CreatedAt)
	item.ExpiresAt = cmp.Or(r.ExpiresAt, item.SendAt.Add(account.DefaultOutboxTTL))
	o.items, o.requests = append(o.items, item), append(o.requests, r)
	return item, false, nil
}

func (o *fakeOutbox) ItemByKey(_ context.Context, _ ownership.Cliente, key string, hash [32]byte) (account.OutboxItem, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch i := slices.IndexFunc(o.requests, func(r account.OutboxRequest) bool { return r.Message.Key == key }); {
	case i < 0:
		return account.OutboxItem{}, account.ErrNoOutboxItem
	case o.requests[i].Message.BodyHash != hash:
		return account.OutboxItem{}, account.ErrKeyReused
	default:
		return o.items[i], nil
	}
}

func (o *fakeOutbox) Item(_ context.Context, _ ownership.Cliente, id string) (account.OutboxItem, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if i := slices.IndexFunc(o.items, func(item account.OutboxItem) bool { return item.ID == id }); i >= 0 {
		return o.items[i], nil
	}
	return account.OutboxItem{}, account.ErrNoOutboxItem
}

func isSelected(item *account.OutboxItem, f account.OutboxFilter) bool {
	jids, _ := parseChat(item.To)
	hasChat := f.Chats == nil || slices.ContainsFunc(jids, func(jid string) bool { return slices.Contains(f.Chats, jid) })
	return (f.States == nil || slices.Contains(f.States, item.State)) && cmp.Or(f.Tag, item.Tag) == item.Tag && hasChat
}

func (o *fakeOutbox) Items(
	_ context.Context, _ ownership.Cliente, f batches.Filter, after string, limit int,
) (page []batches.Item, next string, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, item := range o.items {
		switch {
		case item.ID <= after || !isSelected(&item, f.OutboxFilter):
		case len(page) == limit:
			return page, page[limit-1].ID, nil
		default:
			page = append(page, batches.Item{OutboxItem: item})
		}
	}
	return page, "", nil
}

// The end-to-end tests cover results and batches, so these methods have none.

func (*fakeOutbox) Describe(_ context.Context, _ ownership.Cliente, item account.OutboxItem) (batches.Item, error) {
	return batches.Item{OutboxItem: item}, nil
}

func (*fakeOutbox) MayExpire(context.Context, ownership.Cliente, *account.OutboxItem) (bool, error) {
	return false, nil
}

func (*fakeOutbox) Conditions(_ context.Context, _ ownership.Cliente, s account.Snapshot) (*account.OutboxConditions, error) {
	return &account.OutboxConditions{Now: time.Now(), IsOffline: s.State != account.Ready}, nil
}

func (*fakeOutbox) Summary(context.Context, ownership.Cliente, string, time.Time) (batches.Summary, error) {
	return batches.Summary{}, account.ErrNoBatch
}

func (*fakeOutbox) Summaries(context.Context, ownership.Cliente, string, int) ([]batches.Summary, string, error) {
	return nil, "", nil
}

func (*fakeOutbox) ChangeBatch(context.Context, ownership.Cliente, string, account.BatchChange) error {
	return account.ErrNoBatch
}

func (o *fakeOutbox) Cancel(ctx context.Context, c ownership.Cliente, id string) (account.OutboxItem, error) {
	if _, err := o.cancel(func(item *account.OutboxItem) bool { return item.ID == id }); err != nil {
		return account.OutboxItem{}, err
	}
	item, err := o.Item(ctx, c, id)
	if item.MessageID != "" {
		return item, account.ErrOutboxItemSent
	}
	return item, err
}

func (o *fakeOutbox) CancelAll(_ context.Context, _ ownership.Cliente, f account.OutboxFilter) (int, error) {
	return o.cancel(func(item *account.OutboxItem) bool { return isSelected(item, f) })
}

func (o *fakeOutbox) cancel(want func(*account.OutboxItem) bool) (canceled int, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for i := range o.items {
		if item := &o.items[i]; o.writeErr == nil && item.State == account.OutboxQueued && want(item) {
			item.State = account.OutboxCanceled
			canceled++
		}
	}
	return canceled, o.writeErr
}

func (*fakeOutbox) Phone(context.Context, ownership.Cliente) (string, error) { return "", nil }

func (o *fakeOutbox) Wake(_ context.Context, c ownership.Cliente) error {
	o.with(func() { o.woken = append(o.woken, c) })
	return nil
}

func (o *fakeOutbox) Addresses(_ context.Context, _ ownership.Cliente, jids address.Chat) (address.Chat, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if slices.Contains(jids, knownLID) || slices.Contains(jids, knownPhone) {
		jids = append(jids, knownLID, knownPhone)
	}
	return jids, o.readErr
}

func (o *fakeOutbox) OptOuts(_ context.Context, _ ownership.Cliente, cursor string, limit int) ([]account.OptOut, string, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	from, _ := strconv.Atoi(cursor)
	if to := from + limit; to < len(o.optOuts) {
		return o.optOuts[from:to], strconv.Itoa(to), nil
	}
	return o.optOuts[from:], "", nil
}

// LastLiveMessage reports that only knownPhone has just written.
func (*fakeOutbox) LastLiveMessage(_ context.Context, _ ownership.Cliente, jids address.Chat) (m account.LiveMessage, _ error) {
	if slices.Contains(jids, knownPhone) {
		m.WrittenAt = time.Now()
	}
	return m, nil
}

func (o *fakeOutbox) Entries(_ context.Context, _ ownership.Cliente, addresses []address.Chat) ([]account.OptOut, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	entries := make([]account.OptOut, len(addresses))
	for i, jids := range addresses {
		for _, e := range o.optOuts {
			if slices.Contains(jids, e.Phone+"@s.whatsapp.net") {
				entries[i] = e
			}
		}
	}
	return entries, nil
}

// parseChat mimics addresstext.Parse.
func parseChat(text string) (address.Chat, error) {
	if text = strings.TrimSuffix(text, "@s.whatsapp.net"); strings.Contains(text, "@") {
		return []string{text}, nil
	}
	if _, err := strconv.ParseUint(text, 10, 64); err != nil {
		return nil, fmt.Errorf("%w: %q", account.ErrInvalidRecipient, text)
	}
	jids := []string{text + "@s.whatsapp.net"}
	if national, ok := strings.CutPrefix(text, "549"); ok {
		jids = append(jids, "54"+national+"@s.whatsapp.net")
	}
	return jids, nil
}

func (*fakeOutbox) MayBeHidden(context.Context, ownership.Cliente, []address.Chat) (bool, error) {
	return false, nil
}

func (*fakeOutbox) Standings(_ context.Context, _ ownership.Cliente, people []address.Chat) ([]batches.Standing, error) {
	return make([]batches.Standing, len(people)), nil
}

func (*fakeOutbox) EndOf(_ context.Context, _ ownership.Cliente, d batches.Draft) (time.Time, error) {
	return d.SendAt, nil
}
