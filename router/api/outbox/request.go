package outbox

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/autokey"
	"session-manager/node/lib/parse"
	"session-manager/node/lib/phonenumber"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

// ownFields are the fields that POST /outbox adds to the body of POST /send.
var ownFields = []string{"send_at", "expires_at", "tag"}

// parseRequest parses the body of POST /outbox, and sets what Prepare doesn't set in r. ignored names the fields that have no effect.
// A response with a nonzero status rejects the request.
func parseRequest(req *call.Request) (r account.OutboxRequest, ignored []string, rejected call.Response) {
	in, err := jsonbody.Object(req.Body)
	if err != nil {
		return r, nil, req.Reject(codes.InvalidRequest, req.DescribeBodyError(err))
	}
	f := api.Fields{Raw: in}
	req.RejectUnlessRetry(findNearMiss(in))
	var hashed hashedRequest
	r.SendAt, hashed.SendAt = timeField(&f, "send_at")
	r.ExpiresAt, hashed.ExpiresAt = timeField(&f, "expires_at")
	if r.Tag = f.Text("tag"); !isTag(r.Tag) {
		f.Fail(invalidTag)
	}
	if f.Problem != "" {
		return r, nil, req.Reject(codes.InvalidRequest, f.Problem)
	}
	for _, name := range ownFields {
		delete(in, name)
	}
	if r.Message, ignored, rejected = api.ParseMessage(req, in, ownFields); rejected.Status != 0 {
		return r, nil, rejected
	}
	if r.Message.UnlessBotPaused {
		req.RejectUnlessRetry("unless_bot_paused works only with POST /send")
	}
	for _, name := range ignored {
		if r.SendAt.IsZero() && isFutureDate(in[name]) {
			req.RejectUnlessRetry("The unknown field " + name + " has a future time, but send_at is missing; " +
				"use send_at to schedule the message, or set it to the current time to send the message now")
		}
	}
	if !r.SendAt.IsZero() {
		r.Message.Origin = "" // nobody is looking at the chat when a scheduled message leaves
	}

	hashed.Message = api.HashOf(&r.Message)
	hashed.Tag = r.Tag
	if p := r.Message.LinkPreview; p != nil && !api.IsRespelledPreview(in["link_preview"]) {
		hashed.Preview = &hashedPreview{p.URL, p.Title, p.Description, p.Image}
	}
	r.Message.Key, r.Message.BodyHash, r.APIKey = req.Key, hashed.sum(), req.Grant.Reference()
	r.Message.SentBy = req.KeyName()
	r.Message.To = phonenumber.TrimFraction(r.Message.To) // the item shows its recipient
	if req.Key == "" {                                    // unlike POST /send, the outbox never takes an identical body for a retry
		r.Message.Key = autokey.NewKey()
	}
	return r, ignored, rejected
}

// nearMisses lists the names that callers are likely to use in place of a field, in lower case and without separators.
var nearMisses = map[string][]string{
	"send_at": {
		"sendat", "sentat", "sendon", "sendafter", "sendtime", "senddate", "deliverat", "notbefore", "delay", "schedule", "scheduled",
		"scheduleat", "scheduledat", "schedulefor", "scheduledfor", "scheduletime", "scheduledtime", "scheduledate", "scheduleddate",
		"delayms", "delayseconds", "delayminutes", "delayhours", "delayuntil", "sendin", "sendinseconds", "sendinminutes", "sendlater",
		"runat", "executeat",
	},
	"expires_at": {"expiresat", "expireat", "expires", "expiry", "expiration", "validuntil", "ttl", "ttlseconds", "expiresin"},
}

// findNearMiss returns the reason for rejecting a field that was probably meant as one of the times, or "" if there is none. A text
// ignores unknown fields, so it would be sent at the wrong time.
func findNearMiss(in map[string]json.RawMessage) string {
	for _, name := range slices.Sorted(maps.Keys(in)) {
		for meant, names := range nearMisses {
			if jsonbody.IsNull(in[meant]) && slices.Contains(names, jsonbody.BareName(name)) && jsonbody.HasContent(in[name]) {
				return fmt.Sprintf("There is no field %s here: use %s, with %s", name, meant, parse.WantTime)
			}
		}
	}
	return ""
}

// isFutureDate reports whether a value is a future time that starts with a date. Numbers don't count, because most are IDs.
func isFutureDate(raw json.RawMessage) bool {
	return bytes.Contains(raw, []byte("-")) && jsonbody.IsFutureTime(raw, time.Now())
}

// timeField returns a time and its text, or zero values if the field is absent or null. An empty string is invalid, because it usually
// comes from a variable that wasn't set, and would send the message now.
func timeField(f *api.Fields, name string) (at time.Time, text string) {
	if jsonbody.IsNull(f.Raw[name]) {
		return time.Time{}, ""
	}

	at = api.Field[time.Time](f, name, parse.WantTime)
	if at.Unix() <= 0 { // the zero value of a date type, which must not be mistaken for an absent field
		f.Fail("%s must be after 1970; omit the field to use its default", name)
	}
	return at, jsonbody.Literal(f.Raw[name])
}

const (
	maxTag     = 128 // characters
	invalidTag = "tag must be at most 128 characters, without control characters"
)

func isTag(text string) bool {
	return utf8.ValidString(text) && utf8.RuneCountInString(text) <= maxTag && !strings.ContainsFunc(text, unicode.IsControl)
}

// hashedRequest is what requests with the same idempotency key are compared by. The hashes are stored, so its encoding must not change.
type hashedRequest struct {
	Message   [sha256.Size]byte `json:"message"` // the hash of POST /send, which omits the link preview
	Preview   *hashedPreview    `json:"preview"`
	SendAt    string            `json:"send_at"`
	ExpiresAt string            `json:"expires_at"`
	Tag       string            `json:"tag"`
}

type hashedPreview struct {
	URL         string        `json:"url"`
	Title       string        `json:"title"`
	Description string        `json:"description"`
	Image       *account.File `json:"image"`
}

func (r *hashedRequest) sum() [sha256.Size]byte {
	text, err := json.Marshal(r)
	if err != nil {
		panic(err) // r was decoded from JSON
	}
	return sha256.Sum256(text)
}
