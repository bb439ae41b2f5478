package outbox

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/batches"
	"session-manager/node/ownership"
	"session-manager/router/api"
	"session-manager/router/call"
)

func TestOnlyAKeyThatMayReadGetsTheRecipient(t *testing.T) {
	item := batches.Item{
		OutboxItem: account.OutboxItem{State: account.OutboxSent},
		Recipient:  account.NamedPerson{Person: address.Person{Phone: "5491100000001"}, Name: "Ana"}, Content: account.Content{CallbackData: "7"},
	}
	for _, canRead := range []bool{true, false} {
		r := renderer{canRead: canRead}
		body, err := r.render(t.Context(), &item)
		for _, field := range []*string{body.Phone, body.Name, body.CallbackData} {
			if err != nil || (field != nil) != canRead {
				t.Errorf("with canRead %t, got %+v, %v", canRead, body, err)
			}
		}
	}
}

// failingReports can't read anything.
type failingReports struct{ Reports }

func (failingReports) Describe(_ context.Context, _ ownership.Cliente, item account.OutboxItem) (batches.Item, error) {
	return batches.Item{OutboxItem: item}, account.ErrStoreUnavailable
}

func (failingReports) MayExpire(context.Context, ownership.Cliente, *account.OutboxItem) (bool, error) {
	return false, account.ErrStoreUnavailable
}

func TestAcceptedItemIsReturnedEvenIfTheAccountCannotBeRead(t *testing.T) {
	snapshot := func(context.Context, ownership.Cliente) (account.Snapshot, error) {
		return account.Snapshot{}, account.ErrStoreUnavailable
	}
	h := handler{Config: Config{Snapshot: snapshot}, api: &api.Handler{Log: slog.New(slog.DiscardHandler)}}
	item := account.OutboxItem{ID: "out_1", State: account.OutboxQueued}
	resp := h.accepted(t.Context(), new(call.Request), Stores{Reports: failingReports{}}, &item, false)
	if resp.Status != 202 || !strings.Contains(string(resp.Body), `"id":"out_1"`) {
		t.Errorf("got %d %s", resp.Status, resp.Body)
	}
}
