package lifecycle

import (
	"time"

	"session-manager/node/account"
)

// recentlyReady is how long after READY a restart does nothing. It is a retry: the first request did the restart, and
// its answer was lost.
const recentlyReady = 10 * time.Second

// request ends a rest, if a request may. The caller must have seen the state first, or polling would hide a logout. A
// caller who wants a QR code gets no state, and so need not have seen it, except in ERROR.
func (m *Machine) request(now time.Time, wantsQR bool) []Effect {
	if m.snapshot.Pending || m.orderOnly || now.Before(m.ignoreUntil) {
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

// restart carries out an order: it ends every wait except pacing. It leaves a session alone that is connecting, that
// shows a QR code, or that has just reached READY with the present settings.
func (m *Machine) restart(now time.Time, anew bool) []Effect {
	m.snapshot.Stopped = false
	if m.halting { // what the session waited for has been interrupted already
		m.halting, m.ordered = false, true
		return nil
	}
	switch m.snapshot.State {
	case account.Initializing, account.Reconnecting:
		if !anew && m.phase != Delaying && m.phase != Pausing {
			return nil
		}
	case account.QRRequired:
		if !anew && !m.linking {
			return nil
		}
	case account.Ready:
		if !anew && now.Sub(m.snapshot.ConnectedAt) < recentlyReady {
			return nil
		}
	}
	m.ordered, m.snapshot.Pending = true, true
	return m.proceed()
}

// halt stops the account until a restart.
func (m *Machine) halt() []Effect {
	m.snapshot.Stopped = true
	if m.phase == Over || m.snapshot.State == account.NotInitialized && !m.snapshot.Pending { // Pending: a restart is about to end this state
		return nil
	}
	m.halting, m.ordered, m.snapshot.Pending = true, false, true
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

// proceed interrupts what the session is waiting for. In the other phases the order is carried out as soon as they end,
// which is soon.
func (m *Machine) proceed() []Effect {
	switch m.phase {
	case Delaying, Pacing, Pausing, Resting, Connecting, Showing, Online:
		return []Effect{Proceed{}}
	}
	return nil
}
