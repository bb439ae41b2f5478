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
		m.unlinking, m.restarting, m.halting = false, false, m.snapshot.Stopped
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
		m.restarting = false
	case Crashed:
		m.paired = true // assumed, so that its credentials are kept
	case Broken:
		m.paired = m.paired || how.Code == CodeCorrupt // there are credentials, but they are unreadable
	case Halted:
		m.snapshot.Stopped, m.paired = true, how.Phone != ""
		m.snapshot.Phone, m.snapshot.LID, m.snapshot.Name = how.Phone, how.LID, how.Name
		m.snapshot.Unconfirmed = m.snapshot.Unconfirmed || how.Unconfirmed
	case Suspended:
		m.paired = how.Phone != ""
		m.snapshot.Phone = how.Phone
		m.snapshot.LID = how.LID
		m.snapshot.Name = how.Name
	case Contested:
		m.snapshot.Stopped = true
	case Known:
		m.paired = how.Phone != ""
		m.snapshot.Phone, m.snapshot.Restriction = how.Phone, how.Restriction
	case Lost:
		m.paired = m.paired || m.noClient && m.phase == Reading // assumed until the store responds
	}
	d := m.failures.next(how, connInfo{
		paired: m.paired, opened: m.opened, showedQR: !m.paired && !m.upSince.IsZero(), uptime: m.uptime(now), maxAttempts: m.maxAttempts,
	})
	switch {
	case d.refresh:
		m.fail(now, d)
		m.phase, m.connectDelay = Refreshing, d.connectDelay
		return []Effect{Refresh{}}
	case d.delete:
		if d.restriction.Code != 0 {
			d.restriction.Since = now
		}
		m.phase, m.afterDelete = Deleting, d
		return []Effect{Delete{d.restriction}}
	}
	return m.apply(now, d)
}

// apply moves to the decision's state and starts its pause or rest.
func (m *Machine) apply(now time.Time, d decision) (effects []Effect) {
	if m.halting && d.end == nil { // a pending Halt overrides the decision
		m.halting, d = false, m.failures.next(Halted{}, connInfo{})
	}
	if d.end != nil {
		return m.finish(d.end)
	}
	if d.dropClient {
		m.noClient = true
		effects = append(effects, Drop{})
	}
	m.connectDelay = d.connectDelay
	if d.state != "" {
		m.fail(now, d)
	}
	wait := d.pause
	switch {
	case d.resting:
		m.phase, m.commandOnly, m.ignoreUntil, wait = Resting, d.commandOnly, now.Add(d.ignoreFor), exactly(d.rest)
		if d.forVersion { // all accounts of the node were rejected at once, so add jitter
			wait.Max += d.rest / 2
		}
	case d.pause != (Span{}):
		m.phase = Pausing
	default:
		return append(effects, m.read()...)
	}
	if m.restarting { // a Restart came while the connection was closing
		m.resetFailures()
		m.snapshot.Pending = true
		return append(effects, m.read()...)
	}
	return append(effects, Wait{For: wait, Store: d.forStore, Version: d.forVersion})
}

func (m *Machine) finish(cause error) []Effect {
	m.phase, m.snapshot.Ending = Over, true
	return []Effect{Finish{cause}}
}

// resetFailures resets the failure counters and the last error after a command.
func (m *Machine) resetFailures() {
	m.failures, m.connectDelay, m.restarting = failures{}, Span{}, false
	m.snapshot.Attempts, m.snapshot.Restriction, m.snapshot.LastError = 0, account.Restriction{}, account.ErrorInfo{}
}

// fail moves to the decision's state and records its error.
func (m *Machine) fail(now time.Time, d decision) {
	if m.snapshot.State == account.Ready {
		m.snapshot.DisconnectedAt = now
	}
	m.enter(d.state)
	m.snapshot.Attempts, m.snapshot.LastError = min(m.failures.attempts, m.maxAttempts), account.ErrorInfo{}
	if d.err != nil {
		m.snapshot.LastError = account.ErrorInfo{Code: d.code, Message: d.err.Error()}
		if d.state == account.DisconnectedLogout || d.state == account.AuthFailure {
			m.snapshot.Unlinked = m.snapshot.LastError
		}
	}

	if d.bannedFor > 0 {
		m.snapshot.BannedUntil = now.Add(d.bannedFor)
		m.snapshot.LastError.Message += "; the ban ends at " + m.snapshot.BannedUntil.UTC().Format("2006-01-02 15:04 MST")
	}
}

// enter changes the state that callers see, and clears the QR code, the pairing and the end of a ban. showQR, awaitUser and fail
// set them again.
func (m *Machine) enter(state account.State) {
	m.snapshot.State, m.snapshot.Pending = state, false
	m.snapshot.QR, m.snapshot.QRExpires, m.snapshot.QRGenerated = "", time.Time{}, time.Time{}
	m.snapshot.Pairing = account.Pairing{}
	m.snapshot.BannedUntil = time.Time{}
}
