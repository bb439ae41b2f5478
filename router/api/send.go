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
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *Handler) sendRoutes() []call.Action {
	return []call.Action{
		{Name: "send", Route: "POST /send", Scope: keys.Send, Number: 3, Is: call.Contract | call.Body | call.Slow | call.Keyed | call.Attached,
			Owner: h.Send},
		{Name: "sends", Route: "GET /sends/{id}", Scope: keys.Read, Any: h.Sent},
	}
}

// Send answers POST /send.
func (h *Handler) Send(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	in, refused := decodeSend(q)
	if refused.Status != 0 {
		return refused
	}
	m, refused := parseSend(q, in)
	if refused.Status != 0 {
		return refused
	}
	if m.Choices != nil && q.Arg(call.SharedNumbering) != "" {
		m.Choices.SharedSince = time.Now()
	}
	unused := findUnused(in, &m)
	a := h.send(ctx, q, s, m, unused.rejection)
	a.Ignore(unused.fields)
	return a
}

// send sends a message, and answers once WhatsApp has acknowledged it. If rejection is set, it accepts only a retry.
func (h *Handler) send(ctx context.Context, q *call.Call, s account.Session, m account.Message, rejection string) call.Answer {
	patience, _ := strconv.Atoi(q.Arg(call.Wait)) // in seconds; it was read as a number
	m.BodyHash = hashOf(&m)
	m.Key, m.Patience = q.Key, time.Duration(patience)*time.Second
	if why := cmp.Or(rejection, q.Arg(call.Rejection)); why != "" {
		if a, ok := rejectUnlessRetry(ctx, q, s, account.FindSend{Key: m.Key, BodyHash: m.BodyHash}, why); !ok {
			return a
		}
	}
	send := account.SendMessage{Message: m}
	for {
		if a, ok := h.AwaitReady(ctx, q, s); !ok {
			return a
		}
		var a call.Answer
		switch err := s.Do(ctx, &send); {
		case err == nil:
			a = call.JSON(http.StatusOK, sentOf(&send))
			a.Replayed = send.Sent.Replayed
		case errors.Is(err, account.ErrNotReady) && ctx.Err() == nil:
			continue // the connection dropped after the snapshot was taken; nothing was sent
		case errors.Is(err, account.ErrNotReady):
			return refuseNotReady(q, s.Snapshot())
		default:
			a = refuseSend(q, err)
		}
		return Reported(q, a)
	}
}

// Reported has the owner's node learn when a caller without a key has the answer: then the same body again is another request.
func Reported(q *call.Call, a call.Answer) call.Answer {
	if known := a.NotStarted == "" && (a.Status < 502 || a.Status > 504); known && autokey.Is(q.Key) {
		a.Report = call.Here
	}
	return a
}

// sentBody answers a message that WhatsApp has acknowledged. A request that the first release knew gets no more than it did there.
type sentBody struct {
	OK        bool   `json:"ok"`
	MessageID string `json:"message_id"`
	*sentTo
}

type sentTo struct {
	Timestamp *string `json:"timestamp"`
	Chat      *string `json:"chat"`
	Phone     *string `json:"phone"`
	LID       *string `json:"lid"`
}

func sentOf(m *account.SendMessage) sentBody {
	b := sentBody{OK: true, MessageID: m.Sent.MessageID}
	if m.Named {
		b.sentTo = &sentTo{rest.TimeOrNull(m.Sent.Timestamp), rest.OrNull(m.Sent.Chat), rest.OrNull(m.Sent.Phone), rest.OrNull(m.Sent.LID)}
	}
	return b
}

// hashOf returns the hash by which two requests under one key are compared. That of a plain text is as in the releases before.
func hashOf(m *account.Message) [sha256.Size]byte {
	if m.IsPlain() {
		return sha256.Sum256([]byte(strconv.Itoa(len(m.To)) + ":" + m.To + m.Text))
	}
	whole, err := json.Marshal(m)
	if err != nil {
		panic(err) // it was read from JSON
	}
	return sha256.Sum256(whole)
}

// MaxText is how many characters a text may have. A phone refuses to send more.
const MaxText = 65536

// plainFields are the fields of the first release. A body with others is read by parseContent.
var plainFields = []string{"to", "message", "cliente_id"}

const (
	missingFields = "Missing required fields: to, message"
	notANumber    = `to must be a text, such as "5491100000001"`
)

// leastNumber is how many digits a recipient has at least that is given as a JSON number.
const leastNumber = 5

// decodeSend returns the fields of the body of POST /send. The legacy contract fixes the messages for invalid UTF-8 and for a body that
// contains no object at all, so those two have no details.
func decodeSend(q *call.Call) (in map[string]json.RawMessage, refused call.Answer) {
	in, err := jsonbody.Object(q.Body)
	switch {
	case err == nil, string(bytes.TrimSpace(q.Body)) == "null":
		return in, refused
	case errors.Is(err, jsonbody.ErrNotUTF8):
		return nil, q.Refuse(codes.InvalidRequest, jsonbody.ErrNotUTF8.Error())
	case !bytes.Contains(q.Body, []byte("{")):
		return nil, q.Refuse(codes.InvalidRequest, "Body is not valid JSON")
	}
	return nil, q.Refuse(codes.InvalidRequest, q.DescribeBodyError(err))
}

// parseSend reads the fields of POST /send. Their names are exact: "Message" is not "message". A number stands for its digits.
func parseSend(q *call.Call, in map[string]json.RawMessage) (m account.Message, refused call.Answer) {
	invalid := func(message string) (account.Message, call.Answer) {
		return account.Message{}, q.Refuse(codes.InvalidRequest, message)
	}
	m.Named = q.File != nil
	for name := range in {
		m.Named = m.Named || slices.Contains(contentFields, name)
	}
	isMissing := func(name string) bool {
		return len(in[name]) == 0 || string(in[name]) == "null" || string(in[name]) == `""`
	}
	var toOK, textOK bool
	m.To, toOK = digitsOrText(in["to"])
	m.Text, textOK = digitsOrText(in["message"])
	needsText := saysText(in["type"])
	switch {
	case isMissing("to"), needsText && isMissing("message"), strings.TrimSpace(m.To) == "" && toOK,
		in["to"][0] != '"' && len(m.To) < leastNumber && toOK:
		for name := range in {
			if !slices.Contains(plainFields, name) && !slices.Contains(contentFields, name) {
				return invalid(missingFields + " - there is no field " + name)
			}
		}
		why := notAText(in)
		if q.File != nil {
			why = fileNeedsType
		}
		if why != "" && needsText && !isMissing("to") {
			return invalid(missingFields + " - " + why)
		}
		return invalid(missingFields)
	case !toOK:
		return invalid(notANumber)
	case needsText && !textOK:
		return invalid("message must be a text")
	}
	if named, ok := in["cliente_id"]; ok && !names(named, q.Cliente) {
		return invalid("cliente_id does not match X-Cliente-Id")
	}
	if m.Named {
		if wrong := parseContent(q, in, &m); wrong.Status != 0 {
			return account.Message{}, wrong
		}
	}
	if utf8.RuneCountInString(m.Text) > MaxText { // a caption is one, too
		return account.Message{}, q.Refuse(codes.TextTooLong)
	}
	return m, refused
}

// digitsOrText returns a JSON text, or the digits of an integer.
func digitsOrText(raw json.RawMessage) (string, bool) {
	var value any
	if json.Unmarshal(raw, &value) != nil {
		return "", false
	}
	switch v := value.(type) {
	case string:
		return v, true
	case float64:
		whole, fraction, _ := strings.Cut(string(raw), ".") // some write an integer as 5491100000001.0
		return whole, strings.Trim(whole, "0123456789") == "" && strings.Trim(fraction, "0") == ""
	}
	return "", false
}

// names says whether a body's cliente_id is the cliente: null, or the number, as 51, 51.0 or "51".
func names(raw json.RawMessage, c ownership.Cliente) bool {
	text := strings.Trim(string(raw), `"`)
	number, err := strconv.ParseFloat(text, 64) // exact, as a cliente has 53 bits at most
	return text == "null" || text == "" || err == nil && number == float64(c)
}

// inVain says whether waiting for READY is useless, because the session has been without the credential store or
// a way to WhatsApp for a while.
func inVain(now *account.Snapshot) bool {
	switch now.LastError.Code {
	case codes.StoreUnavailable.Name, codes.StoreFailed.Name, codes.ConnectFailed.Name, codes.ProxyFailed.Name:
		return now.State.Passing() && time.Since(now.Since) >= fresh
	}
	return false
}

// AwaitReady waits while the session is on its way to READY, for ReadyWait at most. If it returns false, it refuses the request.
func (h *Handler) AwaitReady(ctx context.Context, q *call.Call, s account.Session) (a call.Answer, ok bool) {
	now := s.Snapshot()
	if now.State == account.Ready && !now.Pending && !now.Ending { // as nearly always
		return a, true
	}
	now = awaitState(ctx, s, h.ReadyWait, func(now *account.Snapshot) bool {
		return now.Ending || !now.Pending && (now.State == account.Ready || !now.State.Passing() || inVain(now))
	})
	switch {
	case now.Ending:
		return call.NotStarted(hasMoved), false // the next owner may be READY long before ReadyWait is over
	case now.Pending:
		return call.NotStarted(isPending), false
	case now.State != account.Ready:
		return refuseNotReady(q, now), false
	}
	return a, true
}
