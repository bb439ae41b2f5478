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

// A permanent ban or lock is stored in place of the credentials. The next owner knows it, doesn't contact WhatsApp, and
// pairs nothing until an order.
func TestFaultA7BanIsStored(t *testing.T) {
	t.Parallel()
	for _, code := range []int{403, 406} {
		w := newWorld(t)
		m := newMemory(t)
		s := w.pair(m)
		w.fault(fault.Fault{Kind: fault.Fail, Code: fault.Code(code)})
		w.fault(fault.Fault{Kind: fault.Drop, ForMS: 1})
		banned := w.waitFor(s, account.DisconnectedBanned)
		if banned.LastError.Code != lifecycle.CodeBanned || banned.Restriction.Code != code ||
			!strings.HasPrefix(banned.LastError.Message, string(rune('0'+code/100))+"0") {
			t.Errorf("%+v", banned)
		}
		stopNow(t, s)
		w.emu.ClearFaults()
		asked := w.asked()
		s = w.start(m)
		if now := w.waitFor(s, account.DisconnectedBanned); now.LastError != banned.LastError || now.Phone != "+"+mine {
			t.Errorf("at the next owner: %+v", now)
		}
		for range 5 { // requests pair nothing
			s.Wake()
			_ = s.pairer.RenewQR(context.Background())
			if now := s.Snapshot(); now.State != account.DisconnectedBanned || now.Pending {
				t.Fatalf("a request leads to %+v", now)
			}
		}
		if n := w.asked(); n != asked {
			t.Errorf("WhatsApp was asked %d times after the ban", n-asked)
		}
		if err := s.operator.Restart(context.Background()); err != nil {
			t.Fatal(err)
		}
		qr := w.waitFor(s, account.QRRequired)
		if _, err := w.emu.Scan(context.Background(), mine, qr.QR); err != nil {
			t.Fatal(err)
		}
		if now := w.waitFor(s, account.Ready); now.Restriction.Code != 0 || now.LastError.Code != "" {
			t.Errorf("after the restart: %+v", now)
		}
	}
}

// If the store can't save a ban, the credentials stay too, and the next login is refused again.
func TestFaultA7BanThatCannotBeStored(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	away := func(is bool) { m.mu.Lock(); defer m.mu.Unlock(); m.away = is }
	away(true)
	w.fault(fault.Fault{Kind: fault.Fail, Code: 406})
	w.fault(fault.Fault{Kind: fault.Drop, ForMS: 1})
	w.eventually("the store's failure", func() bool { return s.Snapshot().LastError.Code == account.CodeStoreUnavailable })
	away(false)
	w.waitFor(s, account.DisconnectedBanned)
}

// A temporary ban keeps the credentials. A restart checks at once whether it is over.
func TestFaultD9RestartEndsABan(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	w.fault(fault.Fault{Kind: fault.Ban})
	w.waitFor(s, account.DisconnectedBanned)
	w.emu.ClearFaults()
	if err := s.operator.Restart(context.Background()); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.Ready)
	// Several restarts at once cause a single new login.
	logins := w.emu.Devices()[0].Logins
	for range 3 {
		if err := s.operator.Restart(context.Background()); err != nil {
			t.Fatal(err)
		}
	}
	if now := s.Snapshot(); now.Pending || now.State != account.Ready {
		t.Errorf("a session that has just come to READY begins again: %+v", now)
	}
	s.state.stepAt(time.Now().Add(time.Minute), lifecycle.Restart{})
	w.eventually("another login", func() bool { return w.emu.Devices()[0].Logins > logins })
	w.waitFor(s, account.Ready)
}

// Codes 413 and 414 make whatsmeow ask for a token that our clients don't have. They must not end the process.
func TestFaultA7NoTokenNoPanic(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	w.fault(fault.Fault{Kind: fault.Fail, Code: 413})
	w.fault(fault.Fault{Kind: fault.Drop, ForMS: 1})
	w.eventually("the refusal", func() bool { return s.Snapshot().LastError.Code == lifecycle.CodeLoginRefused })
	w.emu.ClearFaults()
	w.waitFor(s, account.Ready)
}
