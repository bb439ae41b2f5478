package outbox

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/batches"
	"session-manager/node/ownership"
	"session-manager/router/api"
	"session-manager/router/call"
)

// fakeAccount counts the reads of an account's state and settings.
type fakeAccount struct {
	api.SettingsStore
	Reports
	isReady   bool
	isAtLimit bool
	hours     account.SendingHours
	err       error
	reads     int
}

func (a *fakeAccount) canSend(context.Context, ownership.Cliente) (bool, error) {
	a.reads++
	return a.isReady, a.err
}

func (a *fakeAccount) Settings(context.Context, ownership.Cliente) (account.Settings, error) {
	a.reads++
	return account.Settings{Rules: account.SendingRules{Hours: a.hours}}, nil
}

func (a *fakeAccount) IsAtNewChatLimit(context.Context, ownership.Cliente) (bool, error) {
	a.reads++
	return a.isAtLimit, nil
}

func TestWaitingFor(t *testing.T) {
	now := time.Date(2030, 1, 7, 8, 0, 0, 0, time.UTC)
	later := now.Add(time.Second)
	open := account.SendingHours{From: "07:00", To: "20:00", Timezone: "UTC"}
	closed := account.SendingHours{From: "09:00", To: "20:00", Timezone: "UTC"}
	held := account.OutboxItem{State: account.OutboxQueued, WaitingFor: account.WaitNewChatLimit}
	ready := fakeAccount{isReady: true, hours: open}
	for _, row := range []struct {
		name  string
		item  account.OutboxItem
		of    fakeAccount
		want  account.WaitReason
		reads int
	}{
		{"finished", account.OutboxItem{State: account.OutboxCanceled, SendAt: later, WaitingFor: account.WaitRetry}, fakeAccount{}, "", 0},
		{"scheduled", account.OutboxItem{State: account.OutboxQueued, SendAt: later}, fakeAccount{}, account.WaitSendAt, 0},
		{"offline", held, fakeAccount{hours: closed}, account.WaitAccount, 1},
		{"closed", held, fakeAccount{isReady: true, hours: closed}, account.WaitSendingHours, 2},
		{"held", held, fakeAccount{isReady: true, isAtLimit: true}, account.WaitNewChatLimit, 3},
		{"held by a limit that was raised", held, ready, account.WaitPace, 3},
		{"due", account.OutboxItem{State: account.OutboxQueued, SendAt: now}, ready, account.WaitPace, 2},
		{"due by another clock", account.OutboxItem{State: account.OutboxQueued, CreatedAt: later, SendAt: later}, ready, account.WaitPace, 2},
		{"in flight", account.OutboxItem{State: account.OutboxSending}, ready, "", 2},
		{"postponed", account.OutboxItem{State: account.OutboxSending, WaitingFor: account.WaitRetry}, ready, account.WaitRetry, 2},
	} {
		r := renderer{now: now, canSend: row.of.canSend, settings: &row.of, reports: &row.of}
		for range 2 { // further items cost no reads
			if got, err := r.waitingFor(t.Context(), &row.item); got != row.want || err != nil || row.of.reads != row.reads {
				t.Errorf("%s: got %q, %v after %d reads, want %q after %d", row.name, got, err, row.of.reads, row.want, row.reads)
			}
		}
	}
}

func TestOnlyAKeyThatMayReadGetsTheRecipient(t *testing.T) {
	item := batches.Item{
		OutboxItem: account.OutboxItem{State: account.OutboxSent},
		Recipient:  account.Person{Phone: "5491100000001", Name: "Ana"}, Content: account.Content{CallbackData: "7"},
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
	a := &fakeAccount{err: account.ErrStoreUnavailable}
	h := handler{Config: Config{CanSend: a.canSend}, api: &api.Handler{Log: slog.New(slog.DiscardHandler)}}
	item := account.OutboxItem{ID: "out_1", State: account.OutboxQueued}
	resp := h.accepted(t.Context(), new(call.Request), Stores{Reports: failingReports{}}, &item, false)
	if resp.Status != 202 || !strings.Contains(string(resp.Body), `"id":"out_1"`) {
		t.Errorf("got %d %s", resp.Status, resp.Body)
	}
}
