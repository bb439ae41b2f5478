package router

import (
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"gopkg.in/yaml.v3"

	"session-manager/node/lib/phonenumber"
	"session-manager/router/internal/jsonbody"
)

// object is a part of the OpenAPI document, or of a request.
type object = map[string]any

// sample is a request that is built from the document. It has the keys path, query and body.
type sample object

// Each value of each operation is respelled in the ordinary ways. An exact spelling must have the effect of the clean one, and one that
// needs a guess must get a 400 that names the field.
func TestEveryValueHasOneMeaningInAllSpellings(t *testing.T) {
	t.Parallel()
	var d document
	if err := yaml.Unmarshal(openAPI, &d.root); err != nil {
		t.Fatal(err)
	}

	n := startEffects(t)
	compared := 0
	for path, methods := range d.root["paths"].(object) {
		for method, operation := range methods.(object) {
			compared += n.respell(strings.ToUpper(method)+" "+path, d.samples(operation.(object)))
		}
	}
	if t.Logf("compared %d spellings", compared); compared < 500 {
		t.Error("the document has more values than that")
	}
}

// strictValues have only one spelling: the ID of a JSON-RPC request is opaque, and IDs of accounts are read as in X-Cliente-Id.
var strictValues = []string{
	"POST /mcp .body.id", "POST /keys .body.clientes", "PATCH /keys/{name} .body.clientes", "PATCH /keys/{name} .body.default_cliente_id",
}

// respell tries the spellings of each value in an operation's samples, and returns their number.
func (n *effectsNode) respell(route string, samples []sample) (compared int) {
	rejected := make(map[string]string) // by field; empty once a valid sample has had the field
	for _, s := range samples {
		eachValue("", object(s), func(field string, value any, set func(any)) {
			exact, doubtful := spellingsOf(value)
			if reason, seen := rejected[field]; exact == nil || slices.Contains(strictValues, route+" "+field) || seen && reason == "" {
				return
			}
			clean, want := n.run(route, s)
			if rejected[field] = ""; clean.code == 400 {
				rejected[field] = clean.body
				return
			}

			defer set(value)
			for _, spelling := range exact {
				set(spelling)
				if resp, got := n.run(route, s); got != want {
					n.t.Errorf("%s, %s = %#v: %s\n got %s\nwant %s", route, field, spelling, resp.body, got, want)
				}
			}

			name := field[strings.LastIndexByte(field, '.')+1:]
			for _, spelling := range doubtful {
				set(spelling)
				resp, _ := n.run(route, s)
				isCallersOwn := strings.Contains(resp.header.Get("X-Ignored-Fields"), name)
				if !isCallersOwn && (resp.code != 400 || !strings.Contains(resp.body, name)) {
					n.t.Errorf("%s, %s = %#v: got %d %s, want a 400 that names the field", route, field, spelling, resp.code, resp.body)
				}
			}
			compared += len(exact) + len(doubtful)
		})
	}

	for field, reason := range rejected {
		if reason != "" {
			n.t.Errorf("%s has no valid sample with %s: %s", route, field, reason)
		}
	}
	return compared
}

// run sends a sample, and returns its response and its effects.
func (n *effectsNode) run(route string, s sample) (resp response, effects string) {
	if strings.Contains(route, "/webhooks/") {
		created := n.want(201, "", "POST /webhooks", `{"url":"https://app.example/hook"}`)
		route = strings.Replace(route, "/webhooks/{id}", created.header.Get("Location"), 1)
	}
	for name, value := range s["path"].(object) {
		route = strings.Replace(route, "{"+name+"}", url.PathEscape(textOf(value)), 1)
	}
	query := url.Values{}
	for name, value := range s["query"].(object) {
		query.Set(name, textOf(value))
	}
	var body []byte
	if s["body"] != nil {
		body, _ = json.Marshal(s["body"])
	}

	n.admin.Wait() // a late entry of an earlier request would change GET /audit
	resp = n.do(route+"?"+query.Encode(), string(body))
	effects = fmt.Sprintln(resp.code, resp.header.Get("X-Ignored-Fields"), n.takeEffects())
	if strings.HasPrefix(route, "GET") {
		effects += resp.errorBody()
	}
	return resp, effects
}

func textOf(value any) string {
	encoded, _ := json.Marshal(value)
	return jsonbody.Literal(encoded)
}

// eachValue calls visit for all scalars in an object or a list.
func eachValue(field string, container any, visit func(field string, value any, set func(any))) {
	switch c := container.(type) {
	case object:
		for name, value := range c {
			visit(field+"."+name, value, func(v any) { c[name] = v })
			eachValue(field+"."+name, value, visit)
		}
	case []any:
		for i, value := range c {
			visit(field, value, func(v any) { c[i] = v })
			eachValue(field, value, visit)
		}
	}
}

// spellingsOf returns other ways to write a value.
func spellingsOf(value any) (exact, doubtful []any) {
	text := textOf(value)
	switch v := value.(type) {
	case bool:
		return []any{text, strings.ToUpper(text[:1]) + text[1:], map[bool]int{true: 1}[v]}, []any{"maybe", 2}
	case int:
		return []any{text, text + ".0", json.Number(text + ".0")}, []any{text + "s"}
	case float64:
		return []any{text}, []any{strings.Replace(text, ".", ",", 1)}
	case time.Time:
		local := v.In(time.FixedZone("", -3*3600))
		return []any{
			local.Format("2006-01-02 15:04:05-07:00"), local.Format("2006-01-02T15:04:05.000-0700"), local.Format("2006-01-02T15:04-07:00"),
			v.Unix(), v.UnixMilli(), strconv.FormatInt(v.Unix(), 10),
		}, []any{local.Format(time.DateTime), local.Format(time.DateOnly)}
	case string:
		if phonenumber.IsDigits(v) && strings.HasPrefix(v, "549") {
			return []any{json.Number(v), json.Number(v + ".0"), v + ".0", "+" + v[:2] + " (" + v[2:5] + ") " + v[5:9] + "-" + v[9:]}, nil
		}
	}
	return nil, nil
}
