package endtoend_test

import (
	"context"
	"database/sql"
	"fmt"
	"sync"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// correspondence is what goes out and what comes in until stop is called: texts that were acknowledged to their
// callers, and IDs that the accounts have acknowledged.
type correspondence struct {
	w      *world
	cancel context.CancelFunc
	work   sync.WaitGroup

	mu       sync.Mutex // guards what follows
	sent     []string
	incoming map[string]ownership.Cliente
}

func (w *world) correspond(every time.Duration) *correspondence {
	c := &correspondence{w: w, incoming: make(map[string]ownership.Cliente)}
	var ctx context.Context
	ctx, c.cancel = context.WithCancel(context.Background())
	c.work.Go(func() {
		pace := time.NewTicker(every)
		defer pace.Stop()
		for n := 0; ; n++ {
			select {
			case <-ctx.Done():
				return
			case <-pace.C:
			}
			cliente := w.clientes[n%len(w.clientes)]
			c.work.Go(func() { c.send(cliente, fmt.Sprintf("release %d", n)) })
			id, err := w.Emulator.SendMessage(context.Background(), w.ana, cluster.NumberOf(cliente), fmt.Sprintf("hola %d", n))
			if err != nil {
				w.t.Errorf("Ana writes: %v", err)
				continue
			}
			c.mu.Lock()
			c.incoming[id] = cliente
			c.mu.Unlock()
		}
	})
	return c
}

// send sends by a careful caller: it asks again until it has an answer.
func (c *correspondence) send(cliente ownership.Cliente, text string) {
	ctx, cancel := context.WithTimeout(context.Background(), testwait.Timeout)
	defer cancel()
	m := c.w.message(cliente, text)
	for ctx.Err() == nil {
		client := c.w.Client() // of those that run now
		try, stop := context.WithTimeout(ctx, 25*time.Second)
		_, err := client.Send(try, cliente, m)
		stop()
		if err == nil {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.sent = append(c.sent, m.Text)
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	c.w.t.Errorf("%q was never acknowledged", m.Text)
}

func (c *correspondence) stop() {
	c.cancel()
	c.work.Wait()
}

// stored counts the events of incoming messages in the store, by the messages' IDs.
func stored(ctx context.Context, t *testing.T, db *sql.DB) map[string]int {
	t.Helper()
	counts := make(map[string]int)
	for _, id := range column(ctx, t, db, "SELECT substr(identity, strpos(identity, '/') + 1) FROM events WHERE event = 'message'") {
		counts[id]++
	}
	return counts
}
