package session

import (
	"context"
	"fmt"
	"sync"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// fakeOutbox keeps the items that a session queues, and never sends them.
type fakeOutbox struct {
	mu    sync.Mutex // guards items
	items []account.OutboxRequest
}

func (o *fakeOutbox) Accept(_ context.Context, _ ownership.Cliente, r account.OutboxRequest) (account.OutboxItem, bool, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.items = append(o.items, r)
	return account.OutboxItem{ID: fmt.Sprint("out_", len(o.items)-1)}, false, nil
}

func (o *fakeOutbox) ItemByKey(_ context.Context, _ ownership.Cliente, key string, _ [32]byte) (account.OutboxItem, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for i, item := range o.items {
		if item.Message.Key == key {
			return account.OutboxItem{ID: fmt.Sprint("out_", i)}, nil
		}
	}
	return account.OutboxItem{}, account.ErrNoOutboxItem
}
