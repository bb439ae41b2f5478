package lifecycle

import (
	"errors"
	"fmt"

	"session-manager/node/account"
)

// unknownDevice is WhatsApp's code for a device that it doesn't know, or no longer knows.
const unknownDevice = 401

// loginError translates the code with which WhatsApp rejected a login or, if no device is paired, a registration.
func loginError(reason int, text string, paired bool) Ending {
	err := fmt.Errorf("WhatsApp rejected the login: %s", text)
	switch {
	case reason == unknownDevice && paired:
		return Refused{account.DisconnectedLogout, CodeLoggedOut, errors.New(text)}
	case reason == 402:
		return Banned{0, err}
	case reason == 403:
		return restriction(reason, "403: WhatsApp has locked this account; check the phone for details")
	case reason == 406:
		return restriction(reason, "406: WhatsApp has banned this account; contact WhatsApp support")
	case reason == 405:
		return Outdated{}
	case reason >= 500, reason == 408, reason == 413, reason == 414, reason == 429:
		return Lost{CodeLoginRefused, err}
	case !paired:
		return Refused{account.AuthFailure, CodeLoginRefused, err}
	}
	return Broken{CodeLoginRefused, err}
}

// streamError translates the code with which WhatsApp ended a stream. It trusts only the codes for bans; for all
// others, the next login gives a better reason.
func streamError(code string, paired bool) Ending {
	switch code {
	case "402":
		return Banned{0, errors.New("402: WhatsApp has temporarily banned this account")}
	case "403":
		return loginError(403, "", paired)
	case "406":
		return loginError(406, "", paired)
	}
	return Lost{CodeStreamError, fmt.Errorf("WhatsApp ended the stream with code %q", code)}
}

func restriction(code int, text string) Ending {
	return Restricted{account.Restriction{Code: code, Reason: text + ". Once that is resolved, call POST /session/restart to link it again"}}
}
