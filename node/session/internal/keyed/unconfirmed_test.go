package keyed

import (
	"context"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/ownership"
)

func TestUnconfirmedRecognizesRetriesByBody(t *testing.T) {
	ctx := context.Background()
	var u Unconfirmed
	hash, other := [32]byte{1}, [32]byte{2}
	begin := func(key string, hash [32]byte) *UnconfirmedSend {
		t.Helper()
		b, err := u.Begin(ctx, key, hash)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	a := begin("a", hash)
	u.End(a, false, account.ErrNotReady) // nothing was sent
	if b := begin("b", hash); b.keys[0] != "b" {
		t.Error("a request that sent nothing was kept")
	} else {
		u.End(b, true, ownership.ErrUnknownOutcome)
	}
	c := begin("c", hash)
	if c.keys[0] != "b" {
		t.Errorf("got key %s, want b", c.keys[0])
	}
	if d := begin("d", hash); d.keys[0] != "d" { // b is in flight again
		t.Errorf("got key %s, want d", d.keys[0])
	}
	u.End(c, false, account.ErrStoreUnavailable) // only an earlier attempt was sent
	if e := begin("e", hash); e.keys[0] != "b" {
		t.Errorf("got key %s, want b", e.keys[0])
	} else {
		u.End(e, false, nil)
	}
	if f := begin("f", other); f.keys[0] != "f" {
		t.Error("a different body was treated as a retry")
	}
	if again := begin("e", hash); again.keys[0] != "b" { // a retry by the same node
		t.Errorf("got key %s, want b", again.keys[0])
	} else {
		u.End(again, false, nil)
	}
	if key, ok := u.confirm("c"); key != "b" || !ok { // the key of any request confirms the entry
		t.Errorf("confirm = %q, %v, want b, true", key, ok)
	}
	if _, ok := u.confirm("nobody's"); ok {
		t.Error("an unknown key was confirmed")
	}
	g := begin("g", hash)
	if g.keys[0] != "g" {
		t.Error("a confirmed body was treated as a retry")
	}
	u.End(g, true, ownership.ErrUnknownOutcome)
	g.started = time.Now().Add(-autokey.RetryWindow - time.Second)
	if h := begin("h", hash); h.keys[0] != "h" {
		t.Error("an expired body was treated as a retry")
	}
	u.lastSweep = time.Time{}
	begin("i", [32]byte{3})
	if u.keys["g"] != nil {
		t.Error("an expired entry was not swept")
	}
}
