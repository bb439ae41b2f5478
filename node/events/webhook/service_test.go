package webhook

import (
	"context"
	"errors"
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
)

// countTimeoutStore is a store whose backlogs are too large to count in time.
type countTimeoutStore struct{ *fakeStore }

func (countTimeoutStore) CountWebhooks(context.Context, []account.Webhook) error {
	return errors.New("timeout")
}

// A webhook with a huge backlog can be deleted, and its dead letters redriven.
func TestRedriveAndDeleteDoNotCountBacklog(t *testing.T) {
	s := newFakeStore()
	s.webhooks["wh_1"] = account.Webhook{ID: "wh_1", Cliente: 51}
	log := slog.New(slog.DiscardHandler)
	registry := NewRegistry(countTimeoutStore{s}, s, s.publish, log)
	dispatcher := New(Config{Deliveries: s, Registry: registry, Metrics: prometheus.NewRegistry(), Log: log})
	d := &Service{Registry: registry, DeadLetterStore: s, Dispatcher: dispatcher}
	if _, err := d.Redrive(t.Context(), 51, "wh_1"); err != nil {
		t.Errorf("redrive: %v", err)
	}
	if err := d.Delete(t.Context(), 51, "wh_1"); err != nil {
		t.Errorf("delete: %v", err)
	}
}
