package send

import (
	"context"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/ownership"
)

// The rules of Unconfirmed, without a phone.
func TestFaultA3OpenBodies(t *testing.T) {
	ctx := context.Background()
	var o Unconfirmed
	hash, other := [32]byte{1}, [32]byte{2}
	begin := func(key string, hash [32]byte) *UnconfirmedSend {
		t.Helper()
		b, err := o.Begin(ctx, key, hash)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	a := begin("a", hash)
	o.End(a, false, account.ErrNotReady) // nothing was sent
	if b := begin("b", hash); b.keys[0] != "b" {
		t.Error("what was not carried out is kept")
	} else {
		o.End(b, true, ownership.ErrUnknownOutcome)
	}
	c := begin("c", hash)
	if c.keys[0] != "b" {
		t.Errorf("sent as %s", c.keys[0])
	}
	if d := begin("d", hash); d.keys[0] != "d" { // because b is under way again
		t.Errorf("sent as %s", d.keys[0])
	}
	o.End(c, false, account.ErrStoreUnavailable) // nothing was sent this time, but earlier
	if e := begin("e", hash); e.keys[0] != "b" {
		t.Errorf("sent as %s", e.keys[0])
	} else {
		o.End(e, false, nil)
	}
	if f := begin("f", other); f.keys[0] != "f" {
		t.Error("another body")
	}
	if again := begin("e", hash); again.keys[0] != "b" { // a retry by the same node
		t.Errorf("sent as %s", again.keys[0])
	} else {
		o.End(again, false, nil)
	}
	if key, ok := o.report("c"); key != "b" || !ok { // any of the callers will do
		t.Errorf("told of %q, %v", key, ok)
	}
	if _, ok := o.report("nobody's"); ok {
		t.Error("told of nothing")
	}
	g := begin("g", hash)
	if g.keys[0] != "g" {
		t.Error("it is known by now")
	}
	o.End(g, true, ownership.ErrUnknownOutcome)
	g.begun = time.Now().Add(-autokey.Open - time.Second)
	if h := begin("h", hash); h.keys[0] != "h" {
		t.Error("it is too old")
	}
	o.swept = time.Time{}
	begin("i", [32]byte{3})
	if o.keys["g"] != nil {
		t.Error("it is remembered for ever")
	}
}
