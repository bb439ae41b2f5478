package smoke

import (
	"context"
	"errors"
	"fmt"
	"time"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/quantile"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

const (
	outgoingPause = 100 * time.Millisecond // between two sends of one account
	incomingPause = 300 * time.Millisecond // between two messages to one account
	// receiptTimeout is how long incoming messages may stay unacknowledged after the load has stopped. WhatsApp delivers them again
	// when their account reconnects.
	receiptTimeout = 30 * time.Second
	maxErrors      = 5 // errors reported per kind
)

// newLoad returns a load in which every account sends to friend and receives from writer.
func (s *smoke) newLoad() *workload.Load {
	accounts := make([]ownership.Cliente, s.Clientes)
	for i := range accounts {
		accounts[i] = ownership.Cliente(i + 1)
	}
	return workload.New(workload.Config{
		Accounts: accounts, Client: func() *cluster.Client { return s.client }, Phones: s.phones,
		PerAccount: true, OutgoingEvery: outgoingPause, IncomingEvery: incomingPause,
		Outgoing: func(c ownership.Cliente, n int) workload.Message {
			return workload.Message{Phone: friend, Text: fmt.Sprintf("smoke-%s-%d", c, n)}
		},
		Incoming: func(c ownership.Cliente, n int) workload.Message {
			return workload.Message{Phone: writer, Text: fmt.Sprintf("smoke to %s %d", c, n)}
		},
	})
}

// printSummary prints the retries and latencies that clients saw.
func (s *smoke) printSummary(load *workload.Load) {
	outgoing := load.Outgoing()
	var slowest workload.Message
	retries := 0
	for _, m := range outgoing {
		retries += len(m.Failures)
		if m.Latency() > slowest.Latency() {
			slowest = m
		}
	}
	latencies := workload.Latencies(outgoing)
	fmt.Fprintf(s.Out, "%d sends, %d retries; latency median %.0f ms, p99 %.0f ms, max %v (at %s); %d incoming messages\n",
		len(outgoing), retries, quantile.Ms(latencies, 0.5), quantile.Ms(latencies, 0.99), slowest.Latency().Round(time.Millisecond),
		slowest.Started.Format(time.TimeOnly), len(load.Incoming()))
}

// check returns everything that went wrong during a load that has stopped.
func (s *smoke) check(ctx context.Context, load *workload.Load, watcher *workload.Watcher) error {
	errs := load.Errors()
	for _, m := range load.Outgoing() {
		if m.Err != nil {
			errs = append(errs, m.Err)
		} else if m.Latency() > s.Longest {
			errs = append(errs, fmt.Errorf("sending %q took %v, more than %v", m.Text, m.Latency().Round(time.Millisecond), s.Longest))
		}
	}
	return errors.Join(joinFirst(errs), s.checkIncoming(ctx, load, watcher), s.checkOutgoing(ctx, load, watcher),
		s.checkReferee(ctx, watcher), joinFirst(watcher.Errors()))
}

// checkOutgoing checks that the friend's phone shows every accepted message, and none twice.
func (s *smoke) checkOutgoing(ctx context.Context, load *workload.Load, watcher *workload.Watcher) error {
	f, err := workload.CheckPhones(ctx, s.phones, []string{friend}, load.Outgoing(), 0)
	if err != nil {
		return err
	}
	var errs []error
	if first, second := f.Copies["smoke contract"], f.Copies["something else"]; first != 1 || second != 0 {
		errs = append(errs, fmt.Errorf("the phone shows the idempotent send %d times and the conflicting body %d times, want 1 and 0",
			first, second))
	}
	for _, m := range f.Lost {
		errs = append(errs, fmt.Errorf("events of lost message %s: %+v", m.ID, watcher.History(m.ID)))
	}
	return errors.Join(f.Err(), joinFirst(errs))
}

// checkIncoming checks that the accounts acknowledge every incoming message, and writes the acknowledged IDs to Options.Incoming.
func (s *smoke) checkIncoming(ctx context.Context, load *workload.Load, watcher *workload.Watcher) error {
	incoming := load.Incoming()
	missing := watcher.AwaitReceipts(ctx, incoming, receiptTimeout)
	for _, m := range incoming {
		if s.Incoming != nil && watcher.HasReceipt(m) {
			if _, err := fmt.Fprintln(s.Incoming, m.ID); err != nil {
				return err
			}
		}
	}
	if len(missing) > 0 {
		return fmt.Errorf("%d of %d incoming messages were not acknowledged; events of %s: %+v", len(missing), len(incoming), missing[0],
			watcher.History(missing[0].ID))
	}
	return nil
}

// checkReferee checks the emulator's counts. Overlapping sockets are allowed, because a paused node can cause them (invariant C); the
// referee would still see a resulting fork.
func (s *smoke) checkReferee(ctx context.Context, watcher *workload.Watcher) error {
	stats, err := s.phones.Stats(ctx)
	if err != nil {
		return err
	}
	fmt.Fprintf(s.Out, "emulator: %d ratchet forks, %d undecryptable messages, %d without recipient devices; %d logins, "+
		"%d replaced connections, %d overlapping connections, %d messages resent with the same ID\n",
		stats.RatchetForks, stats.Undecryptable, stats.Empty, stats.Logins, stats.Conflicts, stats.Overlaps, stats.Duplicates)
	if stats.RatchetForks == 0 && stats.Undecryptable == 0 && stats.Empty == 0 {
		return nil
	}
	errs := []error{errors.New("the emulator saw a ratchet fork, an undecryptable message, or a message without recipient devices")}
	for _, e := range watcher.Violations() {
		if e.Kind == referee.KindFork || e.Kind == referee.KindUndecryptable || e.Kind == referee.KindEmpty {
			errs = append(errs, fmt.Errorf("%s %s %s login %d id %s: %s", e.At.Format("15:04:05.000"), e.Kind, e.Device, e.Login, e.ID, e.Detail))
		}
	}
	return joinFirst(errs)
}

// joinFirst joins the first maxErrors errors and the number of the others.
func joinFirst(errs []error) error {
	if len(errs) > maxErrors {
		errs = append(errs[:maxErrors:maxErrors], fmt.Errorf("and %d more", len(errs)-maxErrors))
	}
	return errors.Join(errs...)
}
