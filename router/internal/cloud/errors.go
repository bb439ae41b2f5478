package cloud

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"

	"session-manager/node/codes"
	"session-manager/router/call"
)

// fault is an error as Meta's clients know it. They choose an exception by its code, or by its status.
type fault struct {
	status, code, subcode int
	title                 string // "": the details say it all
}

// unknown is the subcode of what isn't there, or not for this key.
const unknown = 33

// The faults.
var (
	invalid      = fault{status: 400, code: 100}
	nothingThere = fault{400, 100, unknown, "Unsupported request: there is no such path, object or method here"}
	noKey        = fault{status: 401, code: 190, title: "Invalid access token: it has to be an API key of this cluster"}
	notAllowed   = fault{status: 403, code: 200}
	missing      = fault{status: 400, code: 131008}
	wrong        = fault{status: 400, code: 131009}
	undelivered  = fault{status: 400, code: 131026, title: "Message undeliverable"}
	noGroup      = fault{status: 400, code: 131041, title: "Group unknown"}
	locked       = fault{status: 429, code: 131048, title: "Spam rate limit hit"}
	tooFast      = fault{status: 429, code: 130429, title: "Rate limit hit"}
	refused      = fault{status: 400, code: 131000, title: "Something went wrong"}
	broken       = fault{status: 500, code: 131000, title: "Something went wrong"}
	undecided    = fault{status: 504, code: 131000, title: "Something went wrong: the message may have been sent"}
	badFile      = fault{status: 400, code: 131053, title: "Media upload error"}
	fileAway     = fault{status: 503, code: 131053, title: "Media upload error"}
	fileGone     = fault{status: 400, code: 131052, title: "Media download error"}
	notLinked    = fault{status: 400, code: 133010, title: "Phone number not registered"}
	banned       = fault{status: 403, code: 131031, title: "Account has been locked"}
	unsupported  = fault{status: 400, code: 131051, title: "Unsupported message type"}
	busy         = fault{status: 503, code: 131016, title: "Service unavailable"}
	unverified   = fault{status: 400, code: 2200, title: "Callback verification failed"}
	noTemplate   = fault{status: 400, code: 132001, title: "Template name does not exist"}
	badTemplate  = fault{status: 400, code: 132000, title: "Number of parameters does not match"}
)

// table says how the product's own refusals are answered. It has all of them, also those of routes that the Cloud API doesn't lead to.
var table = []struct {
	as fault
	of []*codes.Code
}{
	{invalid, []*codes.Code{
		codes.BadRequest, codes.MissingHeader, codes.InvalidHeader, codes.InvalidClientID, codes.RequestTimeout, codes.BodyTooLarge,
		codes.Encoding, codes.HeaderTooLarge, codes.EventsExpired,
	}},
	{nothingThere, []*codes.Code{
		codes.NotFound, codes.MethodNotAllowed, codes.SessionNotFound, codes.MediaUnknown, codes.WebhookNotFound, codes.KeyNotFound,
		codes.NodeNotFound, codes.NoPicture, codes.CallUnknown,
	}},
	{noKey, []*codes.Code{codes.Unauthorized}},
	{notAllowed, []*codes.Code{codes.Forbidden, codes.HostNotAllowed, codes.OriginNotAllowed, codes.NotAdmin, codes.PictureHidden}},
	{wrong, []*codes.Code{
		codes.InvalidRequest, codes.InvalidRecipient, codes.TextTooLong, codes.KeyReused, codes.InvalidSetting, codes.InvalidPhone,
		codes.InvalidWebhook, codes.KeyExists, codes.AlreadyExpired, codes.EditClosed, codes.GroupChanged, codes.GroupFull, codes.InviteRevoked,
		codes.DeleteClosed, codes.MessageDeleted,
	}},
	{undelivered, []*codes.Code{codes.NotOnWhatsApp, codes.RecipientRefused}},
	{noGroup, []*codes.Code{codes.GroupUnknown}},
	{locked, []*codes.Code{codes.ReachoutLocked}},
	{tooFast, []*codes.Code{codes.WhatsAppLimited, codes.RateLimited}},
	{refused, []*codes.Code{codes.SendRefused}},
	{broken, []*codes.Code{codes.InternalError, codes.OrderFailed, codes.SendFailed, codes.QRFailed}},
	{undecided, []*codes.Code{codes.OutcomeUnknown, codes.LogoutNotSure, codes.SettingsNotRead}},
	{badFile, []*codes.Code{codes.MediaFetchFailed, codes.MediaTooLarge, codes.MediaUnsupported}},
	{fileAway, []*codes.Code{codes.UploadFailed, codes.MediaBusy, codes.PhoneAway}},
	{fileGone, []*codes.Code{codes.MediaGone}},
	{notLinked, []*codes.Code{
		codes.SessionNotReady, codes.SessionStopped, codes.QRNotAvailable, codes.QRNotRequired, codes.AlreadyConnected, codes.PasskeyRequired,
		codes.PasskeyNotExpected, codes.PasskeyRefused, codes.PairingExpired,
	}},
	{unsupported, []*codes.Code{codes.NotDelivered}},
	{unverified, []*codes.Code{codes.WebhookUnverified}},
	{busy, []*codes.Code{
		codes.TooManyConnections, codes.SessionBusy, codes.OwnerUnavailable, codes.NotOwner, codes.NotReady, codes.ServerBusy, codes.NodeFull,
		codes.TooManyUnpaired, codes.EtcdRefuses, codes.StoreUnavailable, codes.StoreFailed, codes.WhatsAppAway, codes.OrderNotTaken,
	}},
}

// faults has the table by the codes' names.
var faults = func() map[string]fault {
	all := make(map[string]fault)
	for _, row := range table {
		for _, code := range row.of {
			all[code.Name] = row.as
		}
	}
	return all
}()

// refusal is the body of an error.
type refusal struct {
	Error refusalBody `json:"error"`
}

type refusalBody struct {
	Message   string      `json:"message"`
	Type      string      `json:"type"`
	Code      int         `json:"code"`
	Subcode   int         `json:"error_subcode,omitempty"`
	Data      refusalData `json:"error_data"`
	Transient bool        `json:"is_transient"`
	Trace     string      `json:"fbtrace_id"`
}

type refusalData struct {
	Product string `json:"messaging_product"`
	Details string `json:"details"`
	Until   string `json:"until,omitempty"` // the end of a limit on new chats; Meta has no such field
}

// refuse refuses a request. People read the message, and the details say what is wrong with this request.
func refuse(q *call.Call, f fault, details string) call.Answer {
	return refuseAs(q, f, refusalData{Details: details}, f.status >= http.StatusServiceUnavailable)
}

// refuseAs is refuse with explicit values for error_data and is_transient.
func refuseAs(q *call.Call, f fault, data refusalData, isTransient bool) call.Answer {
	data.Product = product
	return call.JSON(f.status, refusal{refusalBody{
		Message: fmt.Sprintf("(#%d) %s", f.code, cmp.Or(f.title, data.Details)), Type: "OAuthException", Code: f.code, Subcode: f.subcode,
		Data: data, Transient: isTransient, Trace: q.RequestID,
	}})
}

// Refusal returns an answer as clients of the Cloud API read it: a refusal of the product's own API becomes one of Meta's errors, and all
// else stays. q.Action is nil where the path is unknown.
func Refusal(q *call.Call, a call.Answer) call.Answer {
	if a.Status < http.StatusBadRequest || a.File != nil {
		return a
	}
	own := said(&a)
	f, ok := faults[own.Code]
	if !ok { // it has Meta's shape already
		return a
	}
	b := refuse(q, f, own.Message)
	switch own.Code {
	case codes.MediaFetchFailed.Name: // the status is 400 whether or not the file's server may recover
		b = refuseAs(q, f, refusalData{Details: own.Message}, a.RetryAfter > 0)
	case codes.ReachoutLocked.Name:
		data := refusalData{Details: own.Message}
		_ = json.Unmarshal(a.Body, &data) // copies until; said has parsed the same body
		b = refuseAs(q, f, data, false)
	}
	if b.Reason = a.Reason; f.status == http.StatusServiceUnavailable || f.status == http.StatusTooManyRequests {
		b.RetryAfter = max(1, a.RetryAfter)
	}
	b.Owner, b.Epoch, b.Report, b.Lacks = a.Owner, a.Epoch, a.Report, a.Lacks
	return b
}

// said returns the refusal of the product's own API that an answer has; its Code is "" if there is none.
func said(a *call.Answer) (f call.Failure) {
	if a.Status < http.StatusBadRequest || json.Unmarshal(a.Body, &f) != nil {
		return call.Failure{}
	}
	return f
}

// is reports whether an answer is the refusal with a code.
func is(a *call.Answer, code *codes.Code) bool {
	return a.Status == code.Status && said(a).Code == code.Name
}
