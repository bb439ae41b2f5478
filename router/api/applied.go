package api

import (
	"encoding/json"
	"slices"

	"session-manager/router/call"
)

// WithApplied adds to an error response the fields that were changed before the error.
func WithApplied(resp call.Response, applied []string) call.Response {
	if len(applied) == 0 || resp.NotStarted != "" {
		return resp
	}
	list, _ := json.Marshal(applied) // strings can always be marshaled
	resp.Body = slices.Concat(resp.Body[:len(resp.Body)-1], []byte(`,"applied":`), list, []byte("}"))
	return resp
}
