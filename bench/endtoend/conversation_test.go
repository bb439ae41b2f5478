package endtoend_test

import (
	"context"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// conversation sends and receives messages on all accounts until stop is called.
type conversation struct {
	fixture *fixture
	cancel  context.CancelFunc
	wg      sync.WaitGroup

	mu       sync.Mutex // guards the fields below
	sent     []string
	incoming map[string]ownership.Cliente
}

func (f *fixture) startConversation(interval time.Duration) *conversation {
	c := &conversation{fixture: f, incoming: make(map[string]ownership.Cliente)}
	var ctx context.Context
	ctx, c.cancel = context.WithCancel(context.Background())
	c.wg.Go(func() {
		pace := time.NewTicker(interval)
		defer pace.Stop()
		for n := 0; ; n++ {
			select {
			case <-ctx.Done():
				return
			case <-pace.C:
			}
			cliente := f.accounts[n%len(f.accounts)]
			c.wg.Go(func() { c.send(cliente, fmt.Sprintf("release %d", n)) })
			id, err := f.Emulator.SendMessage(context.Background(), f.ana, cluster.NumberOf(cliente), fmt.Sprintf("hola %d", n))
			if err != nil {
				f.t.Errorf("sending from Ana's phone: %v", err)
				continue
			}
			c.mu.Lock()
			c.incoming[id] = cliente
			c.mu.Unlock()
		}
	})
	return c
}

// send retries a message with the same key until it is acknowledged.
func (c *conversation) send(cliente ownership.Cliente, text string) {
	ctx, cancel := context.WithTimeout(context.Background(), testwait.Timeout)
	defer cancel()
	m := c.fixture.message(cliente, text)
	for ctx.Err() == nil {
		nodes := c.fixture.Nodes()
		client := nodes[rand.IntN(len(nodes))].Client() // it may be stopped
		tryCtx, stop := context.WithTimeout(ctx, 25*time.Second)
		_, err := client.Send(tryCtx, cliente, m)
		stop()
		if err == nil {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.sent = append(c.sent, m.Text)
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	c.fixture.t.Errorf("%q was never acknowledged", m.Text)
}

func (c *conversation) stop() {
	c.cancel()
	c.wg.Wait()
}

// storedMessages counts the stored events of incoming messages, by message ID.
func storedMessages(ctx context.Context, t *testing.T, db *sql.DB) map[string]int {
	t.Helper()
	counts := make(map[string]int)
	for _, id := range column(ctx, t, db, "SELECT substr(identity, strpos(identity, '/') + 1) FROM events WHERE event = 'message'") {
		counts[id]++
	}
	return counts
}
