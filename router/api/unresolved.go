package api

import "session-manager/router/call"

const numberNotResolved = "NUMBER_NOT_RESOLVED: the number could not be looked up, so a chat in which it is hidden is not affected"

// WarnIfUnresolved adds a warning to the response to a request about a person whose number couldn't be looked up.
func WarnIfUnresolved(resp call.Response, unresolved bool) call.Response {
	if !unresolved {
		return resp
	}
	return withWarning(resp, numberNotResolved)
}
