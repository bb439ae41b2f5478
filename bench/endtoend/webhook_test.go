package endtoend_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/receiver"
	"session-manager/node/ownership"
)

// hooked is a world whose clientes are written to, and the endpoint of one webhook of them all.
type hooked struct {
	*world
	*receiver.Receiver
	written map[ownership.Cliente][]string // IDs of messages, in their order
}

// hook has the messages of all clientes posted to an endpoint.
func (w *world) hook() *hooked {
	w.t.Helper()
	r, err := receiver.Start(1)
	w.must(err)
	w.t.Cleanup(r.Close)
	_, err = w.Client().Deliver(waitCtx(w.t), 0, cluster.Webhook{Events: []string{"message"}}, r)
	w.must(err)
	return &hooked{w, r, make(map[ownership.Cliente][]string)}
}

// writeAll has Ana write so many texts to each cliente.
func (h *hooked) writeAll(texts int) {
	h.t.Helper()
	for i := range texts {
		for _, c := range h.clientes {
			h.written[c] = append(h.written[c], h.write(c, fmt.Sprint(i)))
		}
	}
}

// arrived checks that the endpoint has taken all that was written, in its order.
func (h *hooked) arrived() {
	h.t.Helper()
	got := func(c ownership.Cliente) (ids []string) {
		for _, a := range h.Arrivals(0) {
			if a.Cliente == int64(c) {
				ids = append(ids, a.Message)
			}
		}
		return ids
	}
	for c, want := range h.written {
		h.must(testkit.Await(waitCtx(h.t), "all messages of "+c.String(), func(context.Context) (bool, string, error) {
			n := len(got(c))
			return n >= len(want), fmt.Sprintf("%d of %d", n, len(want)), nil
		}))
		if ids := got(c); !slices.Equal(ids, want) {
			h.t.Errorf("cliente %s: got %v, want %v", c, ids, want)
		}
	}
	if f := h.Findings(); len(f.Forged)+len(f.Disordered)+len(f.Doubled) > 0 {
		h.t.Errorf("%+v", f)
	}
}

// Messages reach a webhook in order, each under one ID, though an owner is drained and another one killed. Only the death may
// repeat some.
func TestWebhookOutlivesItsOwners(t *testing.T) {
	t.Parallel()
	w := begin(t, 6, cluster.Options{Nodes: 3, Store: cluster.Postgres, NodeArgs: []string{cluster.AllowPrivate}})
	h := w.hook()
	h.writeAll(5)
	h.arrived()

	repeated := make([]int, 0, 3)
	for range cap(repeated) { // on a stalled machine a call may outlast the time that a leaving owner waits for it
		before := h.Findings().Repeated
		drained := w.owner(w.clientes[0])
		h.writeAll(5)
		code, err := drained.Terminate(waitCtx(t))
		if err != nil || code != 0 {
			t.Fatalf("exit code %d, %v", code, err)
		}
		h.writeAll(5)
		h.arrived()
		if repeated = append(repeated, h.Findings().Repeated-before); slices.Contains(repeated, 0) {
			break
		}
		w.must(drained.Start(waitCtx(t)))
	}
	if !slices.Contains(repeated, 0) {
		t.Errorf("planned moves have repeated %d events", repeated)
	}

	killed := w.owner(w.clientes[0])
	h.writeAll(5)
	killed.Kill()
	h.writeAll(5)
	h.arrived()
	t.Logf("%d events were repeated by a death", h.Findings().Repeated)
	w.clean(0)
}
