package call

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/keys"
)

// Action describes an API operation: its route, its requirements and its handlers.
type Action struct {
	Name    string      // metric label; some actions share one
	Route   string      // such as "GET /contacts/{number}"; empty if only nodes use the action
	Scope   keys.Scopes // required of the API key; 0 if no key is required
	Account AccountSource
	Flags   Flags
	Query   string // accepted query parameters, separated by spaces
	Number  uint8  // wire number of an action with an Owner; never changed or reused

	// CheckToken authenticates a request to an action without a Scope before its body is read. Without it, such a body must be tiny.
	CheckToken func(ctx context.Context, req *Request) (rejected Response, ok bool)

	// Owner handles the request on the node that runs the account's session. It may return NotStarted.
	Owner func(ctx context.Context, req *Request, s account.Session) Response
	// Local handles the request on the node that received it. If Local is nil, that node only forwards the request to
	// the owner.
	Local func(ctx context.Context, req *Request) Response
}

// Flags describe how the router treats an action.
type Flags uint32

// Action flags. Each route other than a GET declares how it is retried, with one of Idempotent, Repeatable, NoRetry and Command. The
// router acts on that when it forwards the request to an Owner.
const (
	Contract         Flags = 1 << iota // a legacy route, whose responses must not change by a byte
	Quick                              // read-only, and a running session responds immediately
	HasBody                            // the request has a body
	Slow                               // the timeout is 25 s instead of 4.5 s
	Idempotent                         // a change that can be retried, under its Idempotency-Key if needed; a lost response means 504
	Repeatable                         // can be retried without a key, and is harmless enough that a lost response means 503
	NoRetry                            // must not be retried after an unknown outcome
	Command                            // a command to an account, which can be retried without a key; a timeout means 504
	MustExist                          // starts no session for an account that doesn't exist
	Audited                            // recorded in the audit log
	Deletes                            // a missing account means that an earlier attempt deleted it
	Streaming                          // the response is a stream
	Negotiated                         // the Accept header selects the response format
	Expensive                          // expensive for the store, so concurrency is limited overall and per key
	Page                               // served to browsers without a key; the page prompts for one
	AcceptsFile                        // the request may carry a file
	AcceptsAlbum                       // with AcceptsFile: the request may carry the files of an album instead
	AnyKey                             // open to every key except a metrics-only one, whatever its accounts and scopes
	Cloud                              // follows Meta's Cloud API, which ignores unknown parameters
	NeedsAppSecret                     // needs Request.AppSecret
	OwnAccounts                        // without an account, it covers the accounts of the key instead of requiring a key for all
	NeedsBaseURL                       // needs Request.BaseURL
	NeedsCredential                    // needs Request.Credential
	Nests                              // runs other actions through Request.Caller
	Replays                            // stores its Idempotency-Key, and its handler applies Request.RejectUnlessRetry
	Sweeping                           // has no body and affects many items at once, so whatever may select some of them is rejected
	TakesCountry                       // default_country applies to the field or parameter to, or to the number in the path
	SignedByChatwoot                   // needs the arguments ChatwootSignature and ChatwootTimestamp
	OAuth                              // needs the argument RawQuery, and the whole Authorization header as Request.Credential
	TextInPath                         // the final wildcard is a caller's text, whose slashes and dots must not be normalized
	Sessionless                        // neither starts nor wakes a session; Owner gets nil if none is running
)

// AccountSource says where a request identifies its account.
type AccountSource uint8

// Account sources.
const (
	ByHeader      AccountSource = iota // X-Cliente-Id
	ByHeaderOrAll                      // X-Cliente-Id, or all accounts if the header is absent
	ByHubName                          // the path, as sender_51
	ByPath                             // the path, as 51
	ByCloudID                          // the path, as 51 or as a media ID of the account (see package cloudapi)
	NoAccount
)

const hubPrefix = "sender_"

// Cliente returns the account that a request identifies, or 0 for all accounts or none. header is the value of
// X-Cliente-Id, which may be present but empty, and args are the arguments in the path.
func (a *Action) Cliente(header string, hasHeader bool, args PathArgs) (ownership.Cliente, *codes.Code) {
	invalid, part := codes.InvalidHeader, args.first()
	switch a.Account {
	case NoAccount:
		return 0, nil
	case ByHubName:
		name, ok := strings.CutPrefix(part, hubPrefix)
		if invalid, header = codes.SessionNotFound, name; !ok {
			return 0, invalid
		}
	case ByPath:
		invalid, header = codes.InvalidClientID, part
	case ByCloudID:
		if file, ok := cloudapi.ParseMediaID(part); ok {
			return file.Cliente, nil
		}
		invalid, header = codes.SessionNotFound, part
	default:
		if !hasHeader && a.Account == ByHeaderOrAll {
			return 0, nil
		}
		if !hasHeader {
			return 0, codes.MissingHeader
		}
	}
	c, err := ownership.ParseCliente(header)
	if err != nil {
		return 0, invalid
	}
	return c, nil
}

// accountInPath reports whether the path's wildcard identifies the account.
func (a *Action) accountInPath() bool { return a.Account == ByHubName || a.Account == ByPath }

// HasParam reports whether the action accepts the query parameter.
func (a *Action) HasParam(name string) bool { return slices.Contains(strings.Fields(a.Query), name) }

// UnknownParameter rejects a request for a query parameter that its action doesn't accept.
func (req *Request) UnknownParameter(name string) Response {
	known := "this route accepts no query parameters"
	if req.Action.Query != "" {
		known = "use " + strings.Join(strings.Fields(req.Action.Query), ", ")
	}
	return req.Reject(codes.InvalidRequest, "Unknown query parameter "+name+": "+known)
}

// Table looks up actions by route or by wire number.
type Table struct {
	exact    map[routeKey]*Action
	literal  map[string]bool // paths in exact; a wildcard never matches them, whatever the method
	patterns []pattern
	byNumber [256]*Action
	routes   map[string]*Action
}

type routeKey struct{ method, path string }

// NewTable returns a table of these actions. It panics if two of them have the same route or wire number.
func NewTable(list []Action) *Table {
	t := &Table{exact: make(map[routeKey]*Action), literal: make(map[string]bool), routes: make(map[string]*Action, len(list))}
	for i := range list {
		a := &list[i]
		if a.Route != "" && t.routes[a.Route] != nil {
			panic("call: duplicate route " + a.Route)
		}
		t.routes[a.Route] = a
		if a.Owner != nil {
			if other := t.byNumber[a.Number]; other != nil {
				panic(fmt.Sprintf("call: actions %s and %s both have the wire number %d", other.Name, a.Name, a.Number))
			}
			t.byNumber[a.Number] = a
		}
		method, path, _ := strings.Cut(a.Route, " ")
		if strings.Contains(path, "{") {
			t.patterns = append(t.patterns, newPattern(method, path, a))
		} else if path != "" {
			t.exact[routeKey{method, path}], t.literal[path] = a, true
		}
	}
	return t
}

// ByNumber returns the action with the given wire number, or nil.
func (t *Table) ByNumber(n uint8) *Action { return t.byNumber[n] }

// Route returns the action for a route such as "POST /send", or nil.
func (t *Table) Route(route string) *Action { return t.routes[route] }

// Find returns the action that matches a request and the arguments in its path. The action is nil if none matches.
func (t *Table) Find(method, path []byte) (*Action, PathArgs) {
	if a := t.exact[routeKey{string(method), string(path)}]; a != nil {
		return a, nil
	}
	text := string(path)
	if t.literal[text] {
		return nil, nil
	}
	for i := range t.patterns {
		if p := &t.patterns[i]; p.method == string(method) {
			if args, ok := p.match(text); ok {
				return p.Action, args
			}
		}
	}
	return nil, nil
}

// Methods returns the methods allowed for a path. It returns none for the legacy paths, whose callers expect
// 404, not 405.
func (t *Table) Methods(path string) (methods []string) {
	add := func(method string, a *Action) {
		methods = append(methods, method)
		if a.Flags&Contract != 0 {
			methods = nil
			path = "" // prevents further matches
		}
	}
	for at, a := range t.exact {
		if at.path == path {
			add(at.method, a)
		}
	}
	for i := range t.patterns {
		if _, ok := t.patterns[i].match(path); ok && !t.literal[path] {
			add(t.patterns[i].method, t.patterns[i].Action)
		}
	}
	slices.Sort(methods)
	return methods
}

// RawQuery is the argument that holds the unparsed query of an action with the flag OAuth.
const RawQuery = "raw query"

// Country is the field or query parameter that names the country of national numbers.
const Country = "default_country"

// IsCountry reports whether a name is Country in any case, such as defaultCountry. Routes that ignore unknown names must not ignore this
// one, because the message would go to a stranger abroad.
func IsCountry(name string) bool { return jsonbody.BareName(name) == "defaultcountry" }
