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

// A stopped account doesn't connect until an operator starts it, regardless of requests, and the next owner honors
// that.
func TestHaltPersistsAcrossOwners(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	ctx := testContext(t)
	for range 2 { // Halt is idempotent
		if err := s.operator.Halt(ctx); err != nil {
			t.Fatal(err)
		}
	}
	fx.waitState(s, account.NotInitialized)
	stopNow(t, s)
	attempts := fx.loginAttempts()
	s = fx.start(acct)
	fx.waitState(s, account.NotInitialized)
	for range 5 {
		s.Wake()
		_ = s.pairer.RenewQR(ctx)
	}
	if now := s.Snapshot(); now.State != account.NotInitialized || now.Pending || !now.Stopped || fx.loginAttempts() != attempts {
		t.Errorf("got %+v and %d login attempts, want a stopped account and none", now, fx.loginAttempts()-attempts)
	}
	if err := s.operator.Start(ctx); err != nil {
		t.Fatal(err)
	}
	if now := fx.waitState(s, account.Ready); now.Stopped {
		t.Errorf("%+v", now)
	}
	if err := s.operator.Start(ctx); err != nil || s.Snapshot().State != account.Ready { // a running account is unaffected
		t.Errorf("%+v, %v", s.Snapshot(), err)
	}
}

// A command that can't be stored isn't applied, because the next owner wouldn't know about it.
func TestOperatorCommandsNeedStore(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.mu.Lock()
	acct.unavailable = true
	acct.mu.Unlock()
	ctx := testContext(t)
	_, deletion := s.operator.Delete(ctx, nil)
	if err := errors.Join(s.operator.Halt(ctx), deletion); !errors.Is(err, account.ErrStoreUnavailable) {
		t.Error(err)
	}
	if now := s.Snapshot(); now.State != account.Ready || now.Stopped || now.Ending {
		t.Errorf("%+v", now)
	}
}

func TestLogoutUnlinksDevice(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	ctx := testContext(t)
	if confirmed, err := s.operator.Logout(ctx); !confirmed || err != nil {
		t.Errorf("%v, %v", confirmed, err)
	}
	if now := fx.waitState(s, account.DisconnectedLogout); now.Unlinked != account.LoggedOut || now.LastError != account.LoggedOut {
		t.Errorf("%+v", now)
	}
	if confirmed, err := s.operator.Logout(ctx); !confirmed || err != nil {
		t.Errorf("again: %v, %v", confirmed, err)
	}
}

// waitUnlinked waits until no device is linked. The emulator confirms a logout before it removes the device.
func (fx *fixture) waitUnlinked() {
	fx.t.Helper()
	fx.eventually("the device to be unlinked", func() bool { return len(fx.emu.Devices()) == 0 })
}

// A stopped account connects once more for a logout or a deletion, so that WhatsApp unlinks the device.
func TestStoppedAccountConnectsToUnlink(t *testing.T) {
	t.Parallel()
	for name, leave := range map[string]func(*operator, context.Context) (bool, error){
		"logout": (*operator).Logout,
		"delete": func(o *operator, ctx context.Context) (bool, error) { return o.Delete(ctx, nil) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fx := newFixture(t)
			acct := newFakeAccount(t)
			s := fx.pair(acct)
			ctx := testContext(t)
			if err := s.operator.Halt(ctx); err != nil {
				t.Fatal(err)
			}
			fx.waitState(s, account.NotInitialized)
			s.operator.connectWait = testwait.Timeout
			if confirmed, err := leave(s.operator, ctx); !confirmed || err != nil {
				t.Errorf("%v, %v", confirmed, err)
			}
			fx.waitUnlinked()
			if now := s.Snapshot(); name == "logout" && (!now.Stopped || now.State != account.NotInitialized) {
				t.Errorf("got %+v, want a stopped account", now)
			}
			acct.mu.Lock()
			defer acct.mu.Unlock()
			if slices.Contains(acct.desires, account.Running) { // the next owner would start it if this one died now
				t.Errorf("the stored desired states are %v, want no Running", acct.desires)
			}
		})
	}
}

// A logout is confirmed only if WhatsApp has removed the device. A lost connection isn't a confirmation.
func TestLostConnectionDoesNotConfirmLogout(t *testing.T) {
	t.Parallel()
	var requestID atomic.Value
	fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{FewPrekeys: true, Tap: func(n waBinary.Node) {
		if _, ok := n.GetOptionalChildByTag("remove-companion-device"); ok {
			requestID.Store(n.Attrs["id"])
		}
	}})
	s := fx.pair(newFakeAccount(t))
	ctx := testContext(t)
	fx.setFault(fault.Fault{Kind: fault.Deaf})
	var confirmed bool
	var err error
	var logout sync.WaitGroup
	logout.Go(func() { confirmed, err = s.operator.Logout(ctx) })
	fx.eventually("the logout request to be ignored", func() bool {
		return slices.ContainsFunc(fx.emu.Events(0), func(e referee.Event) bool {
			return e.Kind == referee.KindUnheard && e.ID == requestID.Load()
		})
	})
	fx.emu.ClearFaults()
	fx.setFault(fault.Fault{Kind: fault.Refuse})
	fx.setFault(fault.Fault{Kind: fault.Drop, ForMS: 1})
	logout.Wait()
	if linked := len(fx.emu.Devices()) > 0; err != nil || confirmed == linked {
		t.Errorf("confirmed: %v, %v; linked: %v", confirmed, err, linked)
	}
}

// A ban survives a stop and a start; only a restart pairs the account again. There is no device to log out.
func TestStartDoesNotLiftBan(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	ctx := testContext(t)
	fx.setFault(fault.Fault{Kind: fault.Fail, Code: 406})
	fx.setFault(fault.Fault{Kind: fault.Drop, ForMS: 1})
	fx.waitState(s, account.DisconnectedBanned)
	if confirmed, err := s.operator.Logout(ctx); !confirmed || err != nil {
		t.Errorf("a logout: %v, %v", confirmed, err)
	}
	attempts := fx.loginAttempts()
	if err := s.operator.Halt(ctx); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.NotInitialized)
	if err := s.operator.Start(ctx); err != nil {
		t.Fatal(err)
	}
	if now := fx.waitState(s, account.DisconnectedBanned); now.Restriction.Code != 406 || fx.loginAttempts() != attempts {
		t.Errorf("got %+v and %d login attempts, want the ban and none", now, fx.loginAttempts()-attempts)
	}
}

// If the store's response to a command is lost, the command may have been stored. The next command must still take
// effect.
func TestOperatorCommandsAfterLostStoreResponse(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	ctx := testContext(t)
	failNextDesire := func() {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		acct.failNextDesire = true
	}
	wantStored := func(want account.Desired) {
		t.Helper()
		acct.mu.Lock()
		defer acct.mu.Unlock()
		if acct.desired != want {
			t.Errorf("the next owner would find %q, want %q", acct.desired, want)
		}
	}
	failNextDesire()
	if err := s.operator.Halt(ctx); !errors.Is(err, account.ErrStoreUnavailable) {
		t.Error(err)
	}
	if err := s.operator.Restart(ctx); err != nil {
		t.Error(err)
	}
	wantStored(account.Running)
	if err := s.operator.Halt(ctx); err != nil {
		t.Error(err)
	}
	failNextDesire()
	if err := s.operator.Start(ctx); !errors.Is(err, account.ErrStoreUnavailable) {
		t.Error(err)
	}
	if err := s.operator.Halt(ctx); err != nil {
		t.Error(err)
	}
	wantStored(account.Stopped)
	failNextDesire()
	if _, err := s.operator.Delete(ctx, nil); err != nil { // Delete retries
		t.Error(err)
	}
	wantStored(account.Deleted)
}

// startDisconnected returns a paired session that is stopped and can't connect.
func (fx *fixture) startDisconnected(ctx context.Context, acct *fakeAccount) *Session {
	fx.t.Helper()
	s := fx.pair(acct)
	if err := s.operator.Halt(ctx); err != nil {
		fx.t.Fatal(err)
	}
	fx.waitState(s, account.NotInitialized)
	fx.setFault(fault.Fault{Kind: fault.Refuse})
	s.operator.connectWait = shortTimeout
	return s
}

// An account that can't connect is still logged out, and the caller learns that WhatsApp hasn't confirmed it.
func TestLogoutWithoutConnection(t *testing.T) {
	t.Parallel()
	fx, acct, ctx := newFixture(t), newFakeAccount(t), testContext(t)
	s := fx.startDisconnected(ctx, acct)
	for range 2 { // Logout is idempotent
		if confirmed, err := s.operator.Logout(ctx); confirmed || err != nil {
			t.Errorf("without a connection: %v, %v", confirmed, err)
		}
	}
	if device, err := acct.container.GetFirstDevice(ctx); err != nil || device.ID != nil {
		t.Errorf("the credentials were not deleted: %v, %v", device, err)
	}
	if now := s.Snapshot(); !now.Stopped || now.State != account.NotInitialized {
		t.Errorf("got %+v, want a stopped account", now)
	}
}

// If a stopped account's credentials can't be deleted, the logout fails with the store's error.
func TestLogoutNeedsTheStore(t *testing.T) {
	t.Parallel()
	fx, acct, ctx := newFixture(t), newFakeAccount(t), testContext(t)
	s := fx.startDisconnected(ctx, acct)
	acct.mu.Lock()
	acct.unavailable = true
	acct.mu.Unlock()
	if _, err := s.operator.Logout(ctx); !errors.Is(err, account.ErrStoreUnavailable) {
		t.Errorf("while the store is unavailable: got %v, want ErrStoreUnavailable", err)
	}
	acct.mu.Lock()
	acct.unavailable = false
	acct.mu.Unlock()
	if confirmed, err := s.operator.Logout(ctx); confirmed || err != nil {
		t.Errorf("afterwards: %v, %v", confirmed, err)
	}
}

// After concurrent commands, the stored state matches the session's state, whichever command wins.
func TestConcurrentHaltAndStartStayConsistent(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	for round := range 20 {
		ctx := testContext(t)
		if round%3 == 0 { // a session opens only five connections in 10 s, so change owners instead of waiting
			stopNow(t, s)
			s = fx.start(acct)
			fx.eventually("the account to be loaded", func() bool { return !s.Snapshot().Pending })
		}
		var commands sync.WaitGroup
		for _, command := range []func(context.Context) error{s.operator.Halt, s.operator.Start} {
			commands.Go(func() {
				if err := command(ctx); err != nil {
					t.Error(err)
				}
			})
		}
		commands.Wait()
		acct.mu.Lock()
		want := map[account.Desired]account.State{account.Stopped: account.NotInitialized, account.Running: account.Ready}[acct.desired]
		acct.mu.Unlock()
		fx.waitState(s, want)
	}
}

func TestLogoutCancelsPairingByCode(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	if _, err := fx.emu.AddPhone(mine, "phone"); err != nil {
		t.Fatal(err)
	}
	s := fx.start(newFakeAccount(t))
	fx.waitState(s, account.QRRequired)
	ctx := testContext(t)
	if _, err := s.pairer.PairByCode(ctx, mine); err != nil {
		t.Fatal(err)
	}
	if confirmed, err := s.operator.Logout(ctx); !confirmed || err != nil {
		t.Errorf("%v, %v", confirmed, err)
	}
	fx.eventually("the code to be discarded", func() bool {
		now := s.Snapshot()
		return !now.Pending && now.State == account.QRRequired && now.Pairing.Method == ""
	})
}

// A logout that waits for another command still logs out, and a command that follows a deletion doesn't undo it.
func TestOperatorCommandsAreSerialized(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	ctx := testContext(t)
	s.operator.connectWait = testwait.Timeout
	s.operator.busy <- struct{}{} // another command is running
	var commands sync.WaitGroup
	commands.Go(func() {
		if confirmed, err := s.operator.Logout(ctx); !confirmed || err != nil {
			t.Errorf("%v, %v", confirmed, err)
		}
	})
	s.state.step(lifecycle.Restart{SettingsChanged: true})
	<-s.operator.busy
	commands.Wait()
	fx.waitUnlinked()
	if _, err := s.operator.Delete(ctx, nil); err != nil {
		t.Fatal(err)
	}
	again := func(ctx context.Context) error { _, err := s.operator.Delete(ctx, nil); return err }
	for _, command := range []func(context.Context) error{s.operator.Halt, s.operator.Start, s.operator.Restart, again} {
		if err := command(ctx); !errors.Is(err, account.ErrDeleted) {
			t.Error(err)
		}
	}
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if acct.desired != account.Deleted {
		t.Errorf("stored state: got %s, want deleted", acct.desired)
	}
}
