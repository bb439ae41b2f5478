package lifecycle

import (
	"time"

	"session-manager/node/account"
)

// recentlyReady is how long after READY a restart does nothing. Such a restart is probably the retry of a request whose
// response was lost.
const recentlyReady = 10 * time.Second

// request ends a rest, if requests may end it. A caller must have seen the state first, or polling would hide a logout.
// A caller who wants a QR code gets no state, and so need not have seen it, except in ERROR.
func (m *Machine) request(now time.Time, wantsQR bool) []Effect {
	if m.snapshot.Pending || m.commandOnly || now.Before(m.ignoreUntil) {
		return nil
	}
	switch m.snapshot.State {
	case account.DisconnectedLogout, account.AuthFailure:
		if !m.reported && !wantsQR {
			return nil
		}
	case account.Error:
		if !m.reported {
			return nil
		}
	default:
		return nil
	}
	m.snapshot.Pending = true
	return m.proceed()
}

// restart handles a Restart, which ends every wait except pacing. Unless the settings have changed, it does nothing
// while the session is connecting, is showing a QR code, or has just reached READY.
func (m *Machine) restart(now time.Time, settingsChanged bool) []Effect {
	m.snapshot.Stopped = false
	if m.halting { // the pending Halt has already interrupted the wait
		m.halting, m.restarting = false, true
		return nil
	}
	switch m.snapshot.State {
	case account.Initializing, account.Reconnecting:
		if !settingsChanged && m.phase != Delaying && m.phase != Pausing {
			return nil
		}
	case account.QRRequired:
		if !settingsChanged && !m.linking {
			return nil
		}
	case account.Ready:
		if !settingsChanged && now.Sub(m.snapshot.ConnectedAt) < recentlyReady {
			return nil
		}
	}
	m.restarting, m.snapshot.Pending = true, true
	return m.proceed()
}

// halt stops the account until a restart.
func (m *Machine) halt() []Effect {
	m.snapshot.Stopped = true
	if m.phase == Over || m.snapshot.State == account.NotInitialized && !m.snapshot.Pending { // Pending: a restart is about to end this state
		return nil
	}
	m.halting, m.restarting, m.snapshot.Pending = true, false, true
	return m.proceed()
}

// unlink logs the account out if it is paired. The device is deleted once the connection has ended.
func (m *Machine) unlink(confirmed bool) []Effect {
	if m.phase == Over || m.phase == Deleting || !m.paired && !m.snapshot.Pending {
		return nil
	}
	m.unlinking, m.confirmed, m.snapshot.Pending = true, confirmed, true
	return m.proceed()
}

// proceed interrupts the session's current wait. The other phases are short, and the command takes effect when they
// end.
func (m *Machine) proceed() []Effect {
	switch m.phase {
	case Delaying, Pacing, Pausing, Resting, Connecting, Showing, Online:
		return []Effect{Proceed{}}
	}
	return nil
}
