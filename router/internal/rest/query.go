package rest

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"session-manager/node/lib/parse"
	"session-manager/router/call"
)

const defaultLimit, maxLimit = 50, 500

// Page parses the limit of a list request and, if numeric is true, its cursor.
func Page(req *call.Request, numeric bool) (limit int, cursor int64, err error) {
	limit = defaultLimit
	if req.HasArg("limit") {
		n, ok := parse.Int(req.Arg("limit"))
		if !ok || n < 1 || n > maxLimit {
			return 0, 0, InvalidError("limit must be 1 to 500")
		}
		limit = int(n)
	}

	if !numeric {
		return limit, 0, nil
	}
	cursor, err = strconv.ParseInt(cmp.Or(req.Arg("cursor"), "0"), 10, 64)
	if err != nil || cursor < 0 {
		return 0, 0, InvalidError("cursor must be the next_cursor of a previous response")
	}
	return limit, cursor, nil
}

// BoolArg parses a query parameter, which is false if it is absent or empty.
func BoolArg(req *call.Request, name string) (bool, error) {
	value, ok := parse.Bool(cmp.Or(req.Arg(name), "false"))
	if !ok {
		return false, InvalidError(name + " must be true or false")
	}
	return value, nil
}

// TimeArg parses a query parameter, or returns the zero time if it is absent. An empty one is an error, because ignoring it would return
// more than the caller asked for.
func TimeArg(req *call.Request, name string) (time.Time, error) {
	text := req.Arg(name)
	at, ok := parse.Time(text)
	if i := strings.LastIndexByte(text, ' '); !ok && i >= 0 { // the plus sign of an offset arrives as a space unless it is escaped
		at, ok = parse.Time(text[:i] + "+" + text[i+1:])
	}

	if !ok && req.HasArg(name) {
		return time.Time{}, InvalidError(name + " must be " + parse.WantTime)
	}
	return at, nil
}

// ListParameters are the query parameters that can have several values.
var ListParameters = []string{"state", "owner", "types"}

// ListArg returns the values of one of the ListParameters. Callers can repeat the parameter, or separate values with commas.
func ListArg(req *call.Request, name string) (values []string) {
	for _, a := range req.Args {
		if a.Name != name {
			continue
		}
		for value := range strings.SplitSeq(a.Value, ",") {
			if value = strings.TrimSpace(value); value != "" {
				values = append(values, value)
			}
		}
	}
	return values
}
