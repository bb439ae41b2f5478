package lifecycle

import (
	"errors"
	"fmt"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
)

// failures counts what has gone wrong since the last stable connection. The counts determine what follows the end of a
// connection.
//
// Invariants:
//   - a command, or a connection that lasted for stableAfter, resets them; READY, a request or a panic doesn't;
//   - every rest in ERROR ends automatically.
type failures struct {
	attempts  int // connections that ended, or failed to open
	withoutQR int // consecutive attempts of an unpaired account that got no QR code
	replaced  int // connections that another client took over
	rests     int // rests in ERROR
}

// connInfo describes a connection that has ended.
type connInfo struct {
	paired      bool
	opened      bool          // it opened a socket
	showedQR    bool          // it showed a QR code
	uptime      time.Duration // time since READY or the first QR code; 0 if it reached neither
	maxAttempts int           // failed attempts of an unpaired account before ERROR
}

// decision is what follows the end of a connection: the session moves to state, unless that is empty, and then waits.
type decision struct {
	end          error // why the session ends; nil if it continues
	state        account.State
	code         string
	err          error
	delete       bool                // the stored device is no longer valid
	restriction  account.Restriction // to store with the deletion
	bannedFor    time.Duration       // remaining length of a temporary ban; 0 if unknown
	dropClient   bool                // the next connection needs a new client
	refresh      bool                // look up WhatsApp Web's version first; if that fails, call next with Unrefreshed
	pause        Span                // backoff before the next attempt, if any; a command ends it early
	forStore     bool                // the pause ends soon after the store accepts writes again
	forVersion   bool                // the rest ends when WhatsApp Web's version changes
	resting      bool                // the session rests
	rest         time.Duration       // length of the rest, which requests may end early; 0 for indefinite
	ignoreFor    time.Duration       // requests don't end the rest during this initial period
	commandOnly  bool                // requests never end the rest
	connectDelay Span                // backoff after the account is read, before the next connection
}

const (
	// stableAfter is how long a connection must last to reset the counters.
	stableAfter  = time.Minute
	maxBackoff   = 30 * time.Second
	firstBackoff = 500 * time.Millisecond
	// maxStoreBackoff caps the interval at which a session checks whether the store is back, in case no other session
	// notices.
	maxStoreBackoff = 2 * time.Second
	// firstErrorRest is the length of the first rest in ERROR. It doubles with each further rest.
	firstErrorRest = 10 * time.Minute
	maxErrorRest   = 4 * time.Hour
	// firstIgnore is how long the first rest in ERROR ignores requests. Callers poll, and each poll would cause another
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
	errOutdated    = errors.New("WhatsApp rejected this version of WhatsApp Web (405)")
	errUnlinked    = errors.New(account.LoggedOut.Message)
	errUnfinished  = errors.New(account.Interrupted.Message)
	errUnconfirmed = errors.New("the account was logged out on request, but WhatsApp has not confirmed it; " +
		"check whether the phone still lists this device")
	errReplaced  = errors.New("another client connected with this account's credentials")
	errContested = errors.New(
		"the gateway that this account was imported from has connected with its credentials; stop that gateway permanently, " +
			"then start the account here")
	errOriginalRuns = errors.New("this database was recently restored or copied, and another client has connected with the account's " +
		"credentials, so the original is probably still running; start the account here only after stopping the original permanently")
)

// next returns what follows the end of a connection.
func (f *failures) next(ending Ending, info connInfo) decision {
	if info.uptime >= stableAfter {
		*f = failures{}
	}
	switch end := ending.(type) {
	case Renewed:
		f.withoutQR = 0
		return decision{}
	case Ordered:
		*f = failures{}
		return decision{dropClient: true}
	case Expired:
		return decision{end: account.ErrPairingExpired}
	case Lost:
		return f.lost(end, info)
	case Refused:
		f.attempts++
		return decision{
			state: end.State, code: end.Code, err: end.Err, delete: true, dropClient: true, resting: true, connectDelay: repeatBackoff(f.attempts),
		}
	case Unfinished:
		f.attempts++
		return decision{
			state: account.Initializing, code: account.Interrupted.Code, err: errUnfinished, delete: true, dropClient: true,
			pause: backoff(f.attempts),
		}
	case Restricted:
		d := restricted(end.Restriction)
		d.delete, d.restriction = true, end.Restriction
		return d
	case Known:
		return restricted(end.Restriction)
	case Halted:
		*f = failures{}
		if end.Cause.Code != "" {
			return halted(end.Cause.Code, errors.New(end.Cause.Message))
		}
		return halted("", nil)
	case Suspended:
		return halted(codes.OnHold.Name, account.ErrSuspended)
	case Contested:
		*f = failures{}
		if end.ByOriginal {
			return halted(codeReplaced, errOriginalRuns)
		}
		return halted(codeReplaced, errContested)
	case Banned:
		f.attempts++
		pause := banPause
		if end.For > 0 {
			pause = min(max(end.For, minBanPause), banPause)
		}
		return decision{
			state: account.DisconnectedBanned, code: CodeBanned, err: end.Err, bannedFor: end.For,
			pause: repeatBackoff(f.attempts).atLeast(pause),
		}
	case Broken:
		d := f.errorRest(end.Code, end.Err)
		d.dropClient = true
		if end.Code == CodePanic && f.rests == 1 {
			d.ignoreFor = 0 // a single request may have caused the panic
		}
		return d
	case Crashed:
		return decision{state: account.Error, code: CodeCrashed, err: end, resting: true, rest: end.Remaining, commandOnly: true}
	case Outdated:
		return decision{state: account.DisconnectedRecoverable, code: CodeOutdated, err: errOutdated, refresh: true}
	case Unrefreshed: // a request would only repeat the rejected login; WhatsApp may accept it after the rest
		d := f.errorRest(CodeOutdated, end.Err)
		d.commandOnly, d.forVersion = true, true
		return d
	case Replaced:
		if f.replaced++; f.replaced > maxReplaced {
			return f.errorRest(codeReplaced, errReplaced)
		}
		pause := time.Duration(f.replaced) * replacedPause
		return decision{state: account.DisconnectedRecoverable, code: codeReplaced, err: errReplaced, pause: exactly(pause)}
	}
	panic(fmt.Sprintf("lifecycle: unhandled ending %T", ending))
}

// restricted returns a rest that only a command ends.
func restricted(why account.Restriction) decision {
	return decision{
		state: account.DisconnectedBanned, code: CodeBanned, err: errors.New(why.Reason), dropClient: true, resting: true, commandOnly: true,
	}
}

// lost returns what follows a temporary failure.
func (f *failures) lost(end Lost, info connInfo) decision {
	f.attempts++
	d := decision{state: account.DisconnectedRecoverable, code: end.Code, err: end.Err, pause: backoff(f.attempts)}
	if !info.paired {
		d.state = account.Initializing // it was never connected, so it can't reconnect
	}
	switch {
	case WaitsForStore(end.Code):
		if !info.opened { // WhatsApp saw no connection, so retry sooner
			d.pause, d.forStore = d.pause.atMost(maxStoreBackoff), true
		}
	case info.paired:
	case info.showedQR, end.Code == CodeUnresponsive, end.Code == CodeLoginTimeout: // WhatsApp is reachable
		f.withoutQR = 0
	default:
		if f.withoutQR++; f.withoutQR >= info.maxAttempts {
			f.withoutQR = 0
			return f.errorRest(end.Code, end.Err)
		}
	}
	return d
}

// errorRest returns a rest in ERROR.
func (f *failures) errorRest(code string, err error) decision {
	f.rests++
	n := min(f.rests-1, 10)
	return decision{
		state: account.Error, code: code, err: err, resting: true,
		rest: min(firstErrorRest<<n, maxErrorRest), ignoreFor: min(firstIgnore<<n, firstErrorRest),
	}
}

// repeatBackoff returns the backoff after n failures of an attempt that requests restart. There is none after the first
// failure.
func repeatBackoff(n int) Span {
	if n <= 1 {
		return Span{}
	}
	return backoff(n)
}

// backoff returns the pause before attempt n: up to 0.25 s for the first, then 0.5, 1, 2 ... 30 s, each with up to 50%
// jitter.
func backoff(n int) Span {
	if n <= 1 {
		return Span{0, firstBackoff / 2}
	}
	delay := min(firstBackoff<<min(n-2, 10), maxBackoff)
	return Span{delay, delay + delay/2}
}

// halted returns the decision to stay disconnected until a command arrives. err may be nil.
func halted(code string, err error) decision {
	return decision{state: account.NotInitialized, code: code, err: err, dropClient: true, resting: true, commandOnly: true}
}
