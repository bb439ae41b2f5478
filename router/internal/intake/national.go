package intake

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/lib/numberplan"
	"session-manager/node/lib/parse"
	"session-manager/node/lib/phonenumber"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

// Without default_country, the first digits of a number are its country code. This file never changes that, but tells the caller if the
// number would be another one in the account's country. It reads that country only when it may have something to say.

// Accounts answers the questions about an account that a doubtful number raises.
type Accounts struct {
	// Country returns "" if the account's number is unknown.
	Country func(ctx context.Context, c ownership.Cliente) (string, error)
	// HasData reports whether anything is stored about a person.
	HasData func(ctx context.Context, c ownership.Cliente, person address.Chat) (bool, error)
}

var (
	// numberNames are the parameters and fields that hold a number, or a list of them.
	numberNames = []string{
		"to", "chat", "number", "phone", "sender", "numbers", "participants", "mentions", "expected_phone", "ignore", "chats",
	}
	// columnRoutes give each number a result of its own.
	columnRoutes = []string{"POST /outbox/check", "POST /opt-outs"}
	// storingRoutes keep a number, and no later error would show that it matches nobody.
	storingRoutes = []string{"PUT /opt-outs/{number}", "PATCH /session/settings", "POST /webhooks", "PATCH /webhooks/{id}", "POST /keys"}
)

// numberCheck checks the numbers of one request, as the caller wrote them.
type numberCheck struct {
	Accounts
	req call.Request
}

// rejection returns why the request must be rejected, or "".
func (n *numberCheck) rejection(ctx context.Context) (string, error) {
	isAboutData := strings.HasSuffix(n.req.Action.Route, "/contacts/{number}/data")
	hasParenthesis := func(a call.Arg) bool { return strings.Contains(a.Value, "(") }
	if !isAboutData && !bytes.ContainsRune(n.req.Body, '(') && !slices.ContainsFunc(n.req.Args, hasParenthesis) {
		return "", nil
	}

	all, err := n.readings(ctx, func(text string) bool { return isAboutData || phonenumber.LooksNational(text) })
	for _, r := range all {
		if r.IsAmbiguous() {
			return r.Ambiguity().Error(), nil
		}
		if !isAboutData {
			continue
		}
		if misses, err := n.missesPerson(ctx, r); misses || err != nil {
			return "This would miss the person's data. " + r.Advice(), err
		}
	}
	return "", err
}

// missesPerson reports whether a request about a person's data probably means the national reading. A number that isn't valid may have
// data too, such as the caller's own failed sends.
func (n *numberCheck) missesPerson(ctx context.Context, r numberplan.Readings) (bool, error) {
	ctx, cancel := context.WithDeadline(ctx, n.req.Deadline)
	defer cancel()

	hasWritten, err := n.HasData(ctx, n.req.Cliente, address.Of(address.Phone(r.Written)).WithForms())
	if err != nil {
		return false, err
	}
	hasNational, err := n.HasData(ctx, n.req.Cliente, address.Of(address.Phone(r.National)).WithForms())

	if numberplan.IsValid(r.Written) {
		return !hasWritten && hasNational, err
	}
	return !hasWritten || hasNational, err
}

// advise adds the national reading to a response that needs it.
func (n *numberCheck) advise(ctx context.Context, resp *call.Response) {
	var field string
	switch route := n.req.Action.Route; {
	case resp.Status == codes.NotOnWhatsApp.Status && resp.ErrorCode() == codes.NotOnWhatsApp.Name:
		field = "message"
	case resp.Status < http.StatusMultipleChoices && slices.Contains(storingRoutes, route):
		field = "warning"
	case route == "POST /outbox" && bytes.Contains(resp.Body, []byte(`"number_warning":`)):
		field = "number_warning"
	default:
		return
	}

	const maxAdvice = 3
	all, _ := n.readings(ctx, func(string) bool { return true }) // the request has had its effect, so an error costs only the advice
	for _, r := range all[:min(len(all), maxAdvice)] {
		resp.AppendText(field, r.Advice())
	}
}

// readings returns the readings of those wanted numbers that have two.
func (n *numberCheck) readings(ctx context.Context, isWanted func(text string) bool) (all []numberplan.Readings, err error) {
	req := &n.req
	if req.Action.Flags&(call.Cloud|call.Nests) != 0 || slices.Contains(columnRoutes, req.Action.Route) {
		return nil, nil
	}

	body, _ := jsonbody.Object(req.Body) // the handler reports an invalid body
	_, hasCountry := numberplan.Country(jsonbody.Literal(body[countryField(body)]))
	texts := slices.DeleteFunc(numbersIn(req, body), func(text string) bool {
		return !isWanted(text) || phonenumber.HasPlus(text) || strings.Contains(text, "@")
	})
	c := accountOf(req, body)
	if hasCountry || req.Arg(call.Country) != "" || len(texts) == 0 || c == 0 {
		return nil, nil
	}

	ctx, cancel := context.WithDeadline(ctx, req.Deadline)
	defer cancel()
	country, err := n.Country(ctx, c)
	for _, text := range texts {
		if r, ok := numberplan.ReadingsIn(text, country); ok {
			all = append(all, r)
		}
	}
	return all, err
}

// maxNumbers is more than any route accepts.
const maxNumbers = 2048

func numbersIn(req *call.Request, body fields) (texts []string) {
	for _, name := range numberNames {
		if text := req.Arg(name); text != "" {
			texts = append(texts, text)
		}
		texts = append(texts, textsOf(body[name])...)
	}
	return texts[:min(len(texts), maxNumbers)]
}

// accountOf returns the account whose country applies, or 0. For a new key, that is its first one.
func accountOf(req *call.Request, body fields) ownership.Cliente {
	if req.Action.Route != "POST /keys" {
		return req.Cliente
	}

	first, _, _ := strings.Cut(strings.Join(textsOf(body["clientes"]), ","), ",")
	id, _ := parse.Int(strings.TrimSpace(first))
	return ownership.Cliente(id)
}

// textsOf returns a JSON string or number, or those of a list.
func textsOf(raw json.RawMessage) (texts []string) {
	var list []json.RawMessage
	if raw != nil && json.Unmarshal(raw, &list) != nil {
		list = []json.RawMessage{raw}
	}

	for _, item := range list {
		if text, ok := jsonbody.Text(item); ok {
			texts = append(texts, text)
		}
	}
	return texts
}
