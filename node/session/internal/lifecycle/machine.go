package lifecycle

import (
	"cmp"
	"time"

	"session-manager/node/account"
)

// Phase is what a session is doing.
type Phase uint8

const (
	Idle       Phase = iota // not started
	Reading                 // reading the account from the store
	Delaying                // the account has been read; backing off because the last connections were rejected
	Pacing                  // the account has been read; waiting because the session has opened too many connections
	Connecting              // opening a socket, or waiting for the response to a login
	Showing                 // showing a QR code, or waiting for another step of the pairing
	Online                  // logged in
	Deleting                // deleting the stored device
	Refreshing              // looking up the version of WhatsApp Web
	Pausing                 // backing off before the next attempt; a command ends the pause early
	Resting                 // like Pausing, but possibly indefinite, and requests may end it too
	Over                    // ended
)

func (p Phase) String() string {
	return [...]string{"idle", "reading", "delaying", "pacing", "connecting", "showing", "online", "deleting", "refreshing",
		"pausing", "resting", "over"}[p]
}

// Machine is the state machine of one session. The package comment has its transitions and invariants.
type Machine struct {
	snapshot    account.Snapshot // what callers see
	phase       Phase
	maxAttempts int // failed attempts of an unpaired account before ERROR; also caps the count that callers see

	failures     failures
	pace         pace
	connectDelay Span // backoff after the account is read, before the next connection

	paired      bool      // as far as is known
	noClient    bool      // the session has no client; the next Read creates one
	opened      bool      // this attempt has opened a socket
	pairing     bool      // the account was unpaired when the connection began
	renewal     bool      // WhatsApp asked for a new connection before Scanned arrived
	upSince     time.Time // when the connection reached READY or its first QR code; zero until then
	codes       []string  // QR codes that have not been shown yet
	linking     bool      // the user is linking the device by a code or a passkey
	unproven    bool      // the device is linked and has never logged in
	interrupted bool      // a pairing was interrupted and has not been restarted
	afterDelete decision  // the decision to apply once the device is deleted
	lastOnline  time.Time // from the previous session; zero if unknown, or once this session has been online

	loaded      bool      // the account has been read once
	reported    bool      // a caller has seen the current state
	ignoreUntil time.Time // requests before this time don't end the rest
	commandOnly bool      // only a command ends the rest
	restarting  bool      // a Restart is pending
	halting     bool      // a Halt is pending
	unlinking   bool      // an Unlink is pending
	confirmed   bool      // WhatsApp has confirmed the logout
	paced       bool      // LastError says that the next connection is paced
}

// New returns the machine of a session that starts now. After maxAttempts failures in a row an unpaired account is in
// ERROR.
func New(now time.Time, maxAttempts int) Machine {
	return Machine{
		maxAttempts: maxAttempts, noClient: true, snapshot: account.Snapshot{State: account.Initializing, Pending: true, Since: now},
	}
}

// Phase returns what the session is doing.
func (m *Machine) Phase() Phase { return m.phase }

// State returns the state that callers see.
func (m *Machine) State() account.State { return m.snapshot.State }

// Paired reports whether the account has credentials, as far as is known.
func (m *Machine) Paired() bool { return m.paired }

// Interrupted reports whether a pairing was interrupted and has not been restarted.
func (m *Machine) Interrupted() bool { return m.interrupted }

// Snapshot returns what callers see, without marking it as reported.
func (m *Machine) Snapshot() account.Snapshot { return m.snapshot }

// Report returns the snapshot for a caller, and marks the state as reported. A request ends a rest only after that.
func (m *Machine) Report() account.Snapshot {
	m.reported = m.reported || !m.snapshot.Pending
	return m.snapshot
}

// IsStable reports whether the connection has lasted long enough to reset the failure counters.
func (m *Machine) IsStable(now time.Time) bool { return m.uptime(now) >= stableAfter }

func (m *Machine) uptime(now time.Time) time.Duration {
	if m.upSince.IsZero() {
		return 0
	}
	return now.Sub(m.upSince)
}

// Step handles an event that happened at now, and returns the effects to run. It ignores events that have no meaning in
// the current phase.
func (m *Machine) Step(now time.Time, e Event) []Effect {
	if m.phase == Over {
		return nil
	}
	before := m.snapshot
	effects := m.step(now, e)
	m.trackOffline(now)
	if m.snapshot.State.IsTransitional() && !before.State.IsTransitional() {
		m.snapshot.Since = now
	}
	if m.snapshot.State != before.State || before.Pending {
		m.reported = false
	}
	return effects
}

func (m *Machine) step(now time.Time, e Event) []Effect {
	switch e := e.(type) {
	case Stop:
		m.snapshot.Ending = true
		return nil
	case Restored:
		m.restore(e)
		return nil
	case Announced, PhoneSeen, PhonePinged, PhoneReported:
		m.recordActivity(now, e)
		return nil
	case CodeFetched:
		m.snapshot.Fetches = min(m.snapshot.Fetches+1, account.ConfirmingFetches)
		return nil
	case Ended:
		return m.ended(now, e.How)
	case Request:
		return m.request(now, e.WantsQR)
	case Restart:
		return m.restart(now, e.SettingsChanged)
	case Halt:
		return m.halt()
	case Unlink:
		return m.unlink(e.Confirmed)
	}
	switch m.phase {
	case Idle:
		if _, ok := e.(Begin); ok {
			return m.read()
		}
	case Reading:
		if e, ok := e.(Found); ok {
			return m.found(now, e)
		}
	case Delaying, Pacing, Pausing, Resting:
		switch e := e.(type) {
		case Elapsed:
			return m.elapsed(now)
		case StoreRecovered: // all sessions learn of it at the same moment, so add jitter
			return []Effect{Wait{For: backoff(1)}}
		case Refreshed:
			return []Effect{Wait{For: versionDelay(e)}}
		}
	case Connecting, Showing, Online:
		return m.connectionEvent(now, e)
	case Deleting:
		switch e := e.(type) {
		case Deleted:
			m.snapshot.Activity = account.Activity{}
			if m.paired && !m.unproven {
				m.snapshot.UnlinkedAt = cmp.Or(m.snapshot.OfflineSince, now)
			}
			m.paired, m.snapshot.Restriction = false, m.afterDelete.restriction
			if state := m.afterDelete.state; m.snapshot.Phone != "" && (state == account.DisconnectedLogout || state == account.AuthFailure) {
				m.snapshot.LastPhone = m.snapshot.Phone
			}
			if m.afterDelete.restriction.Code == 0 { // a restriction still shows the number that it concerns
				m.snapshot.Phone, m.snapshot.LID = "", ""
			}
			return m.apply(now, m.afterDelete)
		case DeleteFailed: // WhatsApp will reject the next login for the same reason
			d := m.failures.next(Lost(e), connInfo{paired: true, opened: true})
			d.dropClient = true
			return m.apply(now, d)
		}
	case Refreshing:
		e, ok := e.(Refreshed)
		switch {
		case !ok:
		case m.unlinking:
			return m.ended(now, Ordered{})
		case e.Err != nil:
			return m.apply(now, m.failures.next(Unrefreshed{e.Err}, connInfo{}))
		default:
			return m.apply(now, decision{pause: versionDelay(e)})
		}
	}
	return nil
}

// versionDelay returns how long the account waits for its turn to try another version.
func versionDelay(e Refreshed) Span { return exactly(max(e.In, time.Millisecond)) }

// read starts another attempt.
func (m *Machine) read() []Effect {
	m.phase, m.opened, m.upSince = Reading, false, time.Time{}
	return []Effect{Read{Probe: WaitsForStore(m.snapshot.LastError.Code)}}
}

// found continues with the account that was read.
func (m *Machine) found(now time.Time, e Found) []Effect {
	wasPairing := m.pairing
	m.noClient, m.paired, m.pairing, m.renewal, m.codes = false, e.Phone != "", e.Phone == "", false, nil
	m.restarting, m.commandOnly, m.linking = false, false, false // this attempt satisfies earlier commands
	// After the first read, the session's own value is newer than the store's.
	if !m.loaded {
		m.loaded, m.snapshot.Unconfirmed = true, e.Unconfirmed
	}
	m.unproven = m.paired && (m.unproven || e.Unproven || wasPairing)
	m.interrupted = !m.paired && (m.interrupted || e.Interrupted)
	if m.unlinking && m.paired {
		return m.ended(now, Ordered{})
	}
	m.unlinking = false // there is no device to unlink
	if m.halting {
		return m.apply(now, decision{})
	}
	m.snapshot.Phone = e.Phone
	if m.paired {
		m.enter(account.Reconnecting)
	} else {
		m.snapshot.LID = ""
		if (m.snapshot.State == account.DisconnectedLogout || m.snapshot.State == account.AuthFailure) && m.connectDelay == (Span{}) {
			m.snapshot.LastError = account.ErrorInfo{} // a new pairing makes the last error obsolete
		}
		if e.Unreachable != nil && m.snapshot.LastError.Code == "" { // so callers need not wait for an attempt to fail
			m.snapshot.LastError = account.ErrorInfo{Code: account.CodeUnreachable, Message: e.Unreachable.Error()}
		}
		m.enter(account.Initializing)
	}
	if m.connectDelay != (Span{}) {
		m.phase = Delaying
		return []Effect{Wait{For: m.connectDelay}}
	}
	return m.connect(now)
}

// connect opens a connection, or waits if there were too many.
func (m *Machine) connect(now time.Time) []Effect {
	m.snapshot.Pending = false // a command may have ended the delay
	if m.paced {
		m.paced, m.snapshot.LastError = false, account.ErrorInfo{}
	}
	if pause := m.pace.wait(now); pause > 0 {
		if m.snapshot.LastError.Code == "" {
			m.paced, m.snapshot.LastError = true, pacedError(now.Add(pause))
		}
		m.phase = Pacing
		return []Effect{Wait{For: exactly(pause)}}
	}
	m.pace.record(now)
	m.phase, m.opened = Connecting, true
	return []Effect{Connect{loginTimeout}}
}

// elapsed continues after a wait.
func (m *Machine) elapsed(now time.Time) []Effect {
	if m.unlinking {
		return m.ended(now, Ordered{})
	}
	if m.halting {
		return m.apply(now, decision{})
	}
	if m.restarting {
		m.resetFailures()
	}
	if m.phase == Delaying || m.phase == Pacing {
		return m.connect(now)
	}
	return m.read()
}
