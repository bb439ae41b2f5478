package lifecycle

import (
	"time"

	"session-manager/node/account"
)

// ended decides what follows the end of a connection, or of an attempt to connect.
func (m *Machine) ended(now time.Time, how Ending) []Effect {
	if stopped, ok := how.(Stopped); ok {
		return m.finish(stopped.Cause)
	}
	if m.linking && !m.paired {
		m.interrupted = m.snapshot.Pairing.Method != ""
	}
	if m.unlinking { // an Unlink overrides the actual cause
		m.unlinking, m.ordered, m.halting = false, false, m.snapshot.Stopped
		if how = (Refused{State: account.DisconnectedLogout, Code: CodeLoggedOut, Err: errUnlinked}); !m.confirmed {
			how = Refused{State: account.DisconnectedLogout, Code: CodeUnconfirmed, Err: errUnconfirmed}
		}
	}
	switch how := how.(type) {
	case Unfinished:
		m.interrupted = true
	case Refused:
		if how.Code == CodeLoggedOut || how.Code == CodeUnconfirmed {
			m.snapshot.Unconfirmed = how.Code == CodeUnconfirmed
		}
	case Ordered:
		m.ordered = false
	case Crashed:
		m.paired = true // assumed, so that its credentials are kept
	case Broken:
		m.paired = m.paired || how.Code == CodeCorrupt // there are credentials, but they are unreadable
	case Halted:
		m.snapshot.Stopped, m.paired = true, how.Phone != ""
		m.snapshot.Phone, m.snapshot.LID, m.snapshot.Name = how.Phone, how.LID, how.Name
		m.snapshot.Unconfirmed = m.snapshot.Unconfirmed || how.Unconfirmed
	case Contested:
		m.snapshot.Stopped = true
	case Known:
		m.paired = how.Phone != ""
		m.snapshot.Phone, m.snapshot.Restriction = how.Phone, how.Restriction
	case Lost:
		m.paired = m.paired || m.noClient && m.phase == Reading // assumed until the store answers
	}
	v := m.misses.next(how, facts{
		paired: m.paired, opened: m.opened, shown: !m.paired && !m.upSince.IsZero(), lasted: m.lasted(now), maxAttempts: m.maxAttempts,
	})
	switch {
	case v.refresh:
		m.fail(now, v)
		m.phase, m.late = Refreshing, v.late
		return []Effect{Refresh{}}
	case v.delete:
		if v.restriction.Code != 0 {
			v.restriction.Since = now
		}
		m.phase, m.afterDelete = Deleting, v
		return []Effect{Delete{v.restriction}}
	}
	return m.apply(now, v)
}

// apply moves to the verdict's state and starts its pause or rest.
func (m *Machine) apply(now time.Time, v verdict) (effects []Effect) {
	if m.halting && v.end == nil { // a pending Halt overrides the verdict
		m.halting, v = false, m.misses.next(Halted{}, facts{})
	}
	if v.end != nil {
		return m.finish(v.end)
	}
	if v.dropClient {
		m.noClient = true
		effects = append(effects, Drop{})
	}
	m.late = v.late
	if v.state != "" {
		m.fail(now, v)
	}
	wait := v.pause
	switch {
	case v.resting:
		m.phase, m.orderOnly, m.ignoreUntil, wait = Resting, v.orderOnly, now.Add(v.ignoreFor), exactly(v.rest)
		if v.forVersion { // all accounts of the node were refused at once, so spread them
			wait.Most += v.rest / 2
		}
	case v.pause != (Span{}):
		m.phase = Pausing
	default:
		return append(effects, m.read()...)
	}
	if m.ordered { // a Restart came while the connection was closing
		m.forgive()
		m.snapshot.Pending = true
		return append(effects, m.read()...)
	}
	return append(effects, Wait{For: wait, Store: v.forStore, Version: v.forVersion})
}

func (m *Machine) finish(cause error) []Effect {
	m.phase, m.snapshot.Ending = Over, true
	return []Effect{Finish{cause}}
}

// forgive resets the failure counters and the last error, because of an order.
func (m *Machine) forgive() {
	m.misses, m.late, m.ordered = misses{}, Span{}, false
	m.snapshot.Attempts, m.snapshot.Restriction, m.snapshot.LastError = 0, account.Restriction{}, account.ErrorInfo{}
}

// fail moves to the verdict's state and records its error.
func (m *Machine) fail(now time.Time, v verdict) {
	if m.snapshot.State == account.Ready {
		m.snapshot.DisconnectedAt = now
	}
	m.enter(v.state)
	m.snapshot.Attempts, m.snapshot.LastError = min(m.misses.attempts, m.maxAttempts), account.ErrorInfo{}
	if v.err != nil {
		m.snapshot.LastError = account.ErrorInfo{Code: v.code, Message: v.err.Error()}
		if v.state == account.DisconnectedLogout || v.state == account.AuthFailure {
			m.snapshot.Unlinked = m.snapshot.LastError
		}
	}
}

// enter changes the state that callers see, and clears QR code and pairing. show and awaitUser set them again.
func (m *Machine) enter(state account.State) {
	m.snapshot.State, m.snapshot.Pending = state, false
	m.snapshot.QR, m.snapshot.QRExpires, m.snapshot.QRGenerated = "", time.Time{}, time.Time{}
	m.snapshot.Pairing = account.Pairing{}
}
