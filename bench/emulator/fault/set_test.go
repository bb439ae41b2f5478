package fault

import (
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/lib/bubble"
)

// A fault applies to its number, or to all with Everyone, until it expires, is used up or is removed.
func TestFaultLifetime(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var b Set
		var ended []string
		end := func(a *Active) { ended = append(ended, a.Kind) }
		b.Add(Fault{Kind: Deaf, Number: "1", ForMS: 1000}, end)
		b.Add(Fault{Kind: Nack, Number: Everyone, Code: 400, Count: 2}, end)
		b.Add(Fault{Kind: Drop, Number: "1"}, end) // a one-time fault isn't stored
		if b.Find(Deaf, "1") == nil || b.Find(Deaf, "2") != nil || b.Find(Deaf, "") != nil || b.Find(Drop, "1") != nil {
			t.Fatalf("%+v", b.List())
		}
		for use, want := range []bool{false, true} {
			if a, last := b.Use(Nack, "2"); a == nil || last != want {
				t.Fatalf("use %d: fault %v, last = %v", use+1, a, last)
			}
		}
		time.Sleep(time.Second)
		synctest.Wait()
		if b.Find(Deaf, "1") != nil || len(ended) != 1 || ended[0] != Deaf {
			t.Fatalf("after expiry: active %+v, ended %v", b.List(), ended)
		}
		b.Add(Fault{Kind: Ban, Number: "1", ForMS: 1000}, end)
		if removed := b.Remove(func(a *Active) bool { return a.Kind != Nack }); len(removed) != 2 || len(b.List()) != 1 {
			t.Fatalf("removed %v, left %+v", removed, b.List())
		}
		time.Sleep(time.Hour)
		synctest.Wait()
		if len(ended) != 1 {
			t.Fatalf("a removed fault's timer fired: %v", ended)
		}
	})
}

// A temporary ban includes its reason code and remaining time. Other failures have no attributes.
func TestLoginFailureAttributes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			fault           Fault
			code            int
			reason, seconds any
		}{
			{Fault{Kind: Ban}, 402, 101, 3600},
			{Fault{Kind: Ban, Code: 402, ForMS: 10_000}, 402, 101, 11},
			{Fault{Kind: Ban, Code: 104}, 402, 104, 3600},
			{Fault{Kind: Ban, Code: 403}, 403, nil, nil},
			{Fault{Kind: Fail, Code: 503}, 503, nil, nil},
		} {
			var b Set
			c.fault.Number = Everyone
			b.Add(c.fault, func(*Active) {})
			code, extra := b.Find(c.fault.Kind, "1").Failure()
			if code != c.code || extra["code"] != c.reason || extra["expire"] != c.seconds {
				t.Errorf("%+v: %d %v", c.fault, code, extra)
			}
			b.Remove(func(*Active) bool { return true })
		}
	})
}
