package cluster

import (
	"context"
	"fmt"
	"strings"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit"
)

// violationCounters returns the referee's counters that stay 0 in a correct cluster, each with the kind of event that
// explains it.
func violationCounters(s referee.Stats) []struct {
	name  string
	count int64
	kind  string
} {
	return []struct {
		name  string
		count int64
		kind  string
	}{
		{"ratchet forks", s.RatchetForks, referee.KindFork},
		{"overlaps", s.Overlaps, referee.KindOverlap},
		{"undecryptable", s.Undecryptable, referee.KindUndecryptable},
		{"empty sends", s.Empty, referee.KindEmpty},
	}
}

// CheckReferee returns the referee's statistics, and an error that lists the violations if there are any. A repeated
// message ID is not a violation: if a node dies before it sees the acknowledgement, the message is deliberately sent
// again with the same ID. Use CountShown to detect duplicates that a recipient would see.
func (c *Cluster) CheckReferee(ctx context.Context) (referee.Stats, error) {
	stats, err := c.Emulator.Stats(ctx)
	if err != nil {
		return stats, err
	}
	var violations []string
	for _, counter := range violationCounters(stats) {
		if counter.count == 0 {
			continue
		}
		violations = append(violations, fmt.Sprintf("%d %s", counter.count, counter.name))
		events, err := c.Emulator.Events(ctx, 0)
		if err != nil {
			return stats, err
		}
		for _, e := range events {
			if e.Kind == counter.kind {
				violations = append(violations, fmt.Sprintf("#%d %s %s login %d id %s: %s", e.N, e.At.Format("15:04:05.000"), e.Device, e.Login, e.ID,
					e.Detail))
			}
		}
	}
	if violations != nil {
		return stats, fmt.Errorf("referee: %s", strings.Join(violations, "\n  "))
	}
	return stats, nil
}

// CountShown returns how many messages with the given text a phone shows, and how many copies of them it received.
func (c *Cluster) CountShown(ctx context.Context, number, text string) (shown int, copies int, err error) {
	inbox, err := c.Emulator.Inbox(ctx, number)
	for _, m := range inbox {
		if m.Text == text {
			shown++
			copies += m.Copies
		}
	}
	return shown, copies, err
}

// Acknowledged looks for the receipt with which an account's device acknowledged a message. A node sends it only after
// storing the event. ok is false if there is no receipt yet.
func (c *Cluster) Acknowledged(ctx context.Context, number, id string, since int64) (receipt referee.Event, ok bool, err error) {
	events, err := c.Emulator.Events(ctx, since)
	for _, e := range events {
		if e.Kind == referee.KindReceipt && e.Number == number && e.ID == id && e.Detail != "retry" {
			return e, true, nil
		}
	}
	return referee.Event{}, false, err
}

// WaitAcknowledged polls until Acknowledged finds the receipt.
func (c *Cluster) WaitAcknowledged(ctx context.Context, number, id string, since int64) (receipt referee.Event, err error) {
	err = testkit.Await(ctx, fmt.Sprintf("message %s to %s acknowledged", id, number), func(ctx context.Context) (bool, string, error) {
		e, ok, err := c.Acknowledged(ctx, number, id, since)
		receipt = e
		return ok, "no receipt", err
	})
	return receipt, err
}

// WaitShownOnce polls until a phone shows a text. It returns an error if the phone shows the text more than once.
func (c *Cluster) WaitShownOnce(ctx context.Context, number, text string) error {
	shown := 0
	err := testkit.Await(ctx, fmt.Sprintf("%q on phone %s", text, number), func(ctx context.Context) (bool, string, error) {
		var err error
		shown, _, err = c.CountShown(ctx, number, text)
		return shown > 0, "not there", err
	})
	if err == nil && shown != 1 {
		err = fmt.Errorf("phone %s shows %q %d times", number, text, shown)
	}
	return err
}
