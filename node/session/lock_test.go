package session

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
)

// lock has WhatsApp lock the account's new chats for an hour, and announce that.
func (fx *fixture) lock(acct *fakeAccount) (until time.Time) {
	until = time.Now().Add(time.Hour)
	fx.setFault(fault.Fault{Kind: fault.Reachout, ForMS: time.Hour.Milliseconds()})
	fx.announceLock(true, until)
	fx.waitEvent(acct, 0, account.EventRestriction)
	return until
}

// rejectedByWhatsApp writes to three strangers during a lock, and returns how many of the messages were transmitted.
func (fx *fixture) rejectedByWhatsApp(s *Session, acct *fakeAccount) (n int) {
	for i := range 3 {
		if fx.rejectedUntil(s, fx.stranger(i), fmt.Sprint("offer ", i), account.RejectedReachout).IsZero() {
			fx.t.Error("the rejection doesn't name the lock's end")
		}
	}

	acct.mu.Lock()
	defer acct.mu.Unlock()
	for _, r := range acct.receipts {
		if r.Ack == account.AckError {
			n++
		}
	}
	return n
}

func TestLockStopsOnlyMessagesToStrangers(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.must(fx.emu.SendToken(friend, mine))
	fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Text: "hello"})
	fx.lock(acct)

	if n := fx.rejectedByWhatsApp(s, acct); n != 0 {
		t.Errorf("%d messages reached WhatsApp", n)
	}
	fx.wantSend(s, textTo(friend, "answer"), nil)
	fx.wantSend(s, textTo(mine, "note"), nil)
}

// A new owner hasn't confirmed the lock within the last minute.
func TestLockIsRechecked(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		hasEnded, queryFails bool
		rejected             int
	}{{false, false, 0}, {false, true, 1}, {true, false, 0}, {true, true, 0}} {
		t.Run(fmt.Sprintf("%+v", c), func(t *testing.T) {
			t.Parallel()
			fx := newFixture(t)
			acct := newFakeAccount(t)
			s := fx.pair(acct)
			fx.lock(acct)
			fx.waitDrained()
			s = fx.restartOn(s, acct)
			if c.hasEnded {
				fx.emu.ClearFaults()
			}
			if c.queryFails {
				fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:mex", Code: 400})
			}

			if c.hasEnded {
				fx.wantSend(s, textTo(fx.stranger(1), "first"), nil)
				fx.wantSend(s, textTo(fx.stranger(2), "second"), nil)
			} else if n := fx.rejectedByWhatsApp(s, acct); n != c.rejected {
				t.Errorf("%d messages reached WhatsApp", n)
			}
		})
	}
}

func TestNewDeviceAsksForTheLock(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	fx.must(fx.emu.SetFault(fault.Fault{Kind: fault.Reachout, Number: fault.Everyone, ForMS: time.Hour.Milliseconds()}))

	if n := fx.rejectedByWhatsApp(fx.pair(acct), acct); n != 0 {
		t.Errorf("%d messages reached WhatsApp", n)
	}
}

func TestRemovalDuringALockNamesItsEnd(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	until := fx.lock(acct).UTC().Format(time.RFC3339)

	fx.sendStanza(`{"tag":"stream:error","attrs":{"code":"401"},"content":[{"tag":"conflict","attrs":{"type":"device_removed"}}]}`)
	fx.eventually("the device to be removed", func() bool { return s.Snapshot().Unlinked.Code != "" })
	if got := account.Sanitize(s.Snapshot().Unlinked.Message); !strings.Contains(got, until) {
		t.Errorf("got %q, want a lock until %s", got, until)
	}
}
