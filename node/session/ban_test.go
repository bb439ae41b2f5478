package session

import (
	"context"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
	"session-manager/node/session/internal/lifecycle"
)

// A permanent ban or lock replaces the stored credentials. The next owner reports it, doesn't contact WhatsApp, and
// starts no pairing until an operator restarts the account.
func TestPermanentBanIsStored(t *testing.T) {
	t.Parallel()
	for _, code := range []int{403, 406} {
		fx := newFixture(t)
		acct := newFakeAccount(t)
		s := fx.pair(acct)
		fx.setFault(fault.Fault{Kind: fault.Fail, Code: fault.Code(code)})
		fx.setFault(fault.Fault{Kind: fault.Drop, ForMS: 1})
		banned := fx.waitState(s, account.DisconnectedBanned)
		if banned.LastError.Code != lifecycle.CodeBanned || banned.Restriction.Code != code ||
			!strings.HasPrefix(banned.LastError.Message, string(rune('0'+code/100))+"0") {
			t.Errorf("%+v", banned)
		}
		stopNow(t, s)
		fx.emu.ClearFaults()
		attempts := fx.loginAttempts()
		s = fx.start(acct)
		if now := fx.waitState(s, account.DisconnectedBanned); now.LastError != banned.LastError || now.Phone != "+"+mine {
			t.Errorf("at the next owner: %+v", now)
		}
		for range 5 { // requests don't start a pairing
			s.Wake()
			_ = s.pairer.RenewQR(context.Background())
			if now := s.Snapshot(); now.State != account.DisconnectedBanned || now.Pending {
				t.Fatalf("after a request: %+v, want the ban", now)
			}
		}
		if n := fx.loginAttempts(); n != attempts {
			t.Errorf("got %d login attempts after the ban, want 0", n-attempts)
		}
		if err := s.operator.Restart(context.Background()); err != nil {
			t.Fatal(err)
		}
		qr := fx.waitState(s, account.QRRequired)
		if _, err := fx.emu.Scan(context.Background(), mine, qr.QR); err != nil {
			t.Fatal(err)
		}
		if now := fx.waitState(s, account.Ready); now.Restriction.Code != 0 || now.LastError.Code != "" {
			t.Errorf("after the restart: %+v", now)
		}
	}
}

// If the store can't save a ban, it keeps the credentials, and WhatsApp rejects the next login again.
func TestBanIsDetectedAgainAfterStoreFailure(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	setUnavailable := func(is bool) { acct.mu.Lock(); defer acct.mu.Unlock(); acct.unavailable = is }
	setUnavailable(true)
	fx.setFault(fault.Fault{Kind: fault.Fail, Code: 406})
	fx.setFault(fault.Fault{Kind: fault.Drop, ForMS: 1})
	fx.eventually("the store error", func() bool { return s.Snapshot().LastError.Code == account.CodeStoreUnavailable })
	setUnavailable(false)
	fx.waitState(s, account.DisconnectedBanned)
}

// A temporary ban keeps the credentials. A restart checks immediately whether the ban has ended.
func TestRestartEndsTemporaryBan(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.setFault(fault.Fault{Kind: fault.Ban})
	fx.waitState(s, account.DisconnectedBanned)
	fx.emu.ClearFaults()
	if err := s.operator.Restart(context.Background()); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.Ready)
	// Several restarts in a row cause a single new login.
	logins := fx.emu.Devices()[0].Logins
	for range 3 {
		if err := s.operator.Restart(context.Background()); err != nil {
			t.Fatal(err)
		}
	}
	if now := s.Snapshot(); now.Pending || now.State != account.Ready {
		t.Errorf("a session that has just become READY restarted: %+v", now)
	}
	s.state.stepAt(time.Now().Add(time.Minute), lifecycle.Restart{})
	fx.eventually("another login", func() bool { return fx.emu.Devices()[0].Logins > logins })
	fx.waitState(s, account.Ready)
}

// Codes 413 and 414 make whatsmeow request a token that our clients don't have. That must not crash the process.
func TestTokenRefreshRequestDoesNotPanic(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.setFault(fault.Fault{Kind: fault.Fail, Code: 413})
	fx.setFault(fault.Fault{Kind: fault.Drop, ForMS: 1})
	fx.eventually("the rejected login", func() bool { return s.Snapshot().LastError.Code == lifecycle.CodeLoginRefused })
	fx.emu.ClearFaults()
	fx.waitState(s, account.Ready)
}
