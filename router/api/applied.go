package api

import (
	"encoding/json"
	"net/http"
	"slices"

	"session-manager/router/call"
)

// WithApplied adds to an error response the fields that were changed before the error. It returns other responses unchanged.
func WithApplied(resp call.Response, applied []string) call.Response {
	if len(applied) == 0 || resp.Status < http.StatusBadRequest || resp.NotStarted != "" {
		return resp
	}
	list, _ := json.Marshal(applied) // strings can always be marshaled
	resp.Body = slices.Concat(resp.Body[:len(resp.Body)-1], []byte(`,"applied":`), list, []byte("}"))
	return resp
}
