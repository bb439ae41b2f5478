package session

import (
	"context"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/address"
)

func (*fakeAccount) MayBeHidden(context.Context, []address.Chat) (bool, error) { return false, nil }

// hearHidden makes a new phone with a hidden number write to the account, and returns its LID.
func (a tenant) hearHidden(number string) string {
	a.w.must(a.w.emu.HideNumber(addPhone(a.w.t, a.w, number), nil))
	a.receive(number, phone.SendRequest{Text: "hola"})
	return server.LIDOf(number) + "@lid"
}

func TestHiddenPersonIsFoundByTheirNumber(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	a, _ := fx.twoTenants()
	const forgotten, listed, unlisted = "5491155500001", "5491155500002", "5491155500003"

	lid := a.hearHidden(forgotten)
	fx.must(a.Do(t.Context(), &account.ForgetPerson{Who: forgotten}))
	if n := a.countMessages(lid); n > 0 {
		t.Errorf("%d messages are left", n)
	}

	lid = a.hearHidden(listed)
	fx.must(a.Do(t.Context(), &account.AddOptOut{Who: listed}))
	fx.wantSend(a.Session, textTo(lid, "offer"), account.ErrOptedOut)

	lid = a.hearHidden(unlisted)
	fx.must(a.Do(t.Context(), &account.AddOptOut{Who: lid}))
	fx.must(a.Do(t.Context(), &account.RemoveOptOut{Who: unlisted}))
	fx.wantSend(a.Session, textTo(lid, "welcome"), nil)
}

func TestNumberIsUnresolvedOnlyIfItNeedsALookupThatFails(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	a, _ := fx.twoTenants()
	a.receive(friend, phone.SendRequest{Text: "hola"})
	fx.setFault(fault.Fault{Kind: fault.Lookup, Backoff: int(time.Hour.Seconds())})
	want := func(who string, unresolved bool) {
		t.Helper()
		for _, c := range []account.Command{&account.AddOptOut{Who: who}, &account.RemoveOptOut{Who: who}, &account.ForgetPerson{Who: who}} {
			if got := a.do(c); !strings.HasSuffix(got, "<nil>") || strings.Contains(got, `"Unresolved":true`) != unresolved {
				t.Errorf("%T: got %s, want unresolved: %v", c, got, unresolved)
			}
		}
	}

	want(neighbor, false) // no chat has a hidden number
	lid := a.hearHidden(neighbor)
	want(neighbor, true)
	want(friend, false)
	want(lid, false)
}
