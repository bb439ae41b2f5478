package large

import (
	"context"

	emulated "session-manager/bench/emulator/fault"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

// incoming returns a text from an account's friend.
func (c *takeoverCluster) incoming(account ownership.Cliente) workload.Message {
	return workload.Message{Account: account, Phone: c.friendOf(account), Text: "incoming"}
}

// queueMessages writes to each of the victim's accounts. The emulator holds these messages back until its faults are cleared.
func (c *takeoverCluster) queueMessages(ctx context.Context, load *workload.Load) error {
	for _, account := range c.affected {
		if err := c.Emulator.SetFault(ctx, emulated.Fault{Kind: emulated.Hold, Number: testbed.ProductNumber(account)}); err != nil {
			return err
		}
		if _, err := load.Receive(ctx, c.incoming(account)); err != nil {
			return err
		}
	}
	return nil
}

// writeDuringMoves writes to each account as soon as its connection closes, until stop is called.
func (c *takeoverCluster) writeDuringMoves(ctx context.Context, watcher *workload.Watcher, load *workload.Load) (stop func() error) {
	seen := make(map[ownership.Cliente]int) // the number of socket events
	for _, account := range c.senders() {
		seen[account] = len(watcher.Sockets(testbed.ProductNumber(account)))
	}

	write := func() error {
		for account, n := range seen {
			for _, e := range watcher.Sockets(testbed.ProductNumber(account))[n:] {
				seen[account]++
				if e.Login {
					continue
				}
				if _, err := load.Receive(ctx, c.incoming(account)); err != nil {
					return err
				}
			}
		}
		return nil
	}

	watching, cancel := context.WithCancel(ctx)
	done := make(chan error)
	go func() {
		var err error
		_ = watcher.Await(watching, func() bool { // fails only when it is stopped
			err = write()
			return err != nil
		})
		done <- err
	}()
	return func() error {
		cancel()
		return <-done
	}
}
