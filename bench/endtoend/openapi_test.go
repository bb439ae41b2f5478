package endtoend_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers"
	"github.com/getkin/kin-openapi/routers/gorillamux"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/cloudapi"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// description is the OpenAPI document. Every answer that tests get by world.say is held against it.
type description struct {
	once sync.Once
	err  error
	text *openapi3.T
	find routers.Router
}

var described description

// read reads the document, once.
func (d *description) read() error {
	d.once.Do(func() {
		for _, kind := range []string{"text/html", "text/javascript", "text/css"} {
			openapi3filter.RegisterBodyDecoder(kind, openapi3filter.FileBodyDecoder)
		}
		text, err := os.ReadFile("../../router/openapi.yaml")
		if err != nil {
			d.err = err
			return
		}
		if d.text, d.err = openapi3.NewLoader().LoadFromData(text); d.err != nil {
			return
		}
		if d.err = d.text.Validate(context.Background()); d.err == nil {
			d.find, d.err = gorillamux.NewRouter(d.text)
		}
	})
	return d.err
}

// check returns what the document does not say of an answer, or of a request that was taken.
func (d *description) check(request *http.Request, said string, response *http.Response, answer []byte) (operationID string, err error) {
	request.Body = io.NopCloser(strings.NewReader(said))
	if said != "" {
		request.Header.Set("Content-Type", "application/json")
	}
	route, part, err := d.find.FindRoute(request)
	if err != nil {
		return "", fmt.Errorf("%s %s is not in the document: %w", request.Method, request.URL.Path, err)
	}
	in := &openapi3filter.RequestValidationInput{
		Request: request, PathParams: part, Route: route,
		Options: &openapi3filter.Options{AuthenticationFunc: openapi3filter.NoopAuthenticationFunc, IncludeResponseStatus: true},
	}
	if err := openapi3filter.ValidateRequest(request.Context(), in); err != nil && response.StatusCode < 300 {
		return "", fmt.Errorf("%s was taken, and the document does not allow it: %w", route.Operation.OperationID, err)
	}
	out := &openapi3filter.ResponseValidationInput{
		RequestValidationInput: in, Status: response.StatusCode, Header: response.Header, Options: in.Options}
	out.SetBodyBytes(bytes.Clone(answer))
	if err := openapi3filter.ValidateResponse(request.Context(), out); err != nil {
		return "", fmt.Errorf("%s answers %d with what the document does not have: %w", route.Operation.OperationID, response.StatusCode, err)
	}
	return route.Operation.OperationID, nil
}

// All operations of the document are asked for at a node that does not own the cliente, and are carried out. Their answers are as it says.
func TestOpenAPIIsWhatNodesDo(t *testing.T) {
	t.Parallel()
	w := begin(t, 1, cluster.Options{Nodes: 2, NodeArgs: []string{cluster.AllowPrivate}})
	w.operations = new(sync.Map)
	c := w.clientes[0]
	n := w.another(c)
	const fresh = ownership.Cliente(90)
	must := func(status int, method, path string, c ownership.Cliente, body any, out any) {
		t.Helper()
		w.ask(n, method, path, c, body, status, out)
	}
	for _, path := range []string{
		"/console/dom.js", "/docs", "/docs/docs.js", "/key",
		"/health", "/livez", "/readyz", "/", "/console.js", "/console.css", "/openapi.yaml", "/metrics", "/cluster", "/owners/N",
		"/sessions", "/session", "/session/settings", "/status", "/passkey", "/webhooks", "/keys", "/audit",
		"/api/session-manager/sessions/sender_N", "/api/whatsapp/N/status",
	} {
		must(200, "GET", path, c, nil, nil)
	}
	must(200, "PATCH", "/session/settings", c, map[string]any{"device_name": "Shop", "proxy": nil}, nil)
	must(204, "POST", "/presence", c, map[string]string{"state": "offline"}, nil)
	must(204, "PUT", "/chats/"+w.ana+"/presence", c, nil, nil)
	must(204, "DELETE", "/chats/"+w.ana+"/presence", c, nil, nil)
	for _, path := range []string{"/connect", "/session/start", "/session/restart"} {
		must(200, "POST", path, c, nil, nil)
	}
	_, err := w.Client().WaitReady(waitCtx(t), c)
	w.must(err)
	var sent struct {
		ID string `json:"message_id"`
	}
	must(200, "POST", "/send", c, map[string]string{"to": "+54 9 11 2222 " + w.ana[9:], "message": "hola"}, &sent)
	must(200, "GET", "/sends/"+sent.ID, c, nil, nil)
	must(200, "GET", "/chats", c, nil, nil)
	must(200, "GET", "/chats/"+w.ana+"/messages", c, nil, nil)
	must(200, "GET", "/contacts/"+w.ana, c, nil, nil)
	must(200, "POST", "/contacts/check", c, map[string]any{"numbers": []string{w.ana, "12"}}, nil)
	must(200, "GET", "/contacts?q=ana&limit=5", c, nil, nil)
	must(404, "GET", "/contacts/"+w.ana+"/picture", c, nil, nil)
	must(200, "GET", "/contacts/"+w.ana+"/about", c, nil, nil)
	must(204, "PUT", "/contacts/"+w.ana+"/block", c, nil, nil)
	must(200, "GET", "/blocklist", c, nil, nil)
	must(204, "DELETE", "/contacts/"+w.ana+"/block", c, nil, nil)

	w.requestMessageRoutes(n, c)
	w.requestGroupRoutes(n, c)
	w.requestCloudRoutes(n, c)
	must(204, "DELETE", "/contacts/"+w.ana+"/data", c, nil, nil)

	var hook struct{ ID string }
	must(201, "POST", "/webhooks", c, map[string]any{"url": "http://127.0.0.1:1/", "events": []string{"message"}}, &hook)
	must(201, "POST", "/webhooks", c, map[string]any{"url": "http://127.0.0.1:1/", "format": "cloud", "secret": "that of a program"}, nil)
	at := "/webhooks/" + hook.ID
	must(200, "GET", at, c, nil, nil)
	must(200, "PATCH", at, c, map[string]any{"enabled": true}, nil)
	must(200, "GET", at+"/deliveries", c, nil, nil)
	for _, what := range []string{"/test", "/rotate-secret", "/redrive", "/pause"} {
		must(200, "POST", at+what, c, nil, nil)
	}
	must(204, "DELETE", at, c, nil, nil)

	must(201, "POST", "/keys", c, map[string]string{"name": "shop", "clientes": "51"}, nil)
	must(204, "DELETE", "/keys/shop", c, nil, nil)
	must(200, "PUT", "/owners/N/target", c, map[string]string{"node": n.Name()}, nil)
	must(200, "DELETE", "/owners/N/target", c, nil, nil)
	must(200, "PUT", "/drains/"+n.Name(), c, nil, nil)
	must(200, "DELETE", "/drains/"+n.Name(), c, nil, nil)

	for _, path := range []string{"/qr-code", "/qr"} {
		testwait.Eventually(t, path+" has a code", func() bool { // WhatsApp replaces the code from time to time
			status, _, err := w.told(n, "GET", path, fresh)
			return err == nil && status == http.StatusOK
		})
	}
	must(200, "POST", "/api/session-manager/sessions/sender_N/qr", fresh, nil, nil)
	_, err = w.Emulator.AddPhone(waitCtx(t), "5491133330000", "Leo")
	w.must(err)
	must(200, "POST", "/pairing-code", fresh, phoneBody{"phone": "5491133330000"}, nil)
	must(409, "POST", "/passkey", fresh, phoneBody{}, nil)
	must(409, "POST", "/passkey/confirm", fresh, nil, nil)

	must(200, "POST", "/session/stop", c, nil, nil)
	must(200, "POST", "/disconnect", c, nil, nil)
	must(200, "POST", "/session/start", c, nil, nil)
	must(200, "POST", "/session/logout", c, nil, nil)
	must(204, "DELETE", "/session", c, nil, nil)

	for path, item := range described.text.Paths.Map() {
		for method, operation := range item.Operations() {
			if _, seen := w.operations.Load(operation.OperationID); !seen && path != "/events" { // which has an answer without end: events_test.go
				t.Errorf("nobody has asked for %s %s", method, path)
			}
		}
	}
}

// requestMessageRoutes requests the routes that refer to an existing message, contact or call.
func (w *world) requestMessageRoutes(n *cluster.Node, c ownership.Cliente) {
	w.t.Helper()
	received, err := w.Emulator.Write(waitCtx(w.t), w.ana, phone.Writing{To: cluster.NumberOf(c), Type: "document",
		File: &phone.Attachment{Data: []byte(samplePDF), Filename: "x.pdf"}})
	w.must(err)
	w.took(c, received)
	w.ask(n, "GET", "/messages/"+received+"/media", c, nil, 200, nil)
	w.ask(n, "POST", "/messages/"+received+"/reaction", c, object{"chat": w.ana, "emoji": "👍"}, 200, nil)
	w.ask(n, "POST", "/chats/"+w.ana+"/read", c, object{"message_ids": []string{received}}, 204, nil)
	w.ask(n, "POST", "/chats/"+w.ana+"/typing", c, object{"state": "typing"}, 204, nil)
	sent := w.send(w.Client(), c, "first").MessageID
	w.ask(n, "PUT", "/messages/"+sent, c, object{"chat": w.ana, "message": "second"}, 200, nil)
	w.ask(n, "DELETE", "/messages/"+sent+"?chat="+w.ana, c, nil, 200, nil)
	w.ask(n, "GET", "/lids", c, nil, 200, nil)
	w.ask(n, "GET", "/lids/"+server.LIDOf(w.ana), c, nil, 200, nil)

	call, err := w.Emulator.Call(waitCtx(w.t), w.ana, phone.Calling{To: cluster.NumberOf(c)})
	w.must(err)
	w.calls(c, 1)
	w.ask(n, "POST", "/calls/"+call.ID+"/reject", c, nil, 204, nil)
}

// requestGroupRoutes creates a group and requests every group route for it.
func (w *world) requestGroupRoutes(n *cluster.Node, c ownership.Cliente) {
	w.t.Helper()
	var group struct{ ID string }
	w.ask(n, "POST", "/groups", c, object{"subject": "Order 4711", "participants": []string{w.ana}}, 201, &group)
	path := "/groups/" + group.ID
	w.ask(n, "GET", "/groups", c, nil, 200, nil)
	w.ask(n, "GET", path, c, nil, 200, nil)
	w.ask(n, "PATCH", path, c, object{"join_approval": true}, 200, nil)
	w.ask(n, "POST", path+"/participants", c, object{"action": "promote", "participants": []string{w.ana}}, 200, nil)

	w.ask(n, "PUT", path+"/picture", c, object{"file": object{"data": sampleJPEG(w.t)}}, 200, nil)
	w.ask(n, "GET", path+"/picture", c, nil, 200, nil)
	w.ask(n, "DELETE", path+"/picture", c, nil, 204, nil)

	applicant := w.addPhone("Eva")
	_, err := w.Emulator.ChangeGroup(waitCtx(w.t), group.ID, server.GroupChange{Join: []string{applicant}})
	w.must(err)
	w.ask(n, "GET", path+"/requests", c, nil, 200, nil)
	w.ask(n, "POST", path+"/requests", c, object{"action": "approve", "participants": []string{applicant}}, 200, nil)

	var link struct{ Code string }
	w.ask(n, "GET", path+"/invite", c, nil, 200, nil)
	w.ask(n, "DELETE", path+"/invite", c, nil, 200, &link)
	w.ask(n, "GET", "/groups/invite/"+link.Code, c, nil, 200, nil)
	w.ask(n, "POST", path+"/leave", c, nil, 204, nil)
	w.ask(n, "POST", "/groups/join", c, object{"code": link.Code}, 200, nil)
}

// requestCloudRoutes requests the routes of the Cloud API. TestCloudFiles covers a successful upload and download.
func (w *world) requestCloudRoutes(n *cluster.Node, c ownership.Cliente) {
	w.t.Helper()
	for _, path := range []string{"/N", "/N/phone_numbers", "/N/message_templates", "/N/subscribed_apps", "/debug_token"} {
		w.ask(n, "GET", path, c, nil, 200, nil)
	}
	w.ask(n, "POST", "/N/messages", c, object{"messaging_product": "whatsapp", "to": w.ana, "text": object{"body": "cloud"}}, 200, nil)
	w.ask(n, "POST", "/N/subscribed_apps", c, nil, 200, nil)
	w.ask(n, "DELETE", "/N/subscribed_apps", c, nil, 200, nil)
	w.ask(n, "POST", "/N", c, object{"webhook_configuration": object{"override_callback_uri": ""}}, 200, nil)

	unknown := "/" + cloudapi.MediaID{Cliente: c, Number: 1 << 20}.String()
	w.ask(n, "POST", "/N/media", c, nil, 400, nil)
	w.ask(n, "GET", unknown+"/content", c, nil, 400, nil)
	w.ask(n, "DELETE", unknown, c, nil, 400, nil)
}
