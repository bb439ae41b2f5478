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
	// firstCode and nextCode are how long WhatsApp Web shows a QR code. Six come at a time.
	firstCode = 60 * time.Second
	nextCode  = 20 * time.Second
	// codeTime is the lifetime of a typed code. The connection stays open for it after the last QR code.
	codeTime = 3 * time.Minute
	// passkeyTime is how long WhatsApp accepts a passkey after the scan (whatsmeow's passkeyHandoffKey.Valid).
	passkeyTime = 5 * time.Minute
)

// connected handles an event of a connection.
func (m *Machine) connected(now time.Time, e Event) []Effect {
	switch e := e.(type) {
	case Codes:
		if len(e.Codes) > 0 && !m.paired {
			m.codes = e.Codes
			return m.show(now, firstCode)
		}
	case NewSecret: // the same codes with another secret, which expire as before
		m.snapshot.QR = strings.Replace(m.snapshot.QR, e.Old, e.New, 1)
		m.codes = slices.Clone(m.codes)
		for i, code := range m.codes {
			m.codes[i] = strings.Replace(code, e.Old, e.New, 1)
		}
	case PhoneCode: // shown beside the QR codes: the phone accepts either
		if m.phase == Showing && m.snapshot.Pairing.Method != account.ByPasskey {
			m.startPairing(account.Pairing{Method: account.ByPhoneCode, Code: e.Code, Expires: now.Add(codeTime)})
		}
	case PasskeyAsked:
		return m.awaitUser(now, account.Pairing{
			Method: account.ByPasskey, Stage: account.StageChallenge, Request: e.Request, Expires: now.Add(passkeyTime),
		})
	case PasskeyTaken:
		stage := account.StageConfirm
		if e.Code == "" {
			stage = account.StageLinking
		}
		return m.awaitUser(now, account.Pairing{Method: account.ByPasskey, Stage: stage, Code: e.Code, Expires: now.Add(passkeyTime)})
	case Scanned:
		m.paired, m.unproven, m.interrupted, m.snapshot.Unconfirmed, m.snapshot.LastError = true, true, false, false, account.ErrorInfo{}
		m.snapshot.Unlinked, m.snapshot.LastPhone = account.ErrorInfo{}, ""
		if m.renewal {
			return end(Renewed{})
		}
		m.phase = Connecting
		m.enter(account.Reconnecting)
		return []Effect{Deadline{loginTimeout}}
	case Renewal:
		switch {
		case !m.pairing: // not part of a pairing, so it may happen again
			return end(Lost{CodeStreamError, errors.New("WhatsApp asked for a new connection (515)")})
		case m.paired:
			return end(Renewed{})
		}
		m.renewal = true // Scanned is still on its way, on another goroutine
	case LoggedIn:
		m.phase, m.upSince, m.unproven, m.snapshot.Unconfirmed = Online, now, false, false
		m.enter(account.Ready)
		m.snapshot.Pending = m.unlinking
		m.snapshot.Attempts, m.snapshot.ConnectedAt, m.snapshot.LastError, m.snapshot.Unlinked = 0, now, account.ErrorInfo{}, account.ErrorInfo{}
		if e.Phone != "" {
			m.snapshot.Phone = e.Phone
		}
		m.snapshot.LID, m.snapshot.Name, m.snapshot.LastPhone = e.LID, e.Name, ""
	case Named:
		m.snapshot.Name = e.Name
	case Overdue:
		switch {
		case m.phase == Online:
		case m.phase == Connecting:
			return end(Lost{CodeLoginTimeout, errors.New("WhatsApp did not answer the login in time")})
		case len(m.codes) == 0 && now.Before(m.snapshot.Pairing.Expires):
			pairing := m.snapshot.Pairing
			m.enter(account.QRRequired)
			m.snapshot.Pairing = pairing
			return []Effect{Deadline{pairing.Expires.Sub(now)}}
		case len(m.codes) == 0:
			return end(Expired{})
		default:
			return m.show(now, nextCode)
		}
	case Dropped:
		if m.phase == Showing && len(m.codes) == 0 && m.snapshot.Pairing.Method != account.ByPasskey {
			return end(Expired{}) // WhatsApp closes a pairing connection when it has no more codes
		}
		return end(Lost{CodeDisconnected, errors.New("connection to WhatsApp was lost")})
	case LoginRefused:
		if e.Reason == unknownDevice && m.unproven {
			return end(Unfinished{})
		}
		return end(refusal(e.Reason, e.Text, m.paired))
	case StreamFailed:
		return end(streamError(e.Code, m.paired))
	}
	return nil
}

func end(how Ending) []Effect { return []Effect{Close{how}} }

// show shows the next QR code.
func (m *Machine) show(now time.Time, shown time.Duration) []Effect {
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
	m.snapshot.QRGenerated, m.snapshot.QRExpires = now, now.Add(shown)
	m.codes = m.codes[1:]
	return []Effect{Deadline{shown}}
}

// awaitUser waits for the user's next step after the scan. The state stays QR_REQUIRED, but no more codes are shown.
func (m *Machine) awaitUser(now time.Time, how account.Pairing) []Effect {
	if m.phase != Showing {
		return nil
	}
	m.enter(account.QRRequired)
	m.codes = nil
	m.startPairing(how)
	return []Effect{Deadline{how.Expires.Sub(now)}}
}

// startPairing records how the user is linking the device.
func (m *Machine) startPairing(how account.Pairing) {
	m.linking, m.interrupted = true, false
	m.snapshot.Pairing, m.snapshot.LastError = how, account.ErrorInfo{}
}
