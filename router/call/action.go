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
	"session-manager/router/keys"
)

// Action is something that callers can ask for.
type Action struct {
	Name    string      // as metrics show it; some actions share one
	Route   string      // "GET /contacts/{number}"; "": only nodes ask for it
	Scope   keys.Scopes // that the caller's key needs; 0: no key is asked for
	Account Naming
	Is      Traits
	Query   string // the parameters that it takes, separated by blanks
	Number  uint8  // between nodes, of an action that has Owner. It never changes, and isn't used again

	// Owner answers at the node that has the account's session. An answer may say that nothing was done (NotStarted).
	Owner func(ctx context.Context, q *Call, s account.Session) Answer
	// Any answers at the node that was asked. nil: that node asks the owner, and does nothing else.
	Any func(ctx context.Context, q *Call) Answer
}

// Traits are what follows from what an action does.
type Traits uint32

// The traits.
const (
	Contract Traits = 1 << iota // it is of the first release, whose callers know it to the byte
	Brief                       // a running session answers at once, and the request changes nothing
	Body                        // the request has a body
	Slow                        // callers wait 25 s for the answer; else 4.5 s
	Keyed                       // it may be repeated under its Idempotency-Key
	Once                        // it must not be repeated where nobody knows whether it was done
	Order                       // it tells an account what to do
	Known                       // it begins no session for an account that doesn't exist
	Audited                     // the audit says who has asked for it
	Deletes                     // an account that isn't there any more has been deleted by an attempt before
	Long                        // its answer is a stream
	Picture                     // callers choose by Accept what they get
	Large                       // it asks the store for much: few are served at a time, and fewer of one key
	Page                        // a browser without a key gets it too: it asks for the key
	Attached                    // the request may carry a file
	AnyKey                      // any key may ask, whichever accounts and scopes it has, unless it is for metrics alone
	Cloud                       // it has the shape of Meta's Cloud API, where parameters that nobody knows change nothing
	Signs                       // it needs Call.AppSecret
	Links                       // it needs Call.Site
)

// Naming says how a request names its account.
type Naming uint8

// The ways to name an account.
const (
	ByHeader      Naming = iota // X-Cliente-Id
	ByHeaderOrAll               // likewise; without it the request is for all accounts
	ByHubName                   // the path, as sender_51
	ByPath                      // the path, as 51
	ByCloudID                   // the path, as 51 or as the ID of one of its files (package cloudapi)
	NoAccount
)

const hubPrefix = "sender_"

// Cliente returns the account that a request names; 0 stands for all, or none. header is X-Cliente-Id, which may be there and empty,
// and part what stands for the wildcard of the path.
func (a *Action) Cliente(header string, hasHeader bool, part string) (ownership.Cliente, *codes.Code) {
	invalid := codes.InvalidHeader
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

// namesCliente reports whether the wildcard of the path is the account.
func (a *Action) namesCliente() bool { return a.Account == ByHubName || a.Account == ByPath }

// Takes reports whether an action has a parameter of the query.
func (a *Action) Takes(name string) bool { return slices.Contains(strings.Fields(a.Query), name) }

// UnknownParameter refuses a call with a parameter that its action doesn't take.
func (q *Call) UnknownParameter(name string) Answer {
	known := "this route takes none"
	if q.Action.Query != "" {
		known = "want " + strings.Join(strings.Fields(q.Action.Query), ", ")
	}
	return q.Refuse(codes.InvalidRequest, "There is no parameter "+name+": "+known)
}

// Table finds actions.
type Table struct {
	whole    map[spot]*Action
	literal  map[string]bool // the paths in whole: no wildcard stands for one, whatever the method
	starred  []pattern
	numbered [256]*Action
	routes   map[string]*Action
}

type spot struct{ method, path string }

// pattern is a route with a wildcard, which stands for one part of the path, or as {name...} for the rest of it.
type pattern struct {
	method, before, name, after string
	isRest                      bool
	*Action
}

// NewTable returns a table of these actions. It panics if two of them have the same route or wire number.
func NewTable(list []Action) *Table {
	t := &Table{whole: make(map[spot]*Action), literal: make(map[string]bool), routes: make(map[string]*Action, len(list))}
	for i := range list {
		a := &list[i]
		if a.Route != "" && t.routes[a.Route] != nil {
			panic("call: duplicate route " + a.Route)
		}
		t.routes[a.Route] = a
		if a.Owner != nil {
			if other := t.numbered[a.Number]; other != nil {
				panic(fmt.Sprintf("call: actions %s and %s both have the wire number %d", other.Name, a.Name, a.Number))
			}
			t.numbered[a.Number] = a
		}
		method, path, _ := strings.Cut(a.Route, " ")
		before, rest, ok := strings.Cut(path, "{")
		if name, after, _ := strings.Cut(rest, "}"); ok {
			name, isRest := strings.CutSuffix(name, "...")
			t.starred = append(t.starred, pattern{method, before, name, after, isRest, a})
		} else if path != "" {
			t.whole[spot{method, path}], t.literal[path] = a, true
		}
	}
	return t
}

// Numbered returns the action with a number between nodes, or nil.
func (t *Table) Numbered(n uint8) *Action { return t.numbered[n] }

// Route returns the action with a route, as "POST /send", or nil.
func (t *Table) Route(route string) *Action { return t.routes[route] }

// Find returns the action of a request, and the argument that its path holds. nil: there is none.
func (t *Table) Find(method, path []byte) (*Action, Arg) {
	if a := t.whole[spot{string(method), string(path)}]; a != nil {
		return a, Arg{}
	}
	text := string(path)
	if t.literal[text] {
		return nil, Arg{}
	}
	for i := range t.starred {
		if p := &t.starred[i]; p.method == string(method) {
			if part, ok := p.match(text); ok {
				return p.Action, Arg{p.name, part}
			}
		}
	}
	return nil, Arg{}
}

func (p *pattern) match(path string) (part string, ok bool) {
	rest, begins := strings.CutPrefix(path, p.before)
	part, ends := strings.CutSuffix(rest, p.after)
	return part, begins && ends && (p.isRest || !strings.Contains(part, "/"))
}

// Methods returns the methods that a path has. There are none where the path was part of the first release, whose callers get 404.
func (t *Table) Methods(path string) (methods []string) {
	add := func(method string, a *Action) {
		methods = append(methods, method)
		if a.Is&Contract != 0 {
			methods = nil
			path = "" // and no other row counts
		}
	}
	for at, a := range t.whole {
		if at.path == path {
			add(at.method, a)
		}
	}
	for i := range t.starred {
		if _, ok := t.starred[i].match(path); ok && !t.literal[path] {
			add(t.starred[i].method, t.starred[i].Action)
		}
	}
	slices.Sort(methods)
	return methods
}
