package call

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"session-manager/node/ownership"
)

// A request that doesn't fit in a frame is forwarded as HTTP, in nearly the form that a caller would use.

const (
	headerCliente   = "X-Cliente-Id"
	headerKey       = "Idempotency-Key"
	headerRequestID = "X-Request-Id"
	headerPrefer    = "Prefer"
	headerLeft      = "X-Session-Left" // milliseconds until the deadline

	numberedPath = "/actions/" // path prefix for actions without a route
)

// HTTPRequest encodes req, without its body, for another node. left is the time until the deadline.
func (req *Request) HTTPRequest(left time.Duration) *http.Request {
	method, path, _ := strings.Cut(strings.Replace(req.Action.Route, "...}", "}", 1), " ")
	if req.Action.Route == "" {
		method, path = http.MethodPost, numberedPath+strconv.Itoa(int(req.Action.Number))
	}
	if req.Action.accountInPath() {
		name := req.Cliente.String()
		if req.Action.Account == ByHubName {
			name = hubPrefix + name
		}
		before, rest, _ := strings.Cut(path, "{")
		_, after, _ := strings.Cut(rest, "}")
		path = before + name + after
	}
	r := &http.Request{Method: method, URL: &url.URL{Path: path}, Header: http.Header{
		headerLeft: {strconv.FormatInt(max(0, left.Milliseconds()), 10)},
	}}
	if req.Cliente != 0 {
		r.Header[headerCliente] = []string{req.Cliente.String()}
	}
	for name, value := range map[string]string{headerKey: req.Key, headerRequestID: req.RequestID} {
		if value != "" {
			r.Header[name] = []string{value}
		}
	}
	query := url.Values{}
	var wildcards []string // pairs of a wildcard and its value
	for _, a := range req.Args {
		switch wildcard := "{" + a.Name + "}"; {
		case a.Name == Wait:
			r.Header[headerPrefer] = []string{"wait=" + a.Value}
		case a.Name == LastEvent:
			r.Header.Set(LastEvent, a.Value)
		case a.Name == Accept:
			r.Header.Set(Accept, a.Value)
		case strings.Contains(path, wildcard):
			wildcards = append(wildcards, wildcard, a.Value)
		default:
			query.Add(a.Name, a.Value)
		}
	}
	r.URL.Path, r.URL.RawQuery = strings.NewReplacer(wildcards...).Replace(path), query.Encode()
	return r
}

// FromRequest decodes a forwarded request, without its body. It reports false if this release has no such action or the
// account is invalid. limit returns an action's timeout.
func (t *Table) FromRequest(r *http.Request, limit func(*Action) time.Duration) (*Request, bool) {
	a, args := t.Find([]byte(r.Method), []byte(r.URL.Path))
	if number, ok := strings.CutPrefix(r.URL.Path, numberedPath); ok {
		n, _ := strconv.ParseUint(number, 10, 8) // an invalid number yields action 0, which has a route and is rejected below
		if a = t.ByNumber(uint8(n)); a != nil && a.Route != "" {
			a = nil
		}
	}
	if a == nil || a.Owner == nil {
		return nil, false
	}
	header := r.Header[headerCliente]
	c, code := a.Cliente(strings.Join(header, ""), len(header) > 0, args)
	if code != nil || c < 1 || c > ownership.MaxCliente {
		return nil, false
	}
	left := limit(a)
	if ms, err := strconv.ParseUint(r.Header.Get(headerLeft), 10, 31); err == nil {
		left = min(left, time.Duration(ms)*time.Millisecond)
	}
	req := &Request{Action: a, Cliente: c, Key: r.Header.Get(headerKey), RequestID: r.Header.Get(headerRequestID),
		Deadline: time.Now().Add(left)}
	req.AddPathArgs(args)
	for name, values := range r.URL.Query() {
		for _, value := range values {
			req.Args = append(req.Args, Arg{name, value})
		}
	}
	if id := r.Header.Get(LastEvent); id != "" {
		req.Args = append(req.Args, Arg{LastEvent, id})
	}
	if accept := r.Header.Get(Accept); accept != "" && a.Flags&Negotiated != 0 {
		req.Args = append(req.Args, Arg{Accept, accept})
	}
	if wait := ParsePrefer(r.Header.Get(headerPrefer)); wait > 0 {
		req.Args = append(req.Args, Arg{Wait, strconv.Itoa(wait)})
	}
	return req, true
}

// maxWait caps "Prefer: wait", in seconds. Every request times out sooner.
const maxWait = 60

// ParsePrefer returns the first value of "Prefer: wait=SECONDS" (RFC 7240, section 4.3), or 0 if there is none.
func ParsePrefer(header string) int {
	for p := range strings.FieldsFuncSeq(header, func(r rune) bool { return r == ',' || r == ';' }) {
		name, value, _ := strings.Cut(p, "=")
		if n, err := strconv.Atoi(strings.Trim(value, ` "`)); err == nil && strings.EqualFold(strings.TrimSpace(name), Wait) {
			return max(0, min(n, maxWait))
		}
	}
	return 0
}

// WriteTo sends the response to another node. For a Stream, it writes only the headers.
func (resp *Response) WriteTo(w http.ResponseWriter) error {
	resp.Headers(true, func(name, value string) { w.Header()[name] = []string{value} })
	w.WriteHeader(resp.Status)
	_, err := w.Write(resp.Body)
	return err
}

// FromResponse decodes the status and headers of another node's response.
func FromResponse(r *http.Response) Response {
	resp := Response{Status: r.StatusCode}
	for name, values := range r.Header {
		resp.SetHeader(name, values[0])
	}
	return resp
}
