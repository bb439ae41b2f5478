package endtoend_test

import (
	"fmt"
	"slices"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// calls returns the call events in a cliente's log, each as its name and the call's ID, once there are so many.
func (w *world) calls(c ownership.Cliente, events int) (list []string) {
	w.t.Helper()
	w.log(w.running(), c, func(e *envelope) bool {
		if e.Event == "call.received" || e.Event == "call.ended" {
			list = append(list, fmt.Sprint(e.Event, " ", e.Payload["id"]))
		}
		return len(list) < events
	})
	return list
}

// A caller who is rejected by the settings gets one text, though the account's owner dies and the person calls again. Each call is received
// and ended once.
func TestRejectedCallersGetOneTextOverAFailover(t *testing.T) {
	t.Parallel()
	const text = "No atendemos llamadas: escribinos"
	w := begin(t, 1, cluster.Options{Nodes: 3})
	c := w.clientes[0]
	ring := func() string {
		t.Helper()
		call, err := w.Emulator.Call(waitCtx(t), w.ana, phone.Calling{To: cluster.NumberOf(c)})
		w.must(err)
		return call.ID
	}
	open := ring()
	want := []string{"call.received " + open}
	w.calls(c, 1)
	n := w.another(c)
	w.ask(n, "POST", "/calls/"+open+"/reject", c, nil, 204, nil)
	w.ask(n, "POST", "/calls/"+open+"/reject", c, nil, 404, nil)
	want = append(want, "call.ended "+open)

	w.set(n, c, settings{"reject_calls": true, "reject_calls_text": text})
	first := ring()
	w.must(w.WaitShownOnce(waitCtx(t), w.ana, text))
	owner := w.owner(c)
	owner.Kill()
	second := ring() // it waits for the next owner
	w.back([]ownership.Cliente{c}, owner)
	w.must(owner.Restart(waitCtx(t)))
	for _, id := range []string{first, second} {
		want = append(want, "call.received "+id, "call.ended "+id)
	}
	if got := w.calls(c, len(want)); !slices.Equal(got, want) {
		t.Errorf("the log has %q, want %q", got, want)
	}
	w.send(w.Client(), c, "after the calls")
	w.must(w.WaitShownOnce(waitCtx(t), w.ana, text))
	w.clean(0)
}
