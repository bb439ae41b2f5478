package edge

import (
	"bytes"

	"github.com/valyala/fasthttp"

	"session-manager/node/codes"
	"session-manager/router/call"
)

// Headers as HTTP libraries spell them when they make names canonical: looking one up by any other spelling costs more than all else
// that is done with it.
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
	maxRequestID = 128 // bytes of an X-Request-Id that callers may choose
	maxKey       = 255 // bytes of an Idempotency-Key
)

// head is what the headers of a request say, as far as it decides what is done. A header that isn't there is nil, and an empty one is
// not. The values are gone with the request.
type head struct {
	cliente, key, apiKey, authorization  []byte // a request can have one of each
	requestID, prefer, lastEvent         []byte // of several, the first counts
	accept, origin, fetchSite, fetchMode []byte
	asksForMethod                        []byte // of a browser that asks whether a page may call
	hasBody                              bool   // or says so
	isPrivate                            bool   // the answer is an account's, or all accounts'
	isCloud                              bool   // the path is of the Cloud API's shape
	twice                                string // one of the first four, which came with two different values
}

// read reads all headers in one pass, which is cheaper than looking for each.
func (h *head) read(from *fasthttp.RequestHeader) {
	length := from.ContentLength()
	h.hasBody = length > 0 || length == chunked
	for name, value := range from.All() {
		var to *[]byte
		decides := false
		switch string(name) {
		case headerCliente:
			to, decides = &h.cliente, true
		case headerKey:
			to, decides = &h.key, true
		case headerAPIKey:
			to, decides = &h.apiKey, true
		case fasthttp.HeaderAuthorization:
			to, decides = &h.authorization, true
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
			to = &h.asksForMethod
		default:
			continue
		}
		switch {
		case *to == nil && value == nil:
			*to = []byte{}
		case *to == nil:
			*to = value
		case decides && !bytes.Equal(*to, value):
			h.twice = string(name)
		}
	}
}

// refuse returns the refusal of a request that says two things at once.
func (h *head) refuse(q *call.Call) call.Answer {
	if h.twice == headerCliente {
		return q.Refuse(codes.InvalidHeader)
	}
	return q.Refuse(codes.InvalidRequest, h.twice+" has two different values")
}

// visible reports whether a text is visible ASCII alone.
func visible(text []byte) bool {
	for _, c := range text {
		if c < '!' || c > '~' {
			return false
		}
	}
	return true
}
