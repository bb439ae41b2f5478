package cloud

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"

	"session-manager/node/codes"
	"session-manager/router/call"
)

// metaError is an error of the Cloud API. Clients choose an exception by its code or its status.
type metaError struct {
	status, code, subcode int
	title                 string // if empty, the message uses the details
}

// subcodeUnknownObject is the subcode for an object that doesn't exist or that the key can't access.
const subcodeUnknownObject = 33

// The Cloud API errors that this package returns.
var (
	metaInvalid           = metaError{status: 400, code: 100}
	metaNotFound          = metaError{400, 100, subcodeUnknownObject, "Unsupported request: unknown path, object or method"}
	metaInvalidToken      = metaError{status: 401, code: 190, title: "Invalid access token: use an API key of this cluster"}
	metaForbidden         = metaError{status: 403, code: 200}
	metaMissingParam      = metaError{status: 400, code: 131008}
	metaInvalidParam      = metaError{status: 400, code: 131009}
	metaUndeliverable     = metaError{status: 400, code: 131026, title: "Message undeliverable"}
	metaOptedOut          = metaError{status: 403, code: 131050, title: "The recipient has chosen to stop receiving messages"}
	metaUnknownGroup      = metaError{status: 400, code: 131041, title: "Group unknown"}
	metaSpamLimit         = metaError{status: 429, code: 131048, title: "Spam rate limit hit"}
	metaRateLimit         = metaError{status: 429, code: 130429, title: "Rate limit hit"}
	metaRejected          = metaError{status: 400, code: 131000, title: "Something went wrong"}
	metaInternal          = metaError{status: 500, code: 131000, title: "Something went wrong"}
	metaUnknownOutcome    = metaError{status: 504, code: 131000, title: "Something went wrong: the message may have been sent"}
	metaUploadFailed      = metaError{status: 400, code: 131053, title: "Media upload error"}
	metaUploadUnavailable = metaError{status: 503, code: 131053, title: "Media upload error"}
	metaDownloadFailed    = metaError{status: 400, code: 131052, title: "Media download error"}
	metaNotRegistered     = metaError{status: 400, code: 133010, title: "Phone number not registered"}
	metaBanned            = metaError{status: 403, code: 131031, title: "Account has been locked"}
	metaUnsupportedType   = metaError{status: 400, code: 131051, title: "Unsupported message type"}
	metaUnavailable       = metaError{status: 503, code: 131016, title: "Service unavailable"}
	metaUnverified        = metaError{status: 400, code: 2200, title: "Callback verification failed"}
	metaUnknownTemplate   = metaError{status: 400, code: 132001, title: "Template name does not exist"}
	metaTemplateParams    = metaError{status: 400, code: 132000, title: "Number of parameters does not match"}
)

// byStatus gives the usual Cloud API error for the status of a native one. Any other status means an invalid parameter.
var byStatus = map[int]metaError{
	401: metaInvalidToken,
	403: metaForbidden,
	404: metaNotFound,
	429: metaRateLimit,
	500: metaInternal,
	503: metaUnavailable,
	504: metaUnknownOutcome,
}

// byCode lists the native codes for which the Cloud API has a better error than that of their status.
var byCode = map[metaError][]*codes.Code{
	metaInvalid: {
		codes.BadRequest, codes.MissingHeader, codes.InvalidHeader, codes.InvalidClientID, codes.RequestTimeout, codes.BodyTooLarge,
		codes.Encoding, codes.HeaderTooLarge, codes.EventsExpired,
	},
	metaNotFound:          {codes.MethodNotAllowed},
	metaUndeliverable:     {codes.NotOnWhatsApp, codes.RecipientRefused},
	metaOptedOut:          {codes.RecipientOptedOut},
	metaBanned:            {codes.AccountSuspended},
	metaUnknownGroup:      {codes.GroupUnknown},
	metaSpamLimit:         {codes.ReachoutLocked, codes.NewChatLimit},
	metaRejected:          {codes.SendRefused},
	metaUnknownOutcome:    {codes.LogoutNotConfirmed},
	metaUploadFailed:      {codes.MediaFetchFailed, codes.MediaTooLarge, codes.MediaUnsupported},
	metaUploadUnavailable: {codes.UploadFailed, codes.MediaBusy, codes.PhoneOffline},
	metaDownloadFailed:    {codes.MediaGone},
	metaNotRegistered: {
		codes.SessionNotReady, codes.SessionStopped, codes.QRNotAvailable, codes.QRNotRequired, codes.AlreadyConnected,
		codes.PasskeyRequired, codes.PasskeyNotExpected, codes.PasskeyRefused, codes.PairingExpired, codes.LinkExpired, codes.LinkUsed,
		codes.TooManyPairingCodes,
	},
	metaUnsupportedType: {codes.NotDelivered},
	metaUnverified:      {codes.WebhookUnverified},
	metaUnavailable:     {codes.NotOwner},
}

// metaErrors has the Cloud API error for the name of each native code.
var metaErrors = func() map[string]metaError {
	all := make(map[string]metaError)
	for _, code := range codes.All {
		all[code.Name] = cmp.Or(byStatus[code.Status], metaInvalidParam)
	}
	for meta, list := range byCode {
		for _, code := range list {
			all[code.Name] = meta
		}
	}
	return all
}()

// errorResponse is the body of an error response.
type errorResponse struct {
	Error errorBody `json:"error"`
}

type errorBody struct {
	Message   string    `json:"message"`
	Type      string    `json:"type"`
	Code      int       `json:"code"`
	Subcode   int       `json:"error_subcode,omitempty"`
	Data      errorData `json:"error_data"`
	Transient bool      `json:"is_transient"`
	Trace     string    `json:"fbtrace_id"`
}

type errorData struct {
	Product string `json:"messaging_product"`
	Details string `json:"details"`
	Until   string `json:"until,omitempty"` // when a restriction on new chats ends; not part of Meta's API
}

// reject returns an error response. details describes the problem with this request.
func reject(req *call.Request, f metaError, details string) call.Response {
	return rejectWith(req, f, errorData{Details: details}, f.status >= http.StatusServiceUnavailable)
}

// rejectWith is like reject with explicit values for error_data and is_transient.
func rejectWith(req *call.Request, f metaError, data errorData, isTransient bool) call.Response {
	data.Product = product
	resp := call.JSON(f.status, errorResponse{errorBody{
		Message: fmt.Sprintf("(#%d) %s", f.code, cmp.Or(f.title, data.Details)), Type: "OAuthException", Code: f.code, Subcode: f.subcode,
		Data: data, Transient: isTransient, Trace: req.RequestID,
	}})
	resp.Code = codes.InvalidRequest.Name
	return resp
}

// rejectAs returns a native error as the given one of Meta's.
func rejectAs(req *call.Request, f metaError, native call.ErrorBody) call.Response {
	resp := reject(req, f, native.Message)
	resp.Code = native.Code
	return resp
}

// TranslateError converts a native error response to the Cloud API's format, and returns other responses unchanged.
// req.Action may be nil.
func TranslateError(req *call.Request, resp call.Response) call.Response {
	if resp.Status < http.StatusBadRequest || resp.File != nil {
		return resp
	}
	native := nativeError(&resp)
	f, ok := metaErrors[native.Code]
	if !ok { // already in Meta's format
		return resp
	}
	b := reject(req, f, native.Message)
	switch native.Code {
	case codes.MediaFetchFailed.Name: // the status is 400 whether or not the file's server may recover
		b = rejectWith(req, f, errorData{Details: native.Message}, resp.RetryAfter > 0)
	case codes.ReachoutLocked.Name:
		data := errorData{Details: native.Message}
		_ = json.Unmarshal(resp.Body, &data) // copies until; nativeError has parsed the same body
		b = rejectWith(req, f, data, false)
	}
	if b.Reason = resp.Reason; f.status == http.StatusServiceUnavailable || f.status == http.StatusTooManyRequests {
		b.RetryAfter = max(1, resp.RetryAfter)
	}
	b.Code = native.Code
	b.Owner, b.Epoch, b.Report, b.MissingScopes = resp.Owner, resp.Epoch, resp.Report, resp.MissingScopes
	return b
}

// nativeError returns the native error in a response. Its Code is empty if there is none.
func nativeError(resp *call.Response) (f call.ErrorBody) {
	if resp.Status < http.StatusBadRequest || json.Unmarshal(resp.Body, &f) != nil {
		return call.ErrorBody{}
	}
	return f
}

// hasCode reports whether a response is a native error with the given code.
func hasCode(resp *call.Response, code *codes.Code) bool {
	return resp.Status == code.Status && nativeError(resp).Code == code.Name
}
