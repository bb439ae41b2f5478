package call

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/keys"
)

// Response is the result of a Request.
type Response struct {
	Status int
	Type   string // content type of Body; empty means JSON
	Body   []byte
	File   *account.ReceivedFile // replaces Body; the writer of the response closes it
	Stream Stream                // if not nil, replaces the Body of a 200 response
	Export *Export               // replaces Body; it can't be forwarded

	// NotStarted, if not empty, is the reason why the node did nothing. The request can then be retried on the next
	// owner.
	NotStarted string

	RetryAfter    int         // seconds; 0 omits the header
	Location      string      // URL of the created resource
	Allow         string      // allowed methods, for a 405
	WillFail      string      // the header X-Will-Fail of a revocation; not forwarded
	Policy        string      // Content-Security-Policy of a page
	Encoding      string      // content encoding of Body, such as gzip
	Reason        string      // why the account isn't READY, or its last error
	Ignored       string      // request fields that had no effect; see Ignore
	Replayed      bool        // the message was already sent under the same idempotency key
	MissingScopes keys.Scopes // scopes whose absence caused the rejection
	Started       bool        // POST /connect started a stopped account
	Owner         string      // name of the owning node
	Epoch         string      // ownership epoch
	Report        string      // node to notify once the response is delivered: Here, or the owner's address

	Code  string               // the native error code, if Body is in another format; not forwarded
	Audit account.AuditDetails // for the request's audit entry; not forwarded
}

// Here is the value of Response.Report while the response is still on the owner's node.
const Here = "here"

// Stream writes a response body until it is complete, ctx is done, or a write fails.
type Stream func(ctx context.Context, to io.Writer) error

// Export is a file that is generated while it is sent. If reading it fails, the response ends in a way that clients detect.
type Export struct {
	io.Reader
	Filename string
}

// NotStarted returns the response of a node that did nothing with the request.
func NotStarted(reason string) Response { return Response{NotStarted: reason} }

// JSON returns a response with body encoded as JSON.
func JSON(status int, body any) Response {
	text, err := json.Marshal(body)
	if err != nil {
		panic(err) // all response types can be marshaled
	}
	return Response{Status: status, Body: text}
}

// NoContent is a successful response without a body.
var NoContent = Response{Status: http.StatusNoContent}

// ErrorBody is the error response body of the legacy contract.
type ErrorBody struct {
	Error   bool   `json:"error"`
	Code    string `json:"code"`
	Message string `json:"message"`
}

// ErrorCode returns the code of an error response, or "" if it has none.
func (resp *Response) ErrorCode() string {
	if resp.Code != "" || resp.Status < http.StatusBadRequest {
		return resp.Code
	}

	var body ErrorBody
	_ = json.Unmarshal(resp.Body, &body)
	return body.Code
}

// AppendText adds a sentence to a text field of a JSON object, which may lack the field. The other fields keep their order.
func (resp *Response) AppendText(field, sentence string) {
	var fields map[string]json.RawMessage
	if json.Unmarshal(resp.Body, &fields) != nil || len(fields) == 0 {
		return
	}

	var old string
	if json.Unmarshal(fields[field], &old) == nil && old != "" {
		sentence = strings.TrimSuffix(old, ".") + ". " + sentence
	}
	value, _ := json.Marshal(sentence) // can't fail for a string
	name := []byte(strconv.Quote(field) + ":")

	if fields[field] == nil {
		resp.Body = slices.Concat(resp.Body[:bytes.LastIndexByte(resp.Body, '}')], []byte(","), name, value, []byte("}"))
		return
	}
	resp.Body = bytes.Replace(resp.Body, slices.Concat(name, fields[field]), slices.Concat(name, value), 1)
}

// FullErrorBody is the error response body with the fields that were added later.
type FullErrorBody struct {
	ErrorBody
	Retryable bool   `json:"retryable"`
	RequestID string `json:"request_id"`
}

// DefaultRetryAfter is the default Retry-After of a retryable error, in seconds.
const DefaultRetryAfter = 1

// Reject returns an error response. The message defaults to the code's text.
func (req *Request) Reject(code *codes.Code, message ...string) Response {
	var retryAfter int
	if code.Retryable() {
		retryAfter = DefaultRetryAfter
	}
	return req.RejectWith(code, req.ErrorBody(code, message...), retryAfter)
}

// RejectWith returns an error response with the given body and Retry-After, as far as the legacy contract allows them.
func (req *Request) RejectWith(code *codes.Code, body FullErrorBody, retryAfter int) Response {
	if req.isLegacy() && contractCodes[code] {
		return JSON(code.Status, body.ErrorBody)
	}

	resp := JSON(code.Status, body)
	resp.RetryAfter = retryAfter
	return resp
}

// RejectScope rejects a request because its API key lacks a scope.
func (req *Request) RejectScope(missing keys.Scopes, message string) Response {
	resp := req.Reject(codes.Forbidden, message)
	resp.MissingScopes = missing
	return resp
}

// ReceivedFileNeedsRead is the message of RejectReceivedFile.
const ReceivedFileNeedsRead = "API key lacks the scope read, which is required for files that the account received"

// RejectReceivedFile rejects a request that uses a received file with a key that lacks the read scope.
func (req *Request) RejectReceivedFile() Response {
	return req.RejectScope(keys.Read, ReceivedFileNeedsRead)
}

// RejectFor returns an error response that tells the caller to retry after the given time.
func (req *Request) RejectFor(left time.Duration, code *codes.Code, message ...string) Response {
	resp := req.Reject(code, message...)
	resp.RetryAfter = Seconds(left)
	return resp
}

// Seconds converts a duration to a Retry-After value: whole seconds, rounded up, at least 1.
func Seconds(left time.Duration) int { return max(1, int(math.Ceil(left.Seconds()))) }

// ErrorBody returns the body of an error response.
func (req *Request) ErrorBody(code *codes.Code, message ...string) FullErrorBody {
	text := code.Text
	if len(message) > 0 {
		text = message[0]
	} else if english, ok := englishTexts[code]; ok && !req.isLegacy() {
		text = english
	}
	return FullErrorBody{ErrorBody{Error: true, Code: code.Name, Message: PublicMessage(code, text)}, code.Retryable(), req.RequestID}
}

// PublicMessage returns an error's message as callers may see it. For a 5xx code, it removes internal details.
func PublicMessage(code *codes.Code, message string) string {
	if code.Status >= http.StatusInternalServerError {
		return account.Sanitize(message)
	}
	return message
}

// isLegacy reports whether the legacy contract applies to the request. It also covers unknown routes.
func (req *Request) isLegacy() bool { return req.Action == nil || req.Action.Flags&Contract != 0 }

// englishTexts replaces the default messages that the contract fixes in Spanish, on all routes that aren't legacy.
var englishTexts = map[*codes.Code]string{
	codes.MissingHeader:   "The X-Cliente-Id header is required, unless the API key covers exactly one account.",
	codes.InvalidHeader:   "X-Cliente-Id must be one integer from 1 to 9007199254740991.",
	codes.InvalidClientID: "The account ID in the path must be an integer from 1 to 9007199254740991.",
}

// contractCodes are the codes whose responses must stay byte-identical on the legacy routes.
var contractCodes = map[*codes.Code]bool{
	codes.MissingHeader: true, codes.InvalidHeader: true, codes.InvalidRequest: true, codes.SessionNotReady: true, codes.SendFailed: true,
	codes.NotFound: true, codes.SessionNotFound: true, codes.AlreadyConnected: true, codes.QRFailed: true,
}

// Headers calls set for each response header, except the connection and length headers. If isPeer is true, it includes
// the headers that only nodes use.
func (resp *Response) Headers(isPeer bool, set func(name, value string)) {
	kind := resp.Type
	if kind == "" {
		kind = jsonType
	}
	if resp.Status != http.StatusNoContent {
		set(headerType, kind)
	}
	if resp.RetryAfter > 0 {
		set(headerRetryAfter, strconv.Itoa(resp.RetryAfter))
	}
	for _, h := range [...]struct{ name, value string }{
		{headerLocation, resp.Location}, {headerReason, resp.Reason}, {headerOwner, resp.Owner}, {headerEpoch, resp.Epoch},
		{headerIgnored, resp.Ignored},
	} {
		if h.value != "" {
			set(h.name, h.value)
		}
	}
	if resp.Replayed {
		set(headerReplayed, "true")
	}
	if resp.Started {
		set(headerStarted, "true")
	}
	if isPeer && resp.Report != "" {
		set(headerReport, resp.Report)
	}
	if isPeer && resp.MissingScopes != 0 {
		set(headerMissingScopes, resp.MissingScopes.String())
	}
	if isPeer && resp.NotStarted != "" {
		set(headerNotStarted, "1")
	}
}

// SetHeader sets the field that corresponds to a header received from another node.
func (resp *Response) SetHeader(name, value string) {
	switch name {
	case headerType:
		if resp.Type = value; value == jsonType {
			resp.Type = ""
		}
	case headerRetryAfter:
		resp.RetryAfter, _ = strconv.Atoi(value)
	case headerLocation:
		resp.Location = value
	case headerReason:
		resp.Reason = value
	case headerOwner:
		resp.Owner = value
	case headerEpoch:
		resp.Epoch = value
	case headerIgnored:
		resp.Ignored = value
	case headerReplayed:
		resp.Replayed = true
	case headerStarted:
		resp.Started = true
	case headerMissingScopes:
		resp.MissingScopes, _ = keys.ParseScopes(value) // only the log uses it
	case headerReport:
		resp.Report = value
	case headerNotStarted:
		resp.NotStarted = notOwner
	}
}

const notOwner = "it does not own the account yet, or no longer does"

const (
	jsonType = "application/json; charset=utf-8"

	headerType       = "Content-Type"
	headerRetryAfter = "Retry-After"
	headerLocation   = "Location"
	headerReason     = "X-Session-Error"
	headerOwner      = "X-Session-Owner"
	headerEpoch      = "X-Session-Epoch"
	headerReplayed   = "Idempotent-Replayed"
	headerIgnored    = "X-Ignored-Fields"
	headerStarted    = "X-Session-Started"

	headerReport        = "X-Session-Tell"        // only between nodes
	headerMissingScopes = "X-Session-Lacks"       // only between nodes
	headerNotStarted    = "X-Session-Not-Started" // only between nodes
)
