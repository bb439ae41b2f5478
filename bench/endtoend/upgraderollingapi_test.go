package endtoend_test

import (
	"crypto/rand"
	"encoding/json"
	"strings"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers"
	"github.com/getkin/kin-openapi/routers/gorillamux"

	"session-manager/bench/testkit/cluster"
)

// loadAPIOf loads the OpenAPI document of a commit, and lets its objects have additional fields.
func (f *fixture) loadAPIOf(commit string) routers.Router {
	text := f.runProgram("git", "show", commit+":router/openapi.yaml")
	text = strings.ReplaceAll(text, "additionalProperties: false", "additionalProperties: true")
	doc, err := openapi3.NewLoader().LoadFromData([]byte(text))
	f.must(err)

	router, err := gorillamux.NewRouter(doc)
	f.must(err)
	return router
}

// request sends a request for the first account, checks its status, and validates the response against the OpenAPI document of the old
// release. It returns the response's fields. For a route or an error that the old release lacks, use mustDo.
func (f *rollingFixture) request(n *cluster.Node, method, path string, body any, want int) (fields object) {
	f.t.Helper()
	response, text := f.roundTrip(n, "", keyedRequest{key: rand.Text(), method: method, path: path, body: body})
	if response.StatusCode != want {
		f.t.Fatalf("%s %s at %s: %s %s, want %d", method, path, n.Name(), response.Status, text, want)
	}

	route, _, err := f.oldAPI.FindRoute(response.Request)
	f.must(err)
	input := &openapi3filter.ResponseValidationInput{
		RequestValidationInput: &openapi3filter.RequestValidationInput{Request: response.Request, Route: route},
		Status:                 response.StatusCode,
		Header:                 response.Header,
		Options:                &openapi3filter.Options{IncludeResponseStatus: true},
	}
	if err := openapi3filter.ValidateResponse(f.t.Context(), input.SetBodyBytes(text)); err != nil {
		f.t.Fatalf("%s %s at %s doesn't match the OpenAPI document of %s: %v", method, path, n.Name(), f.oldRelease, err)
	}

	if len(text) > 0 {
		f.must(json.Unmarshal(text, &fields))
	}
	return fields
}

// ordinaryRequestsWork makes the requests of a client that was written for release 1.0.
func (f *rollingFixture) ordinaryRequestsWork() func(*cluster.Node) {
	c := f.accounts[0].String()
	chat := "/chats/" + f.ana
	stranger := f.addPhone("Leo")
	received := "/messages/" + f.receiveDocument()
	group := f.request(f.Nodes()[0], "POST", "/groups", object{"subject": "Team", "participants": []string{f.ana}}, 201)["id"].(string)

	return func(n *cluster.Node) {
		sent := f.request(n, "POST", "/send", textTo(f.ana, "hola"), 200)["message_id"].(string)
		f.request(n, "PUT", "/messages/"+sent, object{"chat": f.ana, "message": "edited"}, 200)
		f.request(n, "POST", "/send", textTo(group, "hola"), 200)
		f.request(n, "POST", "/send", object{"to": f.ana, "type": "document", "file": inlineFile([]byte(samplePDF), "x.pdf")}, 200)
		f.request(n, "POST", "/send", object{"to": f.ana, "type": "poll", "poll": object{"name": "?", "options": []string{"a", "b"}}}, 200)
		f.request(n, "POST", "/"+c+"/messages", object{"messaging_product": "whatsapp", "to": f.ana, "text": object{"body": "cloud"}}, 200)
		f.request(n, "POST", received+"/reaction", object{"chat": f.ana, "emoji": "👍"}, 200)
		f.request(n, "POST", chat+"/typing", object{"state": "typing"}, 204)
		f.request(n, "POST", "/contacts/check", object{"numbers": []string{f.ana, "12"}}, 200)
		f.request(n, "PUT", "/opt-outs/"+stranger, nil, 200)
		item := f.request(n, "POST", "/outbox", textTo(f.ana, "later", nextWeek(), object{"tag": "later"}), 202)["id"].(string)

		for _, path := range []string{
			"/health", "/cluster", "/overview", "/owners/" + c, "/keys", "/audit", "/webhooks",
			"/status", "/sessions", "/session", "/session/limits", "/profile",
			"/chats", chat + "/messages", "/messages?q=hola", received, "/sends/" + sent, "/labels",
			"/contacts", "/contacts/" + f.ana, "/lids", "/blocklist", "/groups", "/groups/" + group,
			"/outbox", "/outbox/" + item, "/batches", "/batches/later", "/opt-outs",
		} {
			f.request(n, "GET", path, nil, 200)
		}

		f.request(n, "POST", "/send", object{"to": f.ana}, 400)
		f.request(n, "POST", "/send", textTo(stranger, "unwanted"), 403)
		f.request(n, "GET", "/messages/UNKNOWN", nil, 404)

		f.request(n, "DELETE", "/messages/"+sent+"?chat="+f.ana, nil, 200)
		f.request(n, "DELETE", "/outbox/"+item, nil, 200)
		f.request(n, "DELETE", "/opt-outs/"+stranger, nil, 204)
	}
}
