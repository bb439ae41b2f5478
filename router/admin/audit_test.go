package admin

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// stalledAudit is a store whose writes finish only when the test receives their keys.
type stalledAudit struct {
	AuditStore
	written chan string
}

func (s stalledAudit) PutAuditEntry(_ context.Context, entry account.AuditEntry) error {
	s.written <- entry.Key
	return nil
}

func TestBusyTenantsLeaveRoomForOtherAuditEntries(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const slots = 8
		store := stalledAudit{written: make(chan string)}
		h := New(Config{MaxAuditWrites: slots, Log: slog.New(slog.DiscardHandler), Stores: func() Stores { return Stores{Audit: store} }})
		record := func(g keys.Grant) {
			h.RecordAudit(&call.Request{Action: &call.Action{Scope: keys.Send}, Grant: &g}, time.Now(), account.AuditEntry{Key: g.Name})
		}

		for range slots {
			record(keys.Grant{Name: "busy"})
		}
		for i := range slots {
			record(keys.Grant{Name: fmt.Sprint("tenant", i)})
		}
		record(keys.Grant{Name: "operator", All: true, Scopes: keys.Operator})

		go func() {
			h.Wait()
			close(store.written)
		}()
		stored := make(map[string]int)
		for key := range store.written {
			stored[key]++
		}
		if stored["tenant0"] != 1 || stored["operator"] != 1 {
			t.Errorf("got %v, want the entries of the second tenant and the operator", stored)
		}
	})
}
