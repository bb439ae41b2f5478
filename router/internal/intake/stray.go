package intake

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"session-manager/node/lib/numberplan"
	"session-manager/node/lib/parse"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

// Callers who know another gateway send bodies to routes that take none. Most fields are harmless, but with some the route would do more
// than the caller asked for, or the opposite. These lists have the names of such fields as jsonbody.BareName returns them.
var (
	// switchesOn are true if the caller means PUT or POST, and switchesOff if the caller means DELETE.
	switchesOn = strings.Fields(`add block blocked donotcontact drain draining follow following isblocked labeled linked optedout optout pin
		pinned star starred unsubscribed`)
	switchesOff = strings.Fields(`optedin optin remove unblock undo unfollow unpin unstar`)
	// plainSwitches are like switchesOn, but mean something else on a route that deletes an object or runs a command.
	plainSwitches = strings.Fields(`active enable enabled value`)
	// confirmations must be true, and restraints false or empty.
	confirmations = strings.Fields(`all confirm confirmed deleteforeveryone everyone foreveryone reject`)
	restraints    = strings.Fields(`deleteforme dryrun duration forme keepdata keephistory keepmessages onlyforme onlylocal until`)
)

// takeStrayBody removes the body from a request whose route takes none, and returns its fields.
func takeStrayBody(req *call.Request) fields {
	stray, isReadable := readStrayBody(bytes.TrimSpace(req.Body))
	isSweeping := req.Action.Flags&call.Sweeping != 0
	isList := jsonbody.IsEmptyList(req.Body)
	req.Body = nil

	method, _, _ := strings.Cut(req.Action.Route, " ")
	if method == http.MethodGet {
		return stray
	}

	// Laravel sends [] in a POST or PUT without data. In a DELETE, it may be an empty selection of items.
	if isSweeping && (!isReadable || isList && method == http.MethodDelete) {
		req.RejectUnlessRetry(req.Action.Route + " takes no body, and can't be limited to some items; nothing was done")
	}
	for _, name := range slices.Sorted(maps.Keys(stray)) {
		if contradicts(req, method, name, stray[name]) || isSweeping && !isUnderstood(req, name, stray[name]) {
			req.RejectUnlessRetry(fmt.Sprintf("%s can't do what the field %.64q asks for, so nothing was done; use another route or method",
				req.Action.Route, name))
		}
	}
	return stray
}

// urlEncoded matches the start of a body such as curl sends for -d blocked=false.
var urlEncoded = regexp.MustCompile(`^[\w%.\[\]-]+=`)

// readStrayBody returns the fields of a JSON object or of a URL-encoded form. It reports false for any other content.
func readStrayBody(body []byte) (stray fields, ok bool) {
	if !urlEncoded.Match(body) {
		stray, err := jsonbody.Object(body)
		return stray, err == nil || jsonbody.IsEmpty(body)
	}

	form, err := url.ParseQuery(string(body))
	stray = make(fields)
	for name := range form {
		stray[name], _ = json.Marshal(form.Get(name)) // can't fail for a string
	}
	return stray, err == nil
}

// contradicts reports whether a field could narrow or reverse what a request does.
func contradicts(req *call.Request, method, name string, raw json.RawMessage) bool {
	text := jsonbody.Literal(raw)
	isTrue, isBool := parse.Bool(text)
	isFalse := isBool && !isTrue
	bare := jsonbody.BareName(name)
	if bare == "action" || bare == "status" { // as in {"action":"unblock"}
		bare = jsonbody.BareName(text)
		isTrue = true
		isBool = true
	}

	switch turnsOn := method != http.MethodDelete; {
	case jsonbody.IsEmpty(raw):
		return false
	case name == "cliente_id":
		return req.Cliente != 0 && !isSame(text, req.Cliente.String())
	case req.Action.HasParam(name) && req.HasArg(name):
		return !isSame(text, req.Arg(name))
	case slices.Contains(switchesOn, bare), slices.Contains(plainSwitches, bare) && method == http.MethodPut:
		return !isBool || isTrue != turnsOn
	case slices.Contains(switchesOff, bare):
		return !isBool || isTrue == turnsOn
	case slices.Contains(confirmations, bare):
		return isFalse || strings.EqualFold(text, "no")
	case slices.Contains(restraints, bare):
		return !isFalse && jsonbody.HasContent(raw)
	}
	return false
}

// isUnderstood reports whether a field is known not to select items. An empty one may come from a variable that wasn't set.
func isUnderstood(req *call.Request, name string, raw json.RawMessage) bool {
	switch bare := jsonbody.BareName(name); {
	case name == "cliente_id", call.IsCountry(name):
		return true
	case req.HasArg(name):
		return isSame(jsonbody.Literal(raw), req.Arg(name))
	default:
		_, isBool := jsonbody.Bool(raw)
		return isBool && (slices.Contains(confirmations, bare) || slices.Contains(restraints, bare))
	}
}

// isSame reports whether two texts are spellings of one value.
func isSame(a, b string) bool {
	canonical := func(text string) string {
		user, _, _ := strings.Cut(text, "@")
		if number, err := numberplan.Parse(user); err == nil {
			return number
		}
		if n, ok := parse.Int(text); ok {
			text = strconv.FormatInt(n, 10)
		}
		if flag, ok := parse.Bool(text); ok {
			return strconv.FormatBool(flag)
		}
		return text
	}
	return strings.EqualFold(canonical(a), canonical(b))
}
