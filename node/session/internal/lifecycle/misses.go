package lifecycle

import (
	"errors"
	"fmt"
	"time"

	"session-manager/node/account"
)

// misses counts failures since the last steady connection. They determine what follows the end of a connection.
//
// Invariants:
//   - an order, or a connection that lasted for steady, resets them; READY, a request or a panic doesn't;
//   - every rest ends by itself, except one that only an order ends.
type misses struct {
	attempts  int // connections that ended, or failed to open
	fruitless int // consecutive attempts of an unpaired account that got no QR code
	strikes   int // connections that another client took over
	rests     int // rests in ERROR
}

// facts describe a connection that has ended.
type facts struct {
	paired      bool
	opened      bool          // it opened a socket
	shown       bool          // it showed a QR code
	lasted      time.Duration // since READY or the first QR code; 0: it reached neither
	maxAttempts int           // failed attempts of an unpaired account before ERROR
}

// verdict is what follows the end of a connection: the session moves to state, if it is not "", and then waits.
type verdict struct {
	end         error // why the session ends; nil: it goes on
	state       account.State
	code        string
	err         error
	delete      bool                // the stored device is no longer valid
	restriction account.Restriction // to store with the deletion
	dropClient  bool                // the next connection needs a new client
	refresh     bool                // look up WhatsApp Web's version first; if that fails, ask next about Unrefreshed
	pause       Span                // backoff before the next attempt; an order ends it early; zero: none
	forStore    bool                // the pause ends soon after the store accepts writes again
	forVersion  bool                // the rest ends when WhatsApp Web's version changes
	resting     bool                // the session rests
	rest        time.Duration       // length of the rest, which requests may end early; 0: it has no end of its own
	ignoreFor   time.Duration       // requests don't end the rest before that
	orderOnly   bool                // requests never end the rest
	late        Span                // backoff after the account is read, before the next connection
}

const (
	// steady is how long a connection must last to reset the counters.
	steady       = time.Minute
	maxBackoff   = 30 * time.Second
	firstBackoff = 500 * time.Millisecond
	// maxStoreBackoff caps the interval at which a session checks whether the store is back, in case no other session
	// notices.
	maxStoreBackoff = 2 * time.Second
	// firstErrorRest is the length of the first rest in ERROR. It doubles with each further rest.
	firstErrorRest = 10 * time.Minute
	maxErrorRest   = 4 * time.Hour
	// firstIgnore is how long the first rest in ERROR ignores requests: callers poll, and each poll would be another
	// login.
	firstIgnore = 10 * time.Second
	// banPause is the longest wait for the end of a ban, and the wait if WhatsApp hasn't given one.
	banPause = time.Hour
	// minBanPause is the shortest wait for the end of a ban.
	minBanPause = 5 * time.Second
	// maxReplaced is how often a session reconnects after another client has used its account's credentials. After that
	// it is in ERROR.
	maxReplaced   = 3
	replacedPause = 5 * time.Second
)

var (
	errOutdated    = errors.New("WhatsApp refuses this version of WhatsApp Web (405)")
	errUnlinked    = errors.New(account.LoggedOut.Message)
	errUnfinished  = errors.New(account.Interrupted.Message)
	errUnconfirmed = errors.New("the account was logged out by an order, and WhatsApp has not confirmed that: " +
		"does its phone still list this device?")
	errReplaced  = errors.New("another client connected with this account's credentials")
	errContested = errors.New("the gateway that this account came from has connected with its credentials: stop it for good, " +
		"and then start the account here")
)

// next returns what follows the end of a connection.
func (m *misses) next(ending Ending, f facts) verdict {
	if f.lasted >= steady {
		*m = misses{}
	}
	switch end := ending.(type) {
	case Renewed:
		m.fruitless = 0
		return verdict{}
	case Ordered:
		*m = misses{}
		return verdict{dropClient: true}
	case Expired:
		return verdict{end: account.ErrPairingExpired}
	case Lost:
		return m.lost(end, f)
	case Refused:
		m.attempts++
		return verdict{
			state: end.State, code: end.Code, err: end.Err, delete: true, dropClient: true, resting: true, late: repeatBackoff(m.attempts),
		}
	case Unfinished:
		m.attempts++
		return verdict{
			state: account.Initializing, code: account.Interrupted.Code, err: errUnfinished, delete: true, dropClient: true,
			pause: backoff(m.attempts),
		}
	case Restricted:
		v := restricted(end.Restriction)
		v.delete, v.restriction = true, end.Restriction
		return v
	case Known:
		return restricted(end.Restriction)
	case Halted:
		*m = misses{}
		return verdict{state: account.NotInitialized, dropClient: true, resting: true, orderOnly: true}
	case Contested:
		*m = misses{}
		return verdict{
			state: account.NotInitialized, code: codeReplaced, err: errContested, dropClient: true, resting: true, orderOnly: true,
		}
	case Banned:
		m.attempts++
		pause := banPause
		if end.For > 0 {
			pause = min(max(end.For, minBanPause), banPause)
		}
		return verdict{state: account.DisconnectedBanned, code: CodeBanned, err: end.Err, pause: repeatBackoff(m.attempts).atLeast(pause)}
	case Broken:
		v := m.errorRest(end.Code, end.Err)
		v.dropClient = true
		if end.Code == CodePanic && m.rests == 1 {
			v.ignoreFor = 0 // a single request may have caused the panic
		}
		return v
	case Crashed:
		return verdict{state: account.Error, code: CodeCrashed, err: end, resting: true, rest: end.Left, orderOnly: true}
	case Outdated:
		return verdict{state: account.DisconnectedRecoverable, code: CodeOutdated, err: errOutdated, refresh: true}
	case Unrefreshed: // a request would only repeat the refused login; WhatsApp may accept it after the rest
		v := m.errorRest(CodeOutdated, end.Err)
		v.orderOnly, v.forVersion = true, true
		return v
	case Replaced:
		if m.strikes++; m.strikes > maxReplaced {
			return m.errorRest(codeReplaced, errReplaced)
		}
		pause := time.Duration(m.strikes) * replacedPause
		return verdict{state: account.DisconnectedRecoverable, code: codeReplaced, err: errReplaced, pause: exactly(pause)}
	}
	panic(fmt.Sprintf("lifecycle: no verdict on %T", ending))
}

// restricted returns a rest that only an order ends.
func restricted(why account.Restriction) verdict {
	return verdict{
		state: account.DisconnectedBanned, code: CodeBanned, err: errors.New(why.Reason), dropClient: true, resting: true, orderOnly: true,
	}
}

// lost returns what follows a temporary failure.
func (m *misses) lost(end Lost, f facts) verdict {
	m.attempts++
	v := verdict{state: account.DisconnectedRecoverable, code: end.Code, err: end.Err, pause: backoff(m.attempts)}
	if !f.paired {
		v.state = account.Initializing // it was never connected, so it can't reconnect
	}
	switch {
	case WaitsForStore(end.Code):
		if !f.opened { // WhatsApp didn't notice, so retry sooner
			v.pause, v.forStore = v.pause.atMost(maxStoreBackoff), true
		}
	case f.paired:
	case f.shown, end.Code == CodeDeaf, end.Code == CodeLoginTimeout: // WhatsApp is reachable
		m.fruitless = 0
	default:
		if m.fruitless++; m.fruitless >= f.maxAttempts {
			m.fruitless = 0
			return m.errorRest(end.Code, end.Err)
		}
	}
	return v
}

// errorRest returns a rest in ERROR.
func (m *misses) errorRest(code string, err error) verdict {
	m.rests++
	n := min(m.rests-1, 10)
	return verdict{
		state: account.Error, code: code, err: err, resting: true,
		rest: min(firstErrorRest<<n, maxErrorRest), ignoreFor: min(firstIgnore<<n, firstErrorRest),
	}
}

// repeatBackoff returns the backoff of something that has failed n times and is started again by a request. The first
// time there is none.
func repeatBackoff(n int) Span {
	if n <= 1 {
		return Span{}
	}
	return backoff(n)
}

// backoff returns the pause before attempt n: up to 0.25 s for the first, then 0.5, 1, 2 ... 30 s, each with up to half
// as much again.
func backoff(n int) Span {
	if n <= 1 {
		return Span{0, firstBackoff / 2}
	}
	d := min(firstBackoff<<min(n-2, 10), maxBackoff)
	return Span{d, d + d/2}
}
