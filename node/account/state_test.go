package account

import "testing"

func TestTransitionalStates(t *testing.T) {
	for state, want := range map[State]bool{
		NotInitialized: false, Initializing: true, Reconnecting: true, Ready: false, QRRequired: false, AuthFailure: false,
		DisconnectedRecoverable: true, DisconnectedLogout: false, DisconnectedBanned: false, Error: false,
	} {
		if state.IsTransitional() != want {
			t.Errorf("%s: IsTransitional() = %v, want the opposite", state, !want)
		}
	}
}
