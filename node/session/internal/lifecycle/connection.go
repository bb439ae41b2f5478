package lifecycle

import (
	"errors"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
)

const (
	// loginTimeout bounds the time from a connection to READY or to the first QR code.
	loginTimeout = 40 * time.Second
	// firstQRTTL and nextQRTTL are how long WhatsApp Web shows the first and each later QR code. WhatsApp sends six at
	// a time.
	firstQRTTL = 60 * time.Second
	nextQRTTL  = 20 * time.Second
	// phoneCodeTTL is the lifetime of a phone code. The connection stays open for it after the last QR code.
	phoneCodeTTL = 3 * time.Minute
	// passkeyTTL is how long WhatsApp accepts a passkey after the scan (whatsmeow's passkeyHandoffKey.Valid).
	passkeyTTL = 5 * time.Minute
)

// connectionEvent handles an event of a connection.
func (m *Machine) connectionEvent(now time.Time, e Event) []Effect {
	switch e := e.(type) {
	case Codes:
		if len(e.Codes) > 0 && !m.paired {
			m.codes = e.Codes
			return m.showQR(now, firstQRTTL)
		}
	case NewSecret: // the codes get a new secret and keep their expiry
		m.snapshot.QR = strings.Replace(m.snapshot.QR, e.Old, e.New, 1)
		m.codes = slices.Clone(m.codes)
		for i, code := range m.codes {
			m.codes[i] = strings.Replace(code, e.Old, e.New, 1)
		}
	case PhoneCode: // shown beside the QR codes: the phone accepts either
		if m.phase == Showing && m.snapshot.Pairing.Method != account.ByPasskey {
			m.startPairing(account.Pairing{Method: account.ByPhoneCode, Code: e.Code, Expires: now.Add(phoneCodeTTL)})
		}
	case PasskeyRequested:
		return m.awaitUser(now, account.Pairing{
			Method: account.ByPasskey, Stage: account.StageChallenge, Request: e.Request, Expires: now.Add(passkeyTTL),
		})
	case PasskeyAccepted:
		stage := account.StageConfirm
		if e.Code == "" {
			stage = account.StageLinking
		}
		return m.awaitUser(now, account.Pairing{Method: account.ByPasskey, Stage: stage, Code: e.Code, Expires: now.Add(passkeyTTL)})
	case Scanned:
		m.snapshot.Activity = account.Activity{}
		m.paired, m.unproven, m.interrupted, m.snapshot.Unconfirmed, m.snapshot.LastError = true, true, false, false, account.ErrorInfo{}
		m.snapshot.Unlinked, m.snapshot.LastPhone = account.ErrorInfo{}, ""
		if m.renewal {
			return closeWith(Renewed{})
		}
		m.phase = Connecting
		m.enter(account.Reconnecting)
		return []Effect{Deadline{loginTimeout}}
	case Renewal:
		switch {
		case !m.pairing: // not part of a pairing, so it may happen again
			return closeWith(Lost{CodeStreamError, errors.New("WhatsApp requested a reconnect (515)")})
		case m.paired:
			return closeWith(Renewed{})
		}
		m.renewal = true // Scanned will arrive later, from another goroutine
	case LoggedIn:
		m.beginActivity(now)
		if m.unproven && !m.snapshot.UnlinkedAt.IsZero() {
			m.snapshot.RelinkedAt = now
		}
		m.phase, m.upSince, m.unproven, m.snapshot.Unconfirmed = Online, now, false, false
		m.enter(account.Ready)
		m.snapshot.Pending = m.unlinking
		m.snapshot.Attempts, m.snapshot.ConnectedAt, m.snapshot.LastError, m.snapshot.Unlinked = 0, now, account.ErrorInfo{}, account.ErrorInfo{}
		if e.Phone != "" {
			m.snapshot.Phone = e.Phone
		}
		m.snapshot.LID, m.snapshot.Name, m.snapshot.LastPhone = e.LID, e.Name, ""
	case NameChanged:
		m.snapshot.Name = e.Name
	case Overdue:
		switch {
		case m.phase == Online:
		case m.phase == Connecting:
			return closeWith(Lost{CodeLoginTimeout, errors.New("the login to WhatsApp timed out")})
		case len(m.codes) == 0 && now.Before(m.snapshot.Pairing.Expires):
			pairing := m.snapshot.Pairing
			m.enter(account.QRRequired)
			m.snapshot.Pairing = pairing
			return []Effect{Deadline{pairing.Expires.Sub(now)}}
		case len(m.codes) == 0:
			return closeWith(Expired{})
		default:
			return m.showQR(now, nextQRTTL)
		}
	case Dropped:
		if m.phase == Showing && len(m.codes) == 0 && m.snapshot.Pairing.Method != account.ByPasskey {
			return closeWith(Expired{}) // WhatsApp closes a pairing connection when it has no more codes
		}
		return closeWith(Lost{CodeDisconnected, errors.New("connection to WhatsApp was lost")})
	case LoginRefused:
		if e.Reason == unknownDevice && m.unproven {
			return closeWith(Unfinished{})
		}
		return closeWith(loginError(e.Reason, e.Text, m.paired))
	case StreamFailed:
		return closeWith(streamError(e.Code, m.paired))
	}
	return nil
}

func closeWith(how Ending) []Effect { return []Effect{Close{how}} }

// showQR shows the next QR code for ttl.
func (m *Machine) showQR(now time.Time, ttl time.Duration) []Effect {
	if m.upSince.IsZero() {
		m.upSince = now
	}
	m.phase = Showing
	pairing := m.snapshot.Pairing
	m.enter(account.QRRequired)
	m.snapshot.Pairing = pairing
	m.snapshot.QR, m.snapshot.LastError = m.codes[0], account.ErrorInfo{}
	if m.interrupted {
		m.snapshot.LastError = account.Interrupted
	}
	m.snapshot.QRGenerated, m.snapshot.QRExpires = now, now.Add(ttl)
	m.codes = m.codes[1:]
	return []Effect{Deadline{ttl}}
}

// awaitUser waits for the user's next step after the scan. The state stays QR_REQUIRED, but no more codes are shown.
func (m *Machine) awaitUser(now time.Time, pairing account.Pairing) []Effect {
	if m.phase != Showing {
		return nil
	}
	m.enter(account.QRRequired)
	m.codes = nil
	m.startPairing(pairing)
	return []Effect{Deadline{pairing.Expires.Sub(now)}}
}

// startPairing records how the user is linking the device.
func (m *Machine) startPairing(pairing account.Pairing) {
	m.linking, m.interrupted = true, false
	m.snapshot.Pairing, m.snapshot.LastError = pairing, account.ErrorInfo{}
}
