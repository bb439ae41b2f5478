// Package smoke tests a running cluster from the outside while something else injects faults. It pairs accounts at the
// emulator, checks responses against the HTTP contract, sends and receives messages continuously, and counts losses and
// duplicates. All it knows of the cluster is the address of its load balancer.
package smoke

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

// The accounts send to friend and receive from writer. These differ because messages that cross on one ratchet can go
// wrong without any fault, which bench faults covers separately.
const (
	friend = "5491199999999"
	writer = "5491199999998"
)

// Options configures a run.
type Options struct {
	URL      string // the load balancer's URL
	Emulator string // URL of the emulator's control API
	APIKey   string // empty if the cluster requires none
	Clientes int    // number of accounts to pair, at least 1
	// Disturb injects faults. The load runs until it returns, and its error fails the run.
	Disturb func(ctx context.Context) error
	// Longest is the maximum time from a send's first attempt to its acknowledgement.
	Longest time.Duration
	// Incoming, if not nil, receives a line with the ID of each incoming message that the cluster acknowledged to
	// WhatsApp. The cluster must have an event for each.
	Incoming io.Writer
	Out      io.Writer
}

// smoke holds the state of one run.
type smoke struct {
	Options
	client *cluster.Client
	phones *control.Client
}

// Run runs the test. It returns an error if a response violated the contract, a message was lost or duplicated, a send
// failed or took too long, or the referee saw a violation.
func Run(ctx context.Context, o Options) error {
	s := &smoke{Options: o, client: cluster.NewClient(o.URL), phones: control.Dial(o.Emulator)}
	s.client.APIKey = o.APIKey
	defer s.phones.Close()
	for _, number := range []string{friend, writer} {
		if _, err := s.phones.AddPhone(ctx, number, "Friend"); err != nil && !errors.Is(err, server.ErrConflict) {
			return err
		}
	}
	if err := s.pair(ctx); err != nil {
		return err
	}
	if err := s.checkContract(ctx); err != nil {
		return fmt.Errorf("contract: %w", err)
	}
	watcher := workload.Watch(s.phones)
	defer watcher.Close()
	load := s.newLoad()
	load.Start(ctx)
	disturbErr := o.Disturb(ctx)
	load.Stop()
	s.printSummary(load)
	return errors.Join(disturbErr, s.check(ctx, load, watcher))
}

// pair pairs each account with a phone by scanning its QR code image.
func (s *smoke) pair(ctx context.Context) error {
	start := time.Now()
	for n := range s.Clientes {
		c := ownership.Cliente(n + 1)
		pairCtx, cancel := context.WithTimeout(ctx, time.Minute)
		status, err := cluster.Pair(pairCtx, s.client, s.phones, c, cluster.NumberOf(c))
		cancel()
		if err != nil {
			return fmt.Errorf("pair account %s: %w", c, err)
		}
		if !status.CanSend || status.NeedsQR || status.Cliente != c {
			return fmt.Errorf("pair account %s: READY, but the status is %+v", c, status)
		}
	}
	fmt.Fprintf(s.Out, "%d accounts paired by QR code in %v\n", s.Clientes, time.Since(start).Round(time.Millisecond))
	return nil
}
