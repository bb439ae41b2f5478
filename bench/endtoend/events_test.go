package endtoend_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// heard is what a receiver has of a stream of messages, over all its connections.
type heard struct {
	last  string // id, taken as browsers do: with the empty line that ends an event
	seen  map[string]bool
	again int // events that came more than once
	texts map[ownership.Cliente][]string
	count atomic.Int64 // of events, for who looks on
}

func newHeard() *heard {
	return &heard{seen: make(map[string]bool), texts: make(map[ownership.Cliente][]string)}
}

// listen hears messages at a node until there are enough, or until the stream ends, which is an error. Cliente 0 stands for all.
func (h *heard) listen(ctx context.Context, at *cluster.Node, c ownership.Cliente, enough int) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, at.URL()+"/events?types=message", nil)
	if err != nil {
		return err
	}
	if c != 0 {
		request.Header.Set("X-Cliente-Id", c.String())
	}
	if h.last != "" {
		request.Header.Set("Last-Event-ID", h.last)
	}
	answer, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("status %d", answer.StatusCode)
	}
	id, data := "", ""
	for in := bufio.NewScanner(answer.Body); in.Scan(); {
		switch field, value, _ := strings.Cut(in.Text(), ": "); field {
		case "id":
			id = value
		case "data":
			data = value
		case "":
			if err := h.take(data); err != nil {
				return err
			}
			h.last, data = id, ""
			if len(h.seen) >= enough {
				return nil
			}
		}
	}
	return fmt.Errorf("the stream has ended after %d messages", len(h.seen))
}

// take books an event, "" is none.
func (h *heard) take(data string) error {
	if data == "" {
		return nil
	}
	var event struct {
		ID      string            `json:"id"`
		Cliente ownership.Cliente `json:"cliente_id"`
		Payload struct {
			Text string `json:"text"`
		} `json:"payload"`
	}
	if err := json.Unmarshal([]byte(data), &event); err != nil {
		return err
	}
	if h.seen[event.ID] {
		h.again++
		return nil
	}
	h.seen[event.ID] = true
	h.count.Add(1)
	h.texts[event.Cliente] = append(h.texts[event.Cliente], event.Payload.Text)
	return nil
}

// others returns the nodes that do not own a cliente.
func (w *world) others(c ownership.Cliente) []*cluster.Node {
	w.t.Helper()
	owner := w.owner(c)
	return slices.DeleteFunc(slices.Clone(w.Nodes()), func(n *cluster.Node) bool { return n == owner })
}

// A receiver at a node that is not the owner hears each message once and in order, though the cliente is moved, and then its
// owner killed.
func TestEventsOutliveTheirOwner(t *testing.T) {
	t.Parallel()
	const messages = 60
	w := begin(t, 1, cluster.Options{Nodes: 3, Store: cluster.Postgres})
	c := w.clientes[0]
	at, to := w.others(c)[0], w.others(c)[1]
	ctx := testCtx(t)
	h := newHeard()
	w.must(h.listen(ctx, at, c, 0)) // from here on
	heardAll := make(chan int)
	go func() {
		ends := 0
		for ctx.Err() == nil && h.listen(ctx, at, c, messages) != nil {
			ends++
			_ = testkit.Sleep(ctx, 250*time.Millisecond) // as the stream asks for
		}
		heardAll <- ends
	}()
	var want []string
	for i := range messages {
		if i > 0 && i%(messages/3) == 0 {
			testwait.Eventually(t, "all that was written so far", func() bool { return h.count.Load() == int64(i) })
		}
		switch i {
		case messages / 3:
			w.operate("move", c.String(), "--to", to.Name())
		case 2 * messages / 3:
			to.Kill()
		}
		want = append(want, fmt.Sprint(i))
		w.write(c, want[i])
	}
	ends := <-heardAll
	t.Logf("heard after %d ends of the stream", ends)
	if ends < 2 || h.again > 0 || !slices.Equal(h.texts[c], want) {
		t.Errorf("after %d ends, %d events again, the messages are %q", ends, h.again, h.texts[c])
	}
	w.clean(0)
}

// A receiver of all clientes hears of each in order, on one connection, while they move from node to node.
func TestAllClientesAreHeardAtOneNode(t *testing.T) {
	t.Parallel()
	const messages = 12
	w := begin(t, 3, cluster.Options{Nodes: 3, Store: cluster.Postgres})
	at, h := w.Nodes()[0], newHeard()
	ctx := testCtx(t)
	w.must(h.listen(ctx, at, 0, 0)) // from here on
	done := make(chan error, 1)
	go func() { done <- h.listen(ctx, at, 0, messages*len(w.clientes)) }()
	var want []string
	for i := range messages {
		want = append(want, fmt.Sprint(i))
		if i == messages/2 {
			for _, c := range w.clientes {
				w.operate("move", c.String(), "--to", w.others(c)[0].Name())
			}
		}
		for _, c := range w.clientes {
			w.write(c, want[i])
		}
	}
	w.must(<-done)
	for _, c := range w.clientes {
		if !slices.Equal(h.texts[c], want) {
			t.Errorf("of cliente %s came %q", c, h.texts[c])
		}
	}
	w.clean(0)
}

// What became of a message is known at every node.
func TestSentMessagesAreFollowed(t *testing.T) {
	t.Parallel()
	w := joinShared(t, cluster.Postgres, 1)
	c := w.clientes[0]
	sent := w.send(w.Client(), c, "hola")
	state := func(n *cluster.Node, id, want string) {
		t.Helper()
		w.must(testkit.Await(waitCtx(t), want+" at "+n.Name(), func(context.Context) (bool, string, error) {
			status, body, err := w.told(n, http.MethodGet, "/sends/"+id, c)
			return status == http.StatusOK && strings.Contains(body, `"state":"`+want+`"`), body, err
		}))
	}
	for _, n := range w.Nodes() {
		state(n, sent.MessageID, "delivered")
		state(n, "3EB0", "unknown")
	}
	w.must(w.Emulator.Read(waitCtx(t), w.ana, phone.Reading{IDs: []string{sent.MessageID}}))
	for _, n := range w.Nodes() {
		state(n, sent.MessageID, "read")
	}
}
