package session

import (
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
)

// The log has no session.status after an import, and again after the retention has deleted that event.
func TestOnlyTheFirstLoginAfterAnImportIsReported(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	stopNow(t, fx.pair(acct))
	acct.sharedUntil = time.Now()

	before := acct.eventCount()
	s := fx.start(acct)
	if got := fx.waitEvent(acct, before, account.EventStatus); got["state"] != string(account.Ready) || got["previous"] != nil {
		t.Errorf("after the import, the first status is %v", got)
	}
	stopNow(t, s)

	acct.last.Activity = s.state.peek().Activity
	before = acct.eventCount()
	fx.waitState(fx.start(acct), account.Ready)
	fx.setFault(fault.Fault{Kind: fault.Ban})
	if got := fx.waitEvent(acct, before, account.EventStatus); got["previous"] != string(account.Ready) {
		t.Errorf("after a restart, the first status is %v", got)
	}
}
