package api

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/autokey"
	"session-manager/node/lib/parse"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *Handler) sendRoutes() []call.Action {
	return []call.Action{
		{Name: "send", Route: "POST /send", Scope: keys.Send, Number: 3,
			Flags: call.Contract | call.HasBody | call.Slow | call.Idempotent | call.AcceptsFile | call.AcceptsAlbum | call.Replays |
				call.TakesCountry,
			Query: "default_country", Owner: h.Send},
		{Name: "sends", Route: "GET /sends/{id}", Scope: keys.Read, Query: "times", Local: h.Sent},
	}
}

// Send handles POST /send.
func (h *Handler) Send(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.WithAutoType(ctx, req, func(req *call.Request) call.Response { return h.parseAndSend(ctx, req, s) })
}

func (h *Handler) parseAndSend(ctx context.Context, req *call.Request, s account.Session) call.Response {
	in, rejected := decodeSend(req)
	if rejected.Status != 0 {
		return rejected
	}
	m, ignored, rejected := ParseMessage(req, in, nil)
	if rejected.Status != 0 {
		return rejected
	}

	if m.Choices != nil && req.Arg(call.SharedNumbering) != "" {
		m.Choices.SharedSince = time.Now()
	}
	if req.Arg(call.CloudPreview) != "" {
		m.LinkPreview = &account.LinkPreview{IfEnabled: true}
	}

	resp := h.send(ctx, req, s, m)
	if resp.Status == http.StatusOK && m.File != nil && m.File.AutoType {
		req.Set(call.ChosenType, m.File.Type)
	}
	resp.Ignore(ignored)
	return resp
}

// ParseMessage parses the fields of POST /send. ignored names the fields that have no effect. A response with a nonzero status rejects the
// request, and a mistake that earlier releases accepted is recorded with req.RejectUnlessRetry. routeFields are the fields that another
// route has removed from in, for the error about an unknown field.
func ParseMessage(
	req *call.Request, in map[string]json.RawMessage, routeFields []string,
) (m account.Message, ignored []string, rejected call.Response) {
	if m, rejected = parseSend(req, in, routeFields...); rejected.Status != 0 {
		return m, nil, rejected
	}

	preview := Fields{Raw: in}
	m.LinkPreview = preview.linkPreview(m.Text)
	if m.LinkPreview != nil && m.Choices != nil && m.Choices.Native {
		preview.Fail(nativeNeedsText)
	}

	unused := findUnused(in, &m)
	req.RejectUnlessRetry(cmp.Or(unused.rejection, preview.Problem))
	return m, unused.fields, rejected
}

// send sends a message and responds once WhatsApp has acknowledged it.
func (h *Handler) send(ctx context.Context, req *call.Request, s account.Session, m account.Message) call.Response {
	wait, _ := strconv.Atoi(req.Arg(call.Wait)) // seconds; already validated
	m.BodyHash = HashOf(&m)
	m.SentBy = req.KeyName()
	if m.File != nil && req.Arg(call.Unconverted) != "" {
		m.File.Convert = new(false)
	}
	m.Key, m.MaxPaceWait = req.Key, time.Duration(wait)*time.Second
	if resp, ok := CheckRejection(ctx, req, s, m.BodyHash); !ok {
		return resp
	}

	send := account.SendMessage{Message: m}
	for {
		if resp, ok := h.AwaitReady(ctx, req, s); !ok {
			return resp
		}
		var resp call.Response
		switch err := s.Do(ctx, &send); {
		case err == nil:
			resp = call.JSON(http.StatusOK, sentOf(&send))
			resp.Replayed = send.Sent.Replayed
		case errors.Is(err, account.ErrNotReady) && ctx.Err() == nil:
			continue // the connection dropped after the snapshot was taken; nothing was sent
		case errors.Is(err, account.ErrNotReady):
			return rejectNotReady(req, s.Snapshot())
		default:
			resp = rejectSend(req, err)
		}
		return WithReport(req, resp)
	}
}

// WithReport requests a delivery report for a definite response to a request with an automatic idempotency key. Once
// the caller has the response, an identical body counts as a new request instead of a retry.
func WithReport(req *call.Request, resp call.Response) call.Response {
	if known := resp.NotStarted == "" && (resp.Status < 502 || resp.Status > 504); known && autokey.Is(req.Key) {
		resp.Report = call.Here
	}
	return resp
}

// sentBody is the response to an acknowledged message. A request that uses only the legacy contract's fields gets only
// that contract's fields.
type sentBody struct {
	OK        bool     `json:"ok"`
	MessageID string   `json:"message_id"`
	ItemIDs   []string `json:"message_ids,omitempty"` // only for an album
	ServerID  int      `json:"server_id,omitempty"`   // only for a post in a channel
	*sentTo
}

type sentTo struct {
	Timestamp *string `json:"timestamp"`
	Chat      *string `json:"chat"`
	Phone     *string `json:"phone"`
	LID       *string `json:"lid"`
}

func sentOf(m *account.SendMessage) sentBody {
	b := sentBody{OK: true, MessageID: m.Sent.MessageID, ItemIDs: m.Sent.ItemIDs, ServerID: m.Sent.ServerID}
	if m.IncludeChat {
		b.sentTo = &sentTo{rest.TimeOrNull(m.Sent.Timestamp), rest.OrNull(m.Sent.Chat), rest.OrNull(m.Sent.Phone), rest.OrNull(m.Sent.LID)}
	}
	return b
}

// HashOf returns the hash that compares requests with the same idempotency key. The hashes are stored, so they must not
// change between releases.
func HashOf(m *account.Message) [sha256.Size]byte {
	if m.HashedTexts != nil {
		m = withHashedTexts(*m)
	}

	if m.IsPlain() {
		return sha256.Sum256([]byte(strconv.Itoa(len(m.To)) + ":" + m.To + m.Text))
	}
	whole, err := json.Marshal(m)
	if err != nil {
		panic(err) // m was decoded from JSON
	}
	return sha256.Sum256(whole)
}

// MaxText limits the length of a text in characters, as phones do.
const MaxText = 65536

// plainFields are the fields of the legacy contract. parseContent handles the others.
var plainFields = []string{"to", "message", "cliente_id"}

const (
	missingFields = "Missing required fields: to, message"
	invalidTo     = `to must be a string, such as "5491100000001"`
)

// minNumberDigits is the minimum length of a recipient that is given as a JSON number.
const minNumberDigits = 5

// decodeSend returns the fields of the body of POST /send. The legacy contract fixes the messages for invalid UTF-8 and for a body that
// contains no object at all, so those two have no details.
func decodeSend(req *call.Request) (in map[string]json.RawMessage, rejected call.Response) {
	in, err := jsonbody.Object(req.Body)
	switch {
	case err == nil && !jsonbody.IsEmptyList(req.Body), string(bytes.TrimSpace(req.Body)) == "null":
		return in, rejected
	case errors.Is(err, jsonbody.ErrNotUTF8):
		return nil, req.Reject(codes.InvalidRequest, jsonbody.ErrNotUTF8.Error())
	case !bytes.Contains(req.Body, []byte("{")):
		return nil, req.Reject(codes.InvalidRequest, "Body is not valid JSON")
	}
	return nil, req.Reject(codes.InvalidRequest, req.DescribeBodyError(err))
}

// parseSend parses the fields of POST /send. Field names are case-sensitive, and an integer is accepted in place of a
// string.
func parseSend(req *call.Request, in map[string]json.RawMessage, routeFields ...string) (m account.Message, rejected call.Response) {
	invalid := func(message string) (account.Message, call.Response) {
		return account.Message{}, req.Reject(codes.InvalidRequest, message)
	}
	m.IncludeChat = req.File != nil
	for name := range in {
		m.IncludeChat = m.IncludeChat || slices.Contains(contentFields, name)
	}
	isMissing := func(name string) bool { return jsonbody.IsEmpty(in[name]) }
	var toOK, textOK bool
	switches := takeSwitches(in)
	m.To, toOK = jsonbody.Text(in["to"])
	m.Text, textOK = jsonbody.Text(in["message"])
	needsText := isTextType(in["type"])
	switch {
	case isMissing("to"), needsText && isMissing("message"), strings.TrimSpace(m.To) == "" && toOK,
		in["to"][0] != '"' && len(m.To) < minNumberDigits && toOK:
		for name := range in {
			if !slices.Contains(plainFields, name) && !slices.Contains(contentFields, name) {
				return invalid(missingFields + "; unknown field " + name)
			}
		}
		reason := wrongTypeHint(in)
		if req.File != nil {
			reason = fileNeedsType
		}
		if reason != "" && needsText && !isMissing("to") {
			return invalid(missingFields + " - " + reason)
		}
		return invalid(missingFields)
	case !toOK:
		return invalid(invalidTo)
	case needsText && !textOK:
		return invalid("message must be a string")
	case !needsText && switches.invalid != "": // in a text, it may be a field of the caller's own
		return invalid(switches.invalid + " must be true or false")
	}
	if named, ok := in["cliente_id"]; ok && !matchesCliente(named, req.Cliente) {
		return invalid("cliente_id does not match X-Cliente-Id")
	}
	if m.IncludeChat {
		if invalidContent := parseContent(req, in, &m, routeFields); invalidContent.Status != 0 {
			return account.Message{}, invalidContent
		}
	}
	if !isTooLong(&m) { // limits the work of the conversion
		switches.apply(&m)
	}
	if isTooLong(&m) {
		return account.Message{}, req.Reject(codes.TextTooLong)
	}
	return m, rejected
}

// isTooLong reports whether a message's text or one of its captions exceeds MaxText.
func isTooLong(m *account.Message) bool {
	return utf8.RuneCountInString(m.Text) > MaxText ||
		slices.ContainsFunc(m.Album, func(item account.AlbumItem) bool { return utf8.RuneCountInString(item.Caption) > MaxText })
}

// matchesCliente reports whether a body's cliente_id is empty or equal to c, written as 51, 51.0 or "51".
func matchesCliente(raw json.RawMessage, c ownership.Cliente) bool {
	id, ok := parse.Int(jsonbody.Literal(raw))
	return jsonbody.IsEmpty(raw) || string(raw) == `"null"` || ok && id == int64(c)
}

// shouldFailFast reports whether waiting for READY is pointless, because the store or WhatsApp has been unreachable for
// a while.
func shouldFailFast(snap *account.Snapshot) bool {
	switch snap.LastError.Code {
	case codes.StoreUnavailable.Name, codes.StoreFailed.Name, codes.ConnectFailed.Name, codes.ProxyFailed.Name:
		return snap.State.IsTransitional() && time.Since(snap.Since) >= reconnectGrace
	}
	return false
}

// AwaitReady waits up to ReadyWait for a connecting session to become READY. If ok is false, the caller must return the
// response.
func (h *Handler) AwaitReady(ctx context.Context, req *call.Request, s account.Session) (resp call.Response, ok bool) {
	snap := s.Snapshot()
	if snap.State == account.Ready && !snap.Pending && !snap.Ending { // fast path
		return resp, true
	}
	snap = awaitState(ctx, s, h.ReadyWait, func(snap *account.Snapshot) bool {
		return snap.Ending || !snap.Pending && (snap.State == account.Ready || !snap.State.IsTransitional() || shouldFailFast(snap))
	})
	switch {
	case snap.Ending:
		return call.NotStarted(reasonMoved), false // the next owner may be READY long before ReadyWait ends
	case snap.Pending:
		return call.NotStarted(reasonPending), false
	case snap.State != account.Ready:
		return rejectNotReady(req, snap), false
	}
	return resp, true
}
