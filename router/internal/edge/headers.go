package edge

import (
	"bytes"
	"regexp"

	"github.com/valyala/fasthttp"

	"session-manager/node/codes"
	"session-manager/router/call"
)

// Header names are in canonical form, because normalizing them would cost more than the rest of their processing.
const (
	headerKey       = "Idempotency-Key"
	headerCliente   = "X-Cliente-Id"
	headerAPIKey    = "X-Api-Key"
	headerRequestID = "X-Request-Id"
	headerPrefer    = "Prefer"
	headerLastEvent = "Last-Event-Id"
	headerFetchSite = "Sec-Fetch-Site"
	headerFetchMode = "Sec-Fetch-Mode"
)

const (
	maxRequestID = 128 // longest X-Request-Id accepted, in bytes
	maxKey       = 255 // longest Idempotency-Key, in bytes
)

// headers holds the request headers that affect processing. An absent header is nil, and an empty one is not. The
// values are valid only during the request.
type headers struct {
	cliente, key, apiKey, authorization  []byte // must not have conflicting values
	requestID, prefer, lastEvent         []byte // the first value wins
	accept, origin, fetchSite, fetchMode []byte
	preflightMethod                      []byte // Access-Control-Request-Method of a CORS preflight
	hasBody                              bool   // according to the headers
	isPrivate                            bool   // the response contains account data
	isCloud                              bool   // the path belongs to the Cloud API
	conflict                             string // name of a header with conflicting values
}

// read reads all headers in one pass, which is cheaper than a lookup for each.
func (h *headers) read(from *fasthttp.RequestHeader) {
	length := from.ContentLength()
	h.hasBody = length > 0 || length == chunked
	for name, value := range from.All() {
		var to *[]byte
		unique := false
		switch string(name) {
		case headerCliente:
			to, unique = &h.cliente, true
		case headerKey:
			to, unique = &h.key, true
		case headerAPIKey:
			to, unique = &h.apiKey, true
		case fasthttp.HeaderAuthorization:
			to, unique = &h.authorization, true
		case headerRequestID:
			to = &h.requestID
		case headerPrefer:
			to = &h.prefer
		case headerLastEvent:
			to = &h.lastEvent
		case fasthttp.HeaderAccept:
			to = &h.accept
		case fasthttp.HeaderOrigin:
			to = &h.origin
		case headerFetchSite:
			to = &h.fetchSite
		case headerFetchMode:
			to = &h.fetchMode
		case fasthttp.HeaderAccessControlRequestMethod:
			to = &h.preflightMethod
		default:
			continue
		}
		switch {
		case *to == nil && value == nil:
			*to = []byte{}
		case *to == nil:
			*to = value
		case unique && !bytes.Equal(*to, value):
			h.conflict = string(name)
		}
	}
}

// rejectConflict returns the response to a header with conflicting values.
func (h *headers) rejectConflict(req *call.Request) call.Response {
	if h.conflict == headerCliente {
		return req.Reject(codes.InvalidHeader)
	}
	return req.Reject(codes.InvalidRequest, h.conflict+" has two different values")
}

const invalidIdempotencyKey = "Idempotency-Key must be 1 to 255 visible ASCII characters"

// isIdempotencyKey reports whether key is empty or a valid idempotency key.
func isIdempotencyKey(key []byte) bool { return len(key) <= maxKey && isVisibleASCII(key) }

// isVisibleASCII reports whether text has only printable ASCII characters other than space.
func isVisibleASCII(text []byte) bool {
	for _, c := range text {
		if c < '!' || c > '~' {
			return false
		}
	}
	return true
}

var likeHeaderCliente = regexp.MustCompile(`(?i)^(x[-_]?)?(cliente?|account)([-_]?id)?$`)

// misspelledAccount returns the value of a header whose name is a near miss of X-Cliente-Id, or "".
func misspelledAccount(header *fasthttp.RequestHeader) string {
	for name, value := range header.All() {
		if likeHeaderCliente.Match(name) {
			return string(value)
		}
	}
	return ""
}
