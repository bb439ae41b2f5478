package endtoend_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"gopkg.in/yaml.v3"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/phonenumber"
)

// numberRoutes has each route that takes a number, by where it does: in the path (""), in a parameter ("?name"), or in a field, which
// may be a list ("[name").
var numberRoutes = map[string]string{
	"": `GET /chats/{chat}, PATCH /chats/{chat}, DELETE /chats/{chat}, PUT /chats/{chat}/presence, DELETE /chats/{chat}/presence,
		POST /chats/{chat}/read, POST /chats/{chat}/history, POST /chats/{chat}/typing, PUT /chats/{chat}/bot-pause,
		DELETE /chats/{chat}/bot-pause, PUT /chats/{chat}/labels/{id}, DELETE /chats/{chat}/labels/{id}, GET /chats/{chat}/messages,
		DELETE /chats/{chat}/messages, GET /chats/{chat}/deliveries, GET /contacts/{number}, PUT /contacts/{number},
		GET /contacts/{number}/picture, GET /contacts/{number}/business, GET /contacts/{number}/about, PUT /contacts/{number}/block,
		DELETE /contacts/{number}/block, GET /contacts/{number}/data, DELETE /contacts/{number}/data, GET /opt-outs/{number},
		PUT /opt-outs/{number}, DELETE /opt-outs/{number}`,
	"?chat": `GET /messages, GET /messages/{id}, DELETE /messages/{id}, DELETE /messages/{id}/pin, DELETE /messages/{id}/star,
		GET /messages/{id}/media, GET /messages/{id}/order, GET /messages/{id}/transcript`,
	"?to":    "GET /outbox, DELETE /outbox, GET /rejected-sends",
	"?phone": "GET /lids",
	"to":     "POST /send, POST /outbox, POST /messages/{id}/forward",
	"chat": `PUT /messages/{id}, POST /messages/{id}/reaction, POST /messages/{id}/recover, POST /messages/{id}/pin,
		POST /messages/{id}/vote, PUT /messages/{id}/star`,
	"phone":          "POST /pairing-code",
	"expected_phone": "PATCH /session/settings",
	"[numbers":       "POST /contacts/check, POST /opt-outs",
	"[participants":  "POST /groups, POST /groups/{id}/participants, POST /groups/{id}/requests",
	"[ignore":        "POST /webhooks, PATCH /webhooks/{id}",
	"[to":            "POST /stories",
	"[chats":         "POST /keys",
}

// otherNumberRoutes are the routes that treat an ambiguous number differently.
var otherNumberRoutes = map[string]string{
	"POST /{id}/messages":     "takes the national reading",
	"POST /outbox/check":      "gives a verdict",
	"POST /link/pairing-code": "its page asks for the country code",
}

var commas = regexp.MustCompile(`,\s+`)

// linkNumber links a new account to a number.
func (f *fixture) linkNumber(number string) *outboxFixture {
	a := &outboxFixture{fixture: f, c: newAccountID(), node: f.runningNode()}
	_, err := cluster.Pair(waitCtx(f.t), f.Client(), f.Emulator, a.c, number)
	f.must(err)
	return a
}

// requestWith returns the response to a request that has a number in its place.
func (f *outboxFixture) requestWith(route, place, number string) string {
	method, path, _ := strings.Cut(route, " ")
	path = strings.NewReplacer("{chat}", url.PathEscape(number), "{number}", url.PathEscape(number), "{id}", "3EB0AA").Replace(path)

	body := map[string]object{
		"/send": {"message": "a"}, "/outbox": {"message": "a"}, "/stories": {"message": "a"}, "/keys": {"clientes": f.c.String()},
	}[path]
	if body == nil {
		body = object{}
	}
	switch name := strings.TrimLeft(place, "?["); cmp.Or(place, "/")[0] {
	case '/':
		return f.respond(method, path, nil)
	case '?':
		return f.respond(method, path+place+"="+url.QueryEscape(number), nil)
	case '[':
		body[name] = []string{number}
	default:
		body[name] = number
	}
	return f.respond(method, path, body)
}

// respond returns the body of a response with any status. It skips the OpenAPI document, which describes only the usual spellings.
func (f *outboxFixture) respond(method, path string, body any) string {
	response, err := f.node.Client().Do(waitCtx(f.t), method, path, f.c, body)
	if rejection, ok := errors.AsType[*cluster.APIError](err); ok {
		return rejection.Message
	}
	if !errors.As(err, new(*json.SyntaxError)) { // a 204 has no body
		f.must(err)
	}
	return response
}

func TestOneSpellingMeansOnePerson(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startClusterWith(t, 0, oneNode(cluster.SQLite), "")

	// Each spelling is also a valid number in another country.
	for code, spelling := range map[string]string{
		"55": "(51) 96123-4567", "52": "(474) 123 4567", "1": "(479) 234-5678", "57": "(322) 2345678", "54": "(362) 423-4567",
		"49": "(1512) 3456789", "90": "(535) 123 45 67",
	} {
		digits := phonenumber.Normalize(spelling)
		national := code + digits
		a := f.linkNumber(national[:len(national)-1] + "0")
		_, err := f.Emulator.AddPhone(waitCtx(t), national, "Patient")
		f.must(err)

		cloudText := object{"messaging_product": "whatsapp", "to": spelling, "text": object{"body": "hello"}}
		a.wantIn("POST", "/N/messages", cloudText, 200, `"wa_id":"`+national)
		a.wantIn("POST", "/send", textTo(spelling, "hello", object{"default_country": code}), 200, "message_id")

		for place, routes := range numberRoutes {
			for _, route := range commas.Split(routes, -1) {
				if got := a.requestWith(route, place, spelling); !strings.Contains(got, "write +"+national+" or +"+digits) {
					t.Errorf("%s with %s: %s", route, spelling, got)
				}
				for _, full := range []string{"+" + code + " " + spelling, code + " " + digits} {
					if got := a.requestWith(route, place, full); strings.Contains(got, "write +") {
						t.Errorf("%s with %s: %s", route, full, got)
					}
				}
			}
		}
	}
}

func TestEveryRouteThatTakesANumberIsListed(t *testing.T) {
	t.Parallel()
	isListed := make(map[string]bool)
	for _, routes := range numberRoutes {
		for _, route := range commas.Split(routes, -1) {
			isListed[route] = true
		}
	}

	var spec map[string]any
	text, err := os.ReadFile("../../router/openapi.yaml")
	if err := cmp.Or(err, yaml.Unmarshal(text, &spec)); err != nil {
		t.Fatal(err)
	}

	const names = `to|chats?|numbers?|\w*phones?|participants|recipients?|mentions|ignore`
	takesNumber := regexp.MustCompile(`[\[ ](name:)?(` + names + `)(:map| (required|schema):)`)
	for path, item := range spec["paths"].(map[string]any) {
		item := item.(map[string]any)
		for method, operation := range item {
			operation, ok := operation.(map[string]any)
			route := strings.ToUpper(method) + " " + path
			if !ok || otherNumberRoutes[route] != "" {
				continue
			}

			input := fmt.Sprint(withoutReferences(spec, []any{item["parameters"], operation["parameters"], operation["requestBody"]}))
			if found := takesNumber.FindString(input); isListed[route] != (found != "") {
				t.Errorf("%s: listed %v, but its specification has %q", route, isListed[route], found)
			}
		}
	}
}

// withoutReferences replaces each $ref in a part of the specification.
func withoutReferences(spec map[string]any, part any) any {
	switch part := part.(type) {
	case []any:
		for i := range part {
			part[i] = withoutReferences(spec, part[i])
		}
	case map[string]any:
		if reference, ok := part["$ref"].(string); ok {
			target := spec
			for _, name := range strings.Split(reference, "/")[1:] {
				target = target[name].(map[string]any)
			}
			return withoutReferences(spec, target)
		}
		for name := range part {
			part[name] = withoutReferences(spec, part[name])
		}
	}
	return part
}

func TestNumberWithoutItsCountryCodeIsPointedOut(t *testing.T) {
	t.Parallel()
	a := startClusterWith(t, 0, oneNode(cluster.SQLite), "").linkNumber("5511961230000")
	const bare = "11961234567"
	const advice = "write +55" + bare

	a.wantIn("DELETE", "/contacts/"+bare+"/data", nil, 400, advice)
	a.wantIn("POST", "/send", textTo(bare, "hello"), 404, advice)
	a.wantIn("GET", "/search?q=55"+bare, nil, 200, "rejected_sends")
	a.wantIn("POST", "/outbox", textTo(bare, "hello", nextWeek()), 202, advice)
	a.wantIn("PUT", "/opt-outs/"+bare, nil, 200, advice)
	a.wantIn("POST", "/opt-outs", object{"numbers": []string{"51 96123-4567"}}, 200, "write +5551961234567")
	a.wantIn("PATCH", "/session/settings", object{"expected_phone": bare}, 200, advice)
	a.wantIn("POST", "/webhooks", object{"url": "http://hook.invalid", "ignore": []string{bare}}, 201, advice)
	a.wantIn("POST", "/keys", object{"name": "a", "clientes": a.c.String(), "scopes": "read", "chats": []string{bare}}, 201, advice)
	a.call("DELETE", "/contacts/"+bare+"/data", nil, 204, nil) // there is something to erase now

	a.call("DELETE", "/contacts/51961230002/data", nil, 204, nil) // neither reading has data
	for _, digits := range []string{bare, "51961230002"} {
		a.enqueue(textTo("55"+digits, "hello", nextWeek()))
		a.wantIn("DELETE", "/contacts/"+digits+"/data", nil, 400, "write +55"+digits)
	}

	_, err := a.Emulator.AddPhone(waitCtx(t), "51961230001", "Peruvian")
	a.must(err)
	a.wantIn("POST", "/send", textTo("51 961-230-001", "hello (again)"), 200, "message_id")

	if got := a.call("POST", "/send", textTo(strings.Repeat("x", 900_000), "a"), 400, nil); len(got) > 500 {
		t.Errorf("the error has %d bytes", len(got))
	}
}

func TestConsoleReadsNumbersInTheAccountsCountry(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	a := startClusterWith(t, 0, oneNode(cluster.SQLite), "").linkNumber("5511961230000")
	const patient = "5551961234567"
	_, err := a.Emulator.AddPhone(waitCtx(t), patient, "Patient")
	a.must(err)

	b := a.browse(a.node, "/#/accounts/"+a.c.String()+"/inbox")
	b.run(chromedp.Click("#new-chat"), chromedp.SendKeys("#to", "51 96123-4567"))
	b.waitText("inbox", "Understood as +"+patient)
	b.run(chromedp.SendKeys("#to", kb.Enter), chromedp.SendKeys("#reply", "now"+kb.Enter))
	a.must(a.WaitShownOnce(waitCtx(t), patient, "now"))

	b.open("/accounts/" + a.c.String() + "/outbox")
	b.run(chromedp.Click("#schedule"), chromedp.SendKeys("dialog [name=to]", "51961234567"))
	b.clickButton("dialog", "+"+patient)
	b.run(chromedp.SendKeys("dialog [name=message]", "queued"), chromedp.Click("dialog [type=submit]"))
	a.must(a.WaitShownOnce(waitCtx(t), patient, "queued"))

	b.open("/accounts/" + a.c.String() + "/optouts")
	b.run(chromedp.Click("#add-opt-outs"), chromedp.SendKeys("dialog textarea", "51 96123-4567"+kb.Enter+"51961234568"))
	b.run(chromedp.Click("dialog [type=submit]"))
	b.clickButton("dialog", "+51961234568")
	b.run(chromedp.Click("dialog [type=submit]"))
	a.waitBody(a.c, "/opt-outs", `"`+patient, `"51961234568`)
}
