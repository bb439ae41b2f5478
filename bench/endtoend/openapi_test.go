package endtoend_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers"
	"github.com/getkin/kin-openapi/routers/gorillamux"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/eventschema"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/cloudapi"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// apiSpec is the OpenAPI document. fixture.doBody validates every response against it.
type apiSpec struct {
	once   sync.Once
	err    error
	doc    *openapi3.T
	router routers.Router
}

var spec apiSpec

// load loads the document on the first call.
func (s *apiSpec) load() error {
	s.once.Do(func() {
		for _, kind := range []string{"text/html", "text/javascript", "text/css", "text/csv"} { // the default for CSV accepts only commas
			openapi3filter.RegisterBodyDecoder(kind, openapi3filter.FileBodyDecoder)
		}
		text, err := os.ReadFile("../../router/openapi.yaml")
		if err != nil {
			s.err = err
			return
		}
		if s.doc, s.err = openapi3.NewLoader().LoadFromData(text); s.err != nil {
			return
		}
		s.router, s.err = gorillamux.NewRouter(s.doc)
	})
	return s.err
}

func TestOpenAPIDocumentIsValid(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	doc, err := openapi3.NewLoader().LoadFromFile("../../router/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}

	if err := doc.Validate(t.Context()); err != nil {
		t.Error(err)
	}
}

// check validates a response and, if the response is a success, its request. It returns the ID of the operation.
func (s *apiSpec) check(request *http.Request, requestBody string, response *http.Response,
	responseBody []byte,
) (operationID string, err error) {
	request.Body = io.NopCloser(strings.NewReader(requestBody))
	if requestBody != "" {
		request.Header.Set("Content-Type", "application/json")
	}
	route, params, err := s.router.FindRoute(request)
	if err != nil {
		return "", fmt.Errorf("%s %s is not in the OpenAPI document: %w", request.Method, request.URL.Path, err)
	}
	in := &openapi3filter.RequestValidationInput{
		Request: request, PathParams: params, Route: route,
		Options: &openapi3filter.Options{AuthenticationFunc: openapi3filter.NoopAuthenticationFunc, IncludeResponseStatus: true},
	}
	if err := openapi3filter.ValidateRequest(request.Context(), in); err != nil && response.StatusCode < 300 {
		return "", fmt.Errorf("%s: the node accepted a request that the OpenAPI document doesn't allow: %w", route.Operation.OperationID, err)
	}
	out := &openapi3filter.ResponseValidationInput{
		RequestValidationInput: in, Status: response.StatusCode, Header: response.Header, Options: in.Options}
	out.SetBodyBytes(bytes.Clone(responseBody))
	if err := openapi3filter.ValidateResponse(request.Context(), out); err != nil {
		return "", fmt.Errorf("%s: the %d response doesn't match the OpenAPI document: %w", route.Operation.OperationID, response.StatusCode, err)
	}

	var body any
	documented := cmp.Or(route.Operation.Responses.Status(response.StatusCode), route.Operation.Responses.Default())
	if media := documented.Value.Content["application/json"]; media != nil && json.Unmarshal(responseBody, &body) == nil {
		if fields := eventschema.UndocumentedFields(media.Schema, body); len(fields) > 0 {
			return "", fmt.Errorf("%s: the %d response has the undocumented fields %q", route.Operation.OperationID, response.StatusCode, fields)
		}
	}
	return route.Operation.OperationID, nil
}

// The test requests every operation in the OpenAPI document at a node that doesn't own the account, and validates the
// responses.
func TestOpenAPIIsWhatNodesDo(t *testing.T) {
	t.Parallel()
	if t.Name() != quickOpenAPITest {
		t.Fatal("quickOpenAPITest must name this test, or the quick tier skips it")
	}

	f := startCluster(t, 1, cluster.Options{Nodes: 2,
		NodeArgs: []string{cluster.AllowPrivate, cluster.FilesPrivate, startTranscriber(t).flag}})
	f.operations = new(sync.Map)
	c := f.accounts[0]
	n := f.nonOwner(c)
	const fresh = ownership.Cliente(90)
	must := func(status int, method, path string, c ownership.Cliente, body any, out any) {
		t.Helper()
		f.mustDo(n, method, path, c, body, status, out)
	}
	for _, path := range []string{
		"/console/base.css", "/docs", "/docs/docs.js", "/manual", "/manual/sending.md", "/llms.txt", "/key", "/clients/session_manager.py",
		"/health", "/livez", "/readyz", "/", "/console.js", "/console.css", "/openapi.yaml", "/metrics", "/cluster", "/owners/N",
		"/sessions", "/session", "/session/settings", "/session/plan", "/status", "/passkey", "/webhooks", "/keys", "/audit",
		"/api/session-manager/sessions/sender_N", "/api/whatsapp/N/status",
	} {
		must(200, "GET", path, c, nil, nil)
	}
	must(200, "POST", "/mcp", c, map[string]any{"jsonrpc": "2.0", "id": 1, "method": "tools/list"}, nil)
	must(200, "PATCH", "/session/plan", c, map[string]any{"max_new_chats_per_day": 100_000}, nil)
	must(200, "PATCH", "/session/settings", c, map[string]any{"device_name": "Shop", "label": "Sales", "proxy": nil}, nil)
	must(204, "POST", "/presence", c, map[string]string{"state": "offline"}, nil)
	must(204, "PUT", "/chats/"+f.ana+"/presence", c, nil, nil)
	must(204, "DELETE", "/chats/"+f.ana+"/presence", c, nil, nil)
	for _, path := range []string{"/connect", "/session/start", "/session/restart"} {
		must(200, "POST", path, c, nil, nil)
	}
	_, err := f.Client().WaitReady(waitCtx(t), c)
	f.must(err)
	var sent struct {
		ID string `json:"message_id"`
	}
	must(200, "POST", "/send", c, map[string]string{"to": "+54 9 11 2222 " + f.ana[9:], "message": "hola"}, &sent)
	must(200, "GET", "/sends/"+sent.ID+"?times=true", c, nil, nil)
	must(200, "GET", "/chats", c, nil, nil)
	must(200, "GET", "/chats?q=ana&unread=true", c, nil, nil)
	must(200, "GET", "/messages/"+sent.ID+"?chat="+f.ana, c, nil, nil)
	must(404, "GET", "/messages/UNKNOWN", c, nil, nil)
	must(200, "GET", "/messages?since=2020-01-01T00:00:00Z&chat="+f.ana, c, nil, nil)
	must(400, "GET", "/messages?q=...", c, nil, nil)
	must(200, "GET", "/chats/"+f.ana+"/messages", c, nil, nil)
	must(200, "GET", "/contacts/"+f.ana, c, nil, nil)
	must(200, "POST", "/outbox/check", c, object{"to": []string{f.ana, "12"}, "forecast": object{"items": 2}}, nil)
	must(200, "POST", "/contacts/check", c, map[string]any{"numbers": []string{f.ana, "12"}}, nil)
	must(200, "GET", "/contacts?q=ana&limit=5", c, nil, nil)
	must(404, "GET", "/contacts/"+f.ana+"/picture", c, nil, nil)
	must(200, "GET", "/contacts/"+f.ana+"/about", c, nil, nil)
	must(204, "PUT", "/contacts/"+f.ana+"/block", c, nil, nil)
	must(200, "GET", "/blocklist", c, nil, nil)
	must(204, "DELETE", "/contacts/"+f.ana+"/block", c, nil, nil)

	f.requestMessageRoutes(n, c)
	f.requestGroupRoutes(n, c)
	f.requestChannelRoutes(n, c)
	f.requestCommunityRoutes(n, c)
	f.requestCloudRoutes(n, c)
	f.requestStoryRoutes(n, c)
	f.requestOutboxRoutes(n, c)
	f.requestHistoryRoutes(n, c)
	must(200, "GET", "/messages/"+f.receiveCart(c, f.ana, "", server.CartItem{Name: "Tea", Quantity: 1})+"/order", c, nil, nil)
	must(200, "PATCH", "/session/settings", c, object{"transcription": "auto"}, nil)
	must(200, "GET", transcriptPath(f.receive(c, f.ana, spokenNote(cluster.NumberOf(c), 1))), c, nil, nil)
	f.requestChatStateRoutes(n, c)
	f.requestProfileRoutes(n, c)
	must(200, "GET", "/contacts/"+f.ana+"/data", c, nil, nil)
	must(204, "DELETE", "/contacts/"+f.ana+"/data", c, nil, nil)

	var hook struct{ ID string }
	must(201, "POST", "/webhooks", c, map[string]any{"url": "http://127.0.0.1:1/", "events": []string{"message"}}, &hook)
	must(201, "POST", "/webhooks", c, map[string]any{"url": "http://127.0.0.1:1/", "format": "cloud", "secret": "that of a program"}, nil)
	hookPath := "/webhooks/" + hook.ID
	must(200, "GET", hookPath, c, nil, nil)
	must(200, "PATCH", hookPath, c, map[string]any{"enabled": true}, nil)
	must(200, "GET", hookPath+"/attempts", c, nil, nil)
	must(200, "GET", hookPath+"/deliveries", c, nil, nil)
	must(200, "POST", "/send", c, object{"to": f.ana, "message": "hola"}, &sent)
	must(200, "GET", "/chats/"+f.ana+"/deliveries?message_id="+sent.ID, c, nil, nil)
	for _, what := range []string{"/test", "/rotate-secret", "/redrive", "/pause"} {
		must(200, "POST", hookPath+what, c, nil, nil)
	}
	must(204, "DELETE", hookPath, c, nil, nil)

	must(201, "POST", "/keys", c, map[string]string{"name": "shop", "clientes": "51"}, nil)
	must(200, "PATCH", "/keys/shop", c, map[string]string{"clientes": "51,52"}, nil)
	must(200, "POST", "/keys/shop/rotate-secret", c, nil, nil)
	must(200, "GET", "/keys/shop", c, nil, nil)
	must(204, "DELETE", "/keys/shop", c, nil, nil)
	must(200, "PUT", "/owners/N/target", c, map[string]string{"node": n.Name()}, nil)
	f.waitBodyAt(n, "/cluster", `"pinned"`)
	must(200, "GET", "/cluster", 0, nil, nil)
	must(200, "DELETE", "/owners/N/target", c, nil, nil)
	must(200, "PUT", "/drains/"+n.Name(), c, nil, nil)
	must(200, "DELETE", "/drains/"+n.Name(), c, nil, nil)
	must(200, "GET", "/overview", c, nil, nil)
	must(200, "GET", "/overview?limit=1", 0, nil, nil)
	must(200, "GET", "/usage?by=day", 0, nil, nil)
	must(200, "GET", "/cluster/missing", c, nil, nil)
	must(404, "DELETE", "/cluster/missing/"+n.Name(), c, nil, nil)

	for _, path := range []string{"/qr-code", "/qr", "/session/qr"} {
		testwait.Eventually(t, path+" to return a code", func() bool { // WhatsApp replaces the code periodically
			status, _, err := f.do(n, "GET", path, fresh)
			return err == nil && status == http.StatusOK
		})
	}
	must(200, "POST", "/api/session-manager/sessions/sender_N/qr", fresh, nil, nil)
	_, err = f.Emulator.AddPhone(waitCtx(t), "5491133330000", "Leo")
	f.must(err)
	must(200, "POST", "/pairing-code", fresh, phoneBody{"phone": "5491133330000"}, nil)
	f.requestLinkRoutes(n, fresh, "5491133330000")
	must(404, "POST", "/chatwoot/51/unknown", 0, object{"event": "conversation_updated"}, nil)
	must(409, "POST", "/passkey", fresh, phoneBody{}, nil)
	must(409, "POST", "/passkey/confirm", fresh, nil, nil)

	must(200, "POST", "/session/stop", c, nil, nil)
	must(200, "POST", "/disconnect", c, nil, nil)
	must(200, "POST", "/session/start", c, nil, nil)
	must(200, "POST", "/session/logout", c, nil, nil)
	must(204, "DELETE", "/session", c, nil, nil)

	for path, item := range spec.doc.Paths.Map() {
		for method, operation := range item.Operations() {
			if _, seen := f.operations.Load(operation.OperationID); !seen && path != "/events" { // an endless stream; see events_test.go
				t.Errorf("the test doesn't request %s %s", method, path)
			}
		}
	}
}

// The document lists the fields of a message once for POST /send and once for POST /outbox, so a new field can be missed in one.
func TestOpenAPIOutboxTakesEveryFieldOfSend(t *testing.T) {
	t.Parallel()
	if err := spec.load(); err != nil {
		t.Fatal(err)
	}
	schemas := spec.doc.Components.Schemas
	fields := func(name string) []string {
		var names []string
		for _, part := range append(slices.Clone(schemas[name].Value.AllOf), schemas[name]) {
			names = slices.AppendSeq(names, maps.Keys(part.Value.Properties))
		}
		return names
	}
	kinds := []string{"FileForm"}
	for _, request := range schemas["SendRequest"].Value.AnyOf {
		kinds = append(kinds, strings.TrimPrefix(request.Ref, "#/components/schemas/Send"))
	}
	for _, kind := range kinds {
		if schemas["Outbox"+kind] == nil {
			t.Errorf("the schema Outbox%s is missing", kind)
			continue
		}
		got, want := fields("Outbox"+kind), append(fields("Send"+kind), "send_at", "expires_at", "tag")
		slices.Sort(got)
		slices.Sort(want)
		if got = slices.Compact(got); !slices.Equal(got, want) { // the outbox narrows to, because it takes no channel
			t.Errorf("Outbox%s has the fields %q, want %q", kind, got, want)
		}
	}
}

// requestMessageRoutes requests the routes that refer to an existing message, contact or call.
func (f *fixture) requestMessageRoutes(n *cluster.Node, c ownership.Cliente) {
	f.t.Helper()
	received, err := f.Emulator.Write(waitCtx(f.t), f.ana, phone.SendRequest{To: cluster.NumberOf(c), Type: "document",
		File: &phone.Attachment{Data: []byte(samplePDF), Filename: "x.pdf"}})
	f.must(err)
	f.waitAcked(c, received)
	f.mustDo(n, "GET", "/messages/"+received+"/media", c, nil, 200, nil)
	f.mustDo(n, "POST", "/messages/"+received+"/reaction", c, object{"chat": f.ana, "emoji": "👍"}, 200, nil)
	f.mustDo(n, "POST", "/chats/"+f.ana+"/read", c, object{"message_ids": []string{received}}, 204, nil)
	f.mustDo(n, "POST", "/chats/"+f.ana+"/typing", c, object{"state": "typing"}, 204, nil)
	f.mustDo(n, "PUT", "/chats/"+f.ana+"/bot-pause", c, object{"minutes": 5}, 200, nil)
	f.mustDo(n, "DELETE", "/chats/"+f.ana+"/bot-pause", c, nil, 204, nil)
	f.mustDo(n, "POST", "/messages/"+received+"/forward", c, object{"to": f.ana, "chat": f.ana}, 200, nil)
	f.mustDo(n, "POST", "/messages/"+received+"/pin", c, object{"chat": f.ana, "seconds": 86400}, 200, nil)
	f.mustDo(n, "DELETE", "/messages/"+received+"/pin?chat="+f.ana, c, nil, 200, nil)
	poll := f.sendVia(n, "POST", "/send", c, object{"to": f.ana, "type": "poll", "poll": object{"name": "?", "options": []string{"a", "b"}}})
	f.mustDo(n, "POST", "/messages/"+poll+"/vote", c, object{"chat": f.ana, "options": []string{"a"}}, 200, nil)
	sent := f.send(f.Client(), c, "first").MessageID
	f.mustDo(n, "PUT", "/messages/"+sent, c, object{"chat": f.ana, "message": "second"}, 200, nil)
	f.mustDo(n, "DELETE", "/messages/"+sent+"?chat="+f.ana, c, nil, 200, nil)
	f.mustDo(n, "GET", "/lids", c, nil, 200, nil)
	f.mustDo(n, "GET", "/lids/"+server.LIDOf(f.ana), c, nil, 200, nil)

	call, err := f.Emulator.Call(waitCtx(f.t), f.ana, phone.CallRequest{To: cluster.NumberOf(c)})
	f.must(err)
	f.waitCallEvents(c, 1)
	f.mustDo(n, "POST", "/calls/"+call.ID+"/reject", c, nil, 204, nil)
}

// requestGroupRoutes creates a group and requests every group route for it.
func (f *fixture) requestGroupRoutes(n *cluster.Node, c ownership.Cliente) {
	f.t.Helper()
	var group struct{ ID string }
	f.mustDo(n, "POST", "/groups", c, object{"subject": "Order 4711", "participants": []string{f.ana}}, 201, &group)
	path := "/groups/" + group.ID
	f.mustDo(n, "GET", "/groups", c, nil, 200, nil)
	f.mustDo(n, "GET", path, c, nil, 200, nil)
	f.mustDo(n, "PATCH", path, c, object{"join_approval": true}, 200, nil)
	f.mustDo(n, "POST", path+"/participants", c, object{"action": "promote", "participants": []string{f.ana}}, 200, nil)

	f.mustDo(n, "PUT", path+"/picture", c, object{"file": object{"data": sampleJPEG(f.t)}}, 200, nil)
	f.mustDo(n, "GET", path+"/picture", c, nil, 200, nil)
	f.mustDo(n, "DELETE", path+"/picture", c, nil, 204, nil)

	applicant := f.addPhone("Eva")
	_, err := f.Emulator.ChangeGroup(waitCtx(f.t), group.ID, server.GroupChange{Join: []string{applicant}})
	f.must(err)
	f.mustDo(n, "GET", path+"/requests", c, nil, 200, nil)
	f.mustDo(n, "POST", path+"/requests", c, object{"action": "approve", "participants": []string{applicant}}, 200, nil)

	var link struct{ Code string }
	f.mustDo(n, "GET", path+"/invite", c, nil, 200, nil)
	f.mustDo(n, "DELETE", path+"/invite", c, nil, 200, &link)
	f.mustDo(n, "GET", "/groups/invite/"+link.Code, c, nil, 200, nil)
	f.mustDo(n, "POST", path+"/leave", c, nil, 204, nil)
	f.mustDo(n, "POST", "/groups/join", c, object{"code": link.Code}, 200, nil)
}

// requestOutboxRoutes requests the routes of the outbox, the opt-out list and the limits.
func (f *fixture) requestOutboxRoutes(n *cluster.Node, c ownership.Cliente) {
	f.t.Helper()
	f.mustDo(n, "GET", "/session/outages", c, nil, 200, nil)
	f.mustDo(n, "GET", "/session/limits", c, nil, 200, nil)
	f.mustDo(n, "PATCH", "/session/settings", c, object{
		"outbox_pace_ms": 0, "new_chats_per_day": 50, "opt_out_keywords": []string{"stop"}, "opt_in_keywords": []string{"start"},
		"opt_out_reply": "OK", "sending_hours": object{
			"from": "00:00", "to": "24:00", "timezone": "UTC", "days": []string{"mon", "tue", "wed", "thu", "fri", "sat", "sun"}},
	}, 200, nil)
	f.mustDo(n, "GET", "/session/limits", c, nil, 200, nil)

	var sent, failed, later cluster.OutboxItem
	tomorrow := time.Now().Add(24 * time.Hour)
	f.mustDo(n, "POST", "/outbox", c, object{"to": f.ana, "message": "now"}, 202, &sent)
	f.mustDo(n, "POST", "/outbox", c, object{"to": "5491199999999", "message": "not on WhatsApp"}, 202, &failed)
	f.mustDo(n, "POST", "/outbox", c, object{"to": f.ana, "type": "location", "latitude": 1, "longitude": 2,
		"send_at": tomorrow, "expires_at": tomorrow.Add(time.Hour), "tag": "later"}, 202, &later)
	testwait.Eventually(f.t, "the due items to finish", func() bool {
		f.mustDo(n, "GET", "/outbox/"+sent.ID, c, nil, 200, &sent)
		f.mustDo(n, "GET", "/outbox/"+failed.ID, c, nil, 200, &failed)
		return sent.State == "sent" && failed.State == "failed"
	})
	f.mustDo(n, "GET", "/outbox?limit=1&cursor="+sent.ID, c, nil, 200, nil)
	f.mustDo(n, "GET", "/outbox?state=queued&tag=later", c, nil, 200, nil)
	f.mustDo(n, "DELETE", "/outbox/"+sent.ID, c, nil, 409, nil)
	f.mustDo(n, "DELETE", "/outbox/"+later.ID, c, nil, 200, nil)
	f.mustDo(n, "GET", "/batches", c, nil, 200, nil)
	f.mustDo(n, "GET", "/batches/later", c, nil, 200, nil)
	f.mustDo(n, "PATCH", "/batches/later", c, object{"paused": true}, 200, nil)
	f.mustDo(n, "DELETE", "/outbox?tag=later", c, nil, 200, nil)

	f.mustDo(n, "PUT", "/opt-outs/"+f.ana, c, nil, 200, nil)
	f.mustDo(n, "GET", "/opt-outs", c, nil, 200, nil)
	f.mustDo(n, "GET", "/search?q="+f.ana, c, nil, 200, nil)
	f.mustDo(n, "GET", "/rejected-sends", c, nil, 200, nil)
	f.mustDo(n, "GET", "/opt-outs/"+f.ana, c, nil, 200, nil)
	f.mustDo(n, "POST", "/opt-outs", c, object{"numbers": []string{f.ana, "12"}}, 200, nil)
	f.mustDo(n, "POST", "/send", c, object{"to": f.ana, "message": "unwanted"}, 403, nil)
	f.mustDo(n, "POST", "/outbox", c, object{"to": f.ana, "message": "unwanted"}, 403, nil)
	f.mustDo(n, "DELETE", "/opt-outs/"+f.ana, c, nil, 204, nil)
}

// requestCloudRoutes requests the routes of the Cloud API. TestCloudAPIFiles covers a successful upload and download.
func (f *fixture) requestCloudRoutes(n *cluster.Node, c ownership.Cliente) {
	f.t.Helper()
	for _, path := range []string{"/N", "/N/phone_numbers", "/N/message_templates", "/N/subscribed_apps", "/debug_token"} {
		f.mustDo(n, "GET", path, c, nil, 200, nil)
	}
	f.mustDo(n, "POST", "/N/messages", c, object{"messaging_product": "whatsapp", "to": f.ana, "text": object{"body": "cloud"}}, 200, nil)
	f.mustDo(n, "POST", "/N/subscribed_apps", c, nil, 200, nil)
	f.mustDo(n, "DELETE", "/N/subscribed_apps", c, nil, 200, nil)
	f.mustDo(n, "POST", "/N", c, object{"webhook_configuration": object{"override_callback_uri": ""}}, 200, nil)

	unknown := "/" + cloudapi.MediaID{Cliente: c, Number: 1 << 20}.String()
	f.mustDo(n, "POST", "/N/media", c, nil, 400, nil)
	f.mustDo(n, "GET", unknown+"/content", c, nil, 400, nil)
	f.mustDo(n, "DELETE", unknown, c, nil, 400, nil)
}
