package endtoend_test

import (
	"fmt"
	"slices"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// waitCallEvents waits until an account has the given number of call events, and returns the name and call ID of each.
func (f *fixture) waitCallEvents(c ownership.Cliente, events int) (list []string) {
	f.t.Helper()
	f.streamEvents(f.runningNode(), c, func(e *envelope) bool {
		if e.Event == "call.received" || e.Event == "call.ended" {
			list = append(list, fmt.Sprint(e.Event, " ", e.Payload["id"]))
		}
		return len(list) < events
	})
	return list
}

// A caller who is rejected automatically gets the reply only once, even if the owner dies and the person calls again.
// Each call produces one call.received and one call.ended event.
func TestRejectedCallerGetsOneReplyAcrossFailover(t *testing.T) {
	t.Parallel()
	const text = "No atendemos llamadas: escribinos"
	f := startCluster(t, 1, cluster.Options{Nodes: 3})
	c := f.accounts[0]
	ring := func() string {
		t.Helper()
		call, err := f.Emulator.Call(waitCtx(t), f.ana, phone.CallRequest{To: cluster.NumberOf(c)})
		f.must(err)
		return call.ID
	}
	open := ring()
	want := []string{"call.received " + open}
	f.waitCallEvents(c, 1)
	n := f.nonOwner(c)
	f.mustDo(n, "POST", "/calls/"+open+"/reject", c, nil, 204, nil)
	f.mustDo(n, "POST", "/calls/"+open+"/reject", c, nil, 404, nil)
	want = append(want, "call.ended "+open)

	f.patchSettings(n, c, settings{"reject_calls": true, "reject_calls_text": text})
	first := ring()
	f.must(f.WaitShownOnce(waitCtx(t), f.ana, text))
	owner := f.owner(c)
	owner.Kill()
	second := ring() // queued for the next owner
	f.waitFailover([]ownership.Cliente{c}, owner)
	f.must(owner.Restart(waitCtx(t)))
	for _, id := range []string{first, second} {
		want = append(want, "call.received "+id, "call.ended "+id)
	}
	if got := f.waitCallEvents(c, len(want)); !slices.Equal(got, want) {
		t.Errorf("got events %q, want %q", got, want)
	}
	f.send(f.Client(), c, "after the calls")
	f.must(f.WaitShownOnce(waitCtx(t), f.ana, text))
	f.wantNoViolations(0)
}
