package session

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	waBinary "go.mau.fi/whatsmeow/binary"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/session/internal/lifecycle"
)

// minute returns a context for orders, which take seconds at most.
func minute(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), testwait.Timeout)
	t.Cleanup(cancel)
	return ctx
}

// A stopped account opens no connection until an order starts it, whatever callers do, and the next owner respects
// that.
func TestHaltOutlivesItsOwner(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	ctx := minute(t)
	for range 2 { // Halt is idempotent
		if err := s.operator.Halt(ctx); err != nil {
			t.Fatal(err)
		}
	}
	w.waitFor(s, account.NotInitialized)
	stopNow(t, s)
	asked := w.asked()
	s = w.start(m)
	w.waitFor(s, account.NotInitialized)
	for range 5 {
		s.Wake()
		_ = s.pairer.RenewQR(ctx)
	}
	if now := s.Snapshot(); now.State != account.NotInitialized || now.Pending || !now.Stopped || w.asked() != asked {
		t.Errorf("%+v, WhatsApp was asked %d times", now, w.asked()-asked)
	}
	if err := s.operator.Start(ctx); err != nil {
		t.Fatal(err)
	}
	if now := w.waitFor(s, account.Ready); now.Stopped {
		t.Errorf("%+v", now)
	}
	if err := s.operator.Start(ctx); err != nil || s.Snapshot().State != account.Ready { // a running account stays as it is
		t.Errorf("%+v, %v", s.Snapshot(), err)
	}
}

// An order that can't be stored is not carried out, because the next owner would not know it.
func TestOrdersNeedTheStore(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	m.mu.Lock()
	m.away = true
	m.mu.Unlock()
	ctx := minute(t)
	_, deletion := s.operator.Delete(ctx)
	if err := errors.Join(s.operator.Halt(ctx), deletion); !errors.Is(err, account.ErrStoreUnavailable) {
		t.Error(err)
	}
	if now := s.Snapshot(); now.State != account.Ready || now.Stopped || now.Ending {
		t.Errorf("%+v", now)
	}
}

// A logout includes WhatsApp, which confirms that the device is unlinked.
func TestLogoutByOrder(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	ctx := minute(t)
	if confirmed, err := s.operator.Logout(ctx); !confirmed || err != nil {
		t.Errorf("%v, %v", confirmed, err)
	}
	if now := w.waitFor(s, account.DisconnectedLogout); now.Unlinked != account.LoggedOut || now.LastError != account.LoggedOut {
		t.Errorf("%+v", now)
	}
	if confirmed, err := s.operator.Logout(ctx); !confirmed || err != nil {
		t.Errorf("again: %v, %v", confirmed, err)
	}
}

// A stopped account connects once more for a logout or a deletion, so that WhatsApp unlinks the device.
func TestAStoppedAccountLeaves(t *testing.T) {
	t.Parallel()
	for name, leave := range map[string]func(*operator, context.Context) (bool, error){
		"logout": (*operator).Logout, "delete": (*operator).Delete,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			m := newMemory(t)
			s := w.pair(m)
			ctx := minute(t)
			if err := s.operator.Halt(ctx); err != nil {
				t.Fatal(err)
			}
			w.waitFor(s, account.NotInitialized)
			s.operator.connectWait = testwait.Timeout
			if confirmed, err := leave(s.operator, ctx); !confirmed || err != nil {
				t.Errorf("%v, %v", confirmed, err)
			}
			if left := w.emu.Devices(); len(left) != 0 {
				t.Errorf("WhatsApp has it linked still: %+v", left)
			}
			if now := s.Snapshot(); name == "logout" && (!now.Stopped || now.State != account.NotInitialized) {
				t.Errorf("it was stopped: %+v", now)
			}
			m.mu.Lock()
			defer m.mu.Unlock()
			if slices.Contains(m.desires, account.Running) { // the next owner would start it if this one died now
				t.Errorf("the store was told %v", m.desires)
			}
		})
	}
}

// A logout is confirmed only if WhatsApp no longer has the device, and not if just the connection was lost.
func TestLogoutIsConfirmedByWhatsAppAlone(t *testing.T) {
	t.Parallel()
	var requestID atomic.Value
	w := newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{FewPrekeys: true, Tap: func(n waBinary.Node) {
		if _, ok := n.GetOptionalChildByTag("remove-companion-device"); ok {
			requestID.Store(n.Attrs["id"])
		}
	}})
	s := w.pair(newMemory(t))
	ctx := minute(t)
	w.fault(fault.Fault{Kind: fault.Deaf})
	var confirmed bool
	var err error
	var logout sync.WaitGroup
	logout.Go(func() { confirmed, err = s.operator.Logout(ctx) })
	w.eventually("the logout request to be ignored", func() bool {
		return slices.ContainsFunc(w.emu.Events(0), func(e referee.Event) bool { return e.Kind == referee.KindUnheard && e.ID == requestID.Load() })
	})
	w.emu.ClearFaults()
	w.fault(fault.Fault{Kind: fault.Refuse})
	w.fault(fault.Fault{Kind: fault.Drop, ForMS: 1})
	logout.Wait()
	if linked := len(w.emu.Devices()) > 0; err != nil || confirmed == linked {
		t.Errorf("confirmed: %v, %v; linked: %v", confirmed, err, linked)
	}
}

// A ban outlives a stop and a start: only a restart pairs the account again. There is no device to log out.
func TestStartLeavesABan(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	ctx := minute(t)
	w.fault(fault.Fault{Kind: fault.Fail, Code: 406})
	w.fault(fault.Fault{Kind: fault.Drop, ForMS: 1})
	w.waitFor(s, account.DisconnectedBanned)
	if confirmed, err := s.operator.Logout(ctx); !confirmed || err != nil {
		t.Errorf("a logout: %v, %v", confirmed, err)
	}
	asked := w.asked()
	if err := s.operator.Halt(ctx); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.NotInitialized)
	if err := s.operator.Start(ctx); err != nil {
		t.Fatal(err)
	}
	if now := w.waitFor(s, account.DisconnectedBanned); now.Restriction.Code != 406 || w.asked() != asked {
		t.Errorf("%+v, WhatsApp was asked %d times", now, w.asked()-asked)
	}
}

// If the store's answer to an order was lost, the order may have been stored. The next one still takes effect.
func TestOrdersAfterALostAnswer(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	ctx := minute(t)
	lose := func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.lost = true
	}
	wants := func(want account.Desired) {
		t.Helper()
		m.mu.Lock()
		defer m.mu.Unlock()
		if m.desired != want {
			t.Errorf("the next owner would find %q, want %q", m.desired, want)
		}
	}
	lose()
	if err := s.operator.Halt(ctx); !errors.Is(err, account.ErrStoreUnavailable) {
		t.Error(err)
	}
	if err := s.operator.Restart(ctx); err != nil {
		t.Error(err)
	}
	wants(account.Running)
	if err := s.operator.Halt(ctx); err != nil {
		t.Error(err)
	}
	lose()
	if err := s.operator.Start(ctx); !errors.Is(err, account.ErrStoreUnavailable) {
		t.Error(err)
	}
	if err := s.operator.Halt(ctx); err != nil {
		t.Error(err)
	}
	wants(account.Stopped)
	lose()
	if _, err := s.operator.Delete(ctx); err != nil { // Delete retries
		t.Error(err)
	}
	wants(account.Deleted)
}

// cutOff returns a paired account that is stopped and can't connect.
func (w *world) cutOff(ctx context.Context, m *memory) *Session {
	w.t.Helper()
	s := w.pair(m)
	if err := s.operator.Halt(ctx); err != nil {
		w.t.Fatal(err)
	}
	w.waitFor(s, account.NotInitialized)
	w.fault(fault.Fault{Kind: fault.Refuse})
	s.operator.connectWait = shortTimeout
	return s
}

// An account that can't connect is logged out too, and the caller learns that WhatsApp hasn't confirmed it.
func TestLogoutWithoutConnection(t *testing.T) {
	t.Parallel()
	w, m, ctx := newWorld(t), newMemory(t), minute(t)
	s := w.cutOff(ctx, m)
	for range 2 { // a repetition has the same result
		if confirmed, err := s.operator.Logout(ctx); confirmed || err != nil {
			t.Errorf("without a connection: %v, %v", confirmed, err)
		}
	}
	if device, err := m.container.GetFirstDevice(ctx); err != nil || device.ID != nil {
		t.Errorf("the credentials are still there: %v, %v", device, err)
	}
	if now := s.Snapshot(); !now.Stopped || now.State != account.NotInitialized {
		t.Errorf("it was stopped: %+v", now)
	}
}

// If the credentials of a stopped account can't be deleted now, the logout fails, and the caller gets the reason.
func TestLogoutNeedsTheStore(t *testing.T) {
	t.Parallel()
	w, m, ctx := newWorld(t), newMemory(t), minute(t)
	s := w.cutOff(ctx, m)
	m.mu.Lock()
	m.away = true
	m.mu.Unlock()
	if _, err := s.operator.Logout(ctx); !errors.Is(err, account.ErrStoreUnavailable) {
		t.Errorf("while the store is away: %v", err)
	}
	m.mu.Lock()
	m.away = false
	m.mu.Unlock()
	if confirmed, err := s.operator.Logout(ctx); confirmed || err != nil {
		t.Errorf("afterwards: %v, %v", confirmed, err)
	}
}

// After concurrent orders, the stored state and the running one agree, whichever order wins.
func TestOrdersAtTheSameMoment(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	for round := range 20 {
		ctx := minute(t)
		if round%3 == 0 { // a session opens only five connections in 10 s, so change owners instead of waiting
			stopNow(t, s)
			s = w.start(m)
			w.eventually("the account to be loaded", func() bool { return !s.Snapshot().Pending })
		}
		var orders sync.WaitGroup
		for _, order := range []func(context.Context) error{s.operator.Halt, s.operator.Start} {
			orders.Go(func() {
				if err := order(ctx); err != nil {
					t.Error(err)
				}
			})
		}
		orders.Wait()
		m.mu.Lock()
		want := map[account.Desired]account.State{account.Stopped: account.NotInitialized, account.Running: account.Ready}[m.desired]
		m.mu.Unlock()
		w.waitFor(s, want)
	}
}

// A logout ends a pairing by code, and the phone no longer accepts the code.
func TestLogoutEndsAPairing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	if _, err := w.emu.AddPhone(mine, "phone"); err != nil {
		t.Fatal(err)
	}
	s := w.start(newMemory(t))
	w.waitFor(s, account.QRRequired)
	ctx := minute(t)
	if _, err := s.pairer.PairByCode(ctx, mine); err != nil {
		t.Fatal(err)
	}
	if confirmed, err := s.operator.Logout(ctx); !confirmed || err != nil {
		t.Errorf("%v, %v", confirmed, err)
	}
	w.eventually("the code is gone", func() bool {
		now := s.Snapshot()
		return !now.Pending && now.State == account.QRRequired && now.Pairing.Method == ""
	})
}

// A logout that waits for another order still logs out, and an order that waits for a deletion doesn't undo it.
func TestOrdersBehindOthers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	ctx := minute(t)
	s.operator.connectWait = testwait.Timeout
	s.operator.busy <- struct{}{} // another order is in progress
	var orders sync.WaitGroup
	orders.Go(func() {
		if confirmed, err := s.operator.Logout(ctx); !confirmed || err != nil {
			t.Errorf("%v, %v", confirmed, err)
		}
	})
	s.state.step(lifecycle.Restart{Anew: true})
	<-s.operator.busy
	orders.Wait()
	if left := w.emu.Devices(); len(left) != 0 {
		t.Errorf("WhatsApp has it linked still: %+v", left)
	}
	if _, err := s.operator.Delete(ctx); err != nil {
		t.Fatal(err)
	}
	again := func(ctx context.Context) error { _, err := s.operator.Delete(ctx); return err }
	for _, order := range []func(context.Context) error{s.operator.Halt, s.operator.Start, s.operator.Restart, again} {
		if err := order(ctx); !errors.Is(err, account.ErrDeleted) {
			t.Error(err)
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.desired != account.Deleted {
		t.Errorf("the store has it as %s", m.desired)
	}
}
