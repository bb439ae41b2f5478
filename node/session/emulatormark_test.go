package session

import (
	"strings"
	"testing"

	"session-manager/node/account"
)

func TestDeviceFromAnEmulatorNeverConnectsToWhatsApp(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	stopNow(t, fx.pair(acct))
	logins := fx.loginAttempts()

	// The engine's transport still leads to the emulator, which would count a login.
	fx.engine.cfg.Endpoint = ""
	s := fx.start(acct)
	if got := fx.waitState(s, account.Error).LastError.Message; !strings.Contains(got, "linked on an emulator") {
		t.Errorf("the error is %q", got)
	}

	if confirmed, err := s.operator.Logout(testContext(t)); confirmed || err != nil {
		t.Errorf("the logout returned %v, %v", confirmed, err)
	}
	if got := fx.loginAttempts(); got != logins {
		t.Errorf("the device tried to log in %d times", got-logins)
	}
}
