package outbox

import (
	"context"
	"fmt"
	"slices"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// inboxes holds the messages that each phone shows, oldest first, by phone number.
type inboxes map[string][]phone.Message

// findings describes the items that broke a guarantee, one line for each.
type findings struct {
	lost, duplicated, early, reordered []string
	canceledButShown                   []string
	misreported                        []string // the API's state or message ID contradicts the phone
}

// compare checks items against the phones and against the API's list, which is keyed by item ID. The items of each chat must be in the
// order of their acceptance.
func compare(items []*item, shown inboxes, listed map[string]cluster.OutboxItem) (f findings) {
	type arrival struct{ phone, text string }
	positions := make(map[arrival][]int)
	for number, inbox := range shown {
		for i, m := range inbox {
			positions[arrival{number, m.Text}] = append(positions[arrival{number, m.Text}], i)
		}
	}
	type chat struct{ account, phone string }
	latest := make(map[chat]int) // the highest position of the chat's items so far
	for _, it := range slices.SortedStableFunc(slices.Values(items), func(a, b *item) int { return a.sendAt.Compare(b.sendAt) }) {
		at, got := positions[arrival{it.phone, it.text}], listed[it.id]
		wantState, wantID := "canceled", ""
		switch {
		case it.canceled && len(at) > 0:
			f.canceledButShown = append(f.canceledButShown, it.String())
		case it.canceled:
		case len(at) == 0:
			f.lost = append(f.lost, fmt.Sprintf("%s is %s, waiting for %q, with error %v", it, got.State, got.WaitingFor, got.Error))
			continue
		default:
			m, c := shown[it.phone][at[0]], chat{it.account.String(), it.phone}
			wantState, wantID = "sent", m.ID
			if len(at) > 1 {
				f.duplicated = append(f.duplicated, it.String())
			}
			if m.At.Before(it.sendAt) {
				f.early = append(f.early, fmt.Sprintf("%s by %v", it, it.sendAt.Sub(m.At)))
			}
			// An item that was accepted after its send_at can't precede those that had left by then, so it has no place in the order.
			if it.accepted.Before(it.sendAt) {
				if at[0] < latest[c] {
					f.reordered = append(f.reordered, it.String())
				}
				latest[c] = max(latest[c], at[0])
			}
		}
		if got.State != wantState || got.MessageID != wantID {
			f.misreported = append(f.misreported,
				fmt.Sprintf("%s is %q with message ID %q, want %q with %q", it, got.State, got.MessageID, wantState, wantID))
		}
	}
	return f
}

// stragglerWait is how long check waits for messages that must not arrive. It covers several of a node's looks at the outbox.
const stragglerWait = 2 * time.Second

// check waits until the outbox is empty, and records the items that broke a guarantee. It returns what the phones show.
func check(ctx context.Context, fx *harness.Fixture, r *harness.Result, items []*item) (inboxes, error) {
	if err := awaitEmpty(ctx, fx); err != nil {
		r.Notes = append(r.Notes, err.Error()) // the remaining items count as lost
	}
	listed := make(map[string]cluster.OutboxItem)
	for _, c := range fx.Accounts {
		all, err := fx.Balancer.Client().OutboxItems(ctx, c, cluster.OutboxFilter{})
		if err != nil {
			return nil, err
		}
		for _, it := range all {
			listed[it.ID] = it
		}
	}
	// WhatsApp acknowledges a message before the phone has decrypted it.
	for deadline := time.Now().Add(harness.ArrivalTimeout); ; {
		if err := testkit.Sleep(ctx, stragglerWait); err != nil {
			return nil, err
		}
		shown, err := readInboxes(ctx, fx)
		if err != nil {
			return nil, err
		}
		if f := compare(items, shown, listed); len(f.lost) == 0 || time.Now().After(deadline) {
			r.Record("items", float64(len(items)), "")
			f.record(r)
			return shown, nil
		}
	}
}

func (f findings) record(r *harness.Result) {
	for _, kind := range []struct {
		name  string
		lines []string
	}{
		{"lost items", f.lost}, {"duplicated items", f.duplicated}, {"items sent early", f.early}, {"reordered items", f.reordered},
		{"canceled items that arrived", f.canceledButShown}, {"items with a wrong state or message ID", f.misreported},
	} {
		r.RequireNone(kind.name, kind.lines)
	}
}

// awaitEmpty waits until no item is queued or being sent.
func awaitEmpty(ctx context.Context, fx *harness.Fixture) error {
	ctx, cancel := withTimeout(ctx, harness.RecoveryTimeout)
	defer cancel()
	return testkit.AwaitEvery(ctx, harness.PollInterval, "waiting for an empty outbox", func(ctx context.Context) (bool, string, error) {
		var open int
		err := fx.Audit.DB.QueryRowContext(ctx, "SELECT count(*) FROM outbox_items WHERE finished_at = 0").Scan(&open)
		return open == 0, fmt.Sprintf("%d unfinished items", open), err
	})
}

func readInboxes(ctx context.Context, fx *harness.Fixture) (inboxes, error) {
	shown := make(inboxes)
	for _, number := range harness.FriendNumbers() {
		inbox, err := fx.Emulator.Inbox(ctx, number)
		if err != nil {
			return nil, err
		}
		shown[number] = inbox
	}
	return shown, nil
}
