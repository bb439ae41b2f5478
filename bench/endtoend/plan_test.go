package endtoend_test

import (
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

const suspendedCode = "ACCOUNT_SUSPENDED"

func (f *outboxFixture) setPlan(fields object) string {
	f.t.Helper()
	return f.call("PATCH", "/session/plan", fields, http.StatusOK, nil)
}

// openToSuspendedTenants lists the operations about an account that a suspended tenant can still use.
var openToSuspendedTenants = []string{
	"GET /rejected-sends",
	"GET /session", "GET /session/plan", "POST /session/logout", "DELETE /outbox", "DELETE /outbox/{id}",
	"GET /opt-outs", "POST /opt-outs", "GET /opt-outs/{number}", "PUT /opt-outs/{number}", "DELETE /opt-outs/{number}",
	"GET /contacts/{number}/data", "DELETE /contacts/{number}/data",
}

// startTenant returns a fixture whose key lists the account, and has all scopes that a tenant can have.
func startTenant(t *testing.T) *chatKeyFixture {
	f := startChatKeyFixture(t)
	f.secrets = nil
	f.key = stringField(t, f.asOperator("POST", "/keys", object{"name": "tenant", "clientes": []int{51}}), "key")
	return f
}

func TestSuspendedTenantOnEveryRoute(t *testing.T) {
	t.Parallel()
	f := startTenant(t)
	request, _ := f.newRequest(f.nodes[1], f.key, "GET", "/events", nil)
	stream, err := http.DefaultClient.Do(request)
	f.must(err)
	defer stream.Body.Close()

	f.asOperator("PATCH", "/session/plan", object{"suspended": true})
	_, err = io.Copy(io.Discard, stream.Body)
	f.must(err)
	f.wantEveryRouteSuspended()

	f.want(403, "POST", "/v23.0/51/messages", object{"to": f.ana, "type": "text", "text": object{"body": "hola"}}, "131031")
	f.wantTool("send_message", object{"to": f.ana, "text": "hola"}, true, "suspended")
	f.wantTool("list_chats", object{}, true, "suspended")
	f.wantForbidden("PATCH", "/session/plan", object{"suspended": false})

	f.want(200, "GET", "/session", nil, `"state":"READY"`, `"plan":{"suspended":true`)
	f.want(200, "PUT", "/opt-outs/"+f.eva, nil)
	f.want(200, "GET", "/contacts/"+f.eva+"/data", nil, f.evaText)
	f.want(200, "DELETE", "/outbox?tag=offers", nil)
	id := f.write(f.ana, phone.SendRequest{To: f.own, Text: "Is anyone there?"})
	f.asOperator("GET", "/messages/"+id, nil)

	f.asOperator("PATCH", "/session/plan", object{"suspended": false})
	f.want(200, "GET", "/chats", nil, id)
	if shown := f.shownFromAccount(f.ana); len(shown) > 0 {
		t.Errorf("Ana got %+v from a suspended account", shown)
	}
}

// wantEveryRouteSuspended requests each operation of the OpenAPI document that names an account.
func (f *chatKeyFixture) wantEveryRouteSuspended() {
	f.must(spec.load())
	wildcard := regexp.MustCompile(`\{\w+\}`)
	tried := 0

	for pattern, item := range spec.doc.Paths.Map() {
		for method, operation := range item.Operations() {
			hasAccount := operation.Parameters.GetByInAndName("header", "X-Cliente-Id") != nil || strings.HasPrefix(pattern, "/api/") ||
				slices.Contains(operation.Tags, "cloud-api") && strings.Contains(pattern, "{")
			if !hasAccount || pattern == "/mcp" || slices.Contains(openToSuspendedTenants, method+" "+pattern) {
				continue
			}

			path := wildcard.ReplaceAllString(strings.Replace(pattern, "/sessions/{", "/sessions/sender_{", 1), "51")
			var body any
			if operation.RequestBody != nil {
				body = object{"to": f.ana, "message": "hola", "type": "text", "text": object{"body": "hola"}}
			}

			status, text := f.call(f.nodes[1], method, path, body)
			isRejected := strings.Contains(text, "account is suspended") || strings.Contains(text, "operator routes")
			if status != http.StatusForbidden || !isRejected {
				f.t.Errorf("%s %s: got %d %s", method, path, status, text)
			}
			tried++
		}
	}

	if tried < 100 {
		f.t.Errorf("only %d routes were tried", tried)
	}
}

func TestTenantCannotShedAPlan(t *testing.T) {
	t.Parallel()
	f := startTenant(t)
	f.asOperator("PATCH", "/session/plan", object{"min_send_pace_ms": 3_600_000, "max_new_chats_per_day": 5})
	if audit := f.asOperator("GET", "/audit", nil); !strings.Contains(audit, "end-rollback") {
		t.Errorf("the audit log doesn't say that the first plan has ended the rollback: %s", audit)
	}

	f.want(200, "PATCH", "/session/settings", object{"send_pace_ms": 0, "new_chats_per_day": 500})
	f.want(200, "GET", "/session/limits", nil, `"send_pace_ms":3600000`, `"allowed":5,`)
	f.want(429, "POST", "/send", textTo(f.ana, "too soon"), "RATE_LIMITED")

	request, _ := f.newRequest(f.nodes[0], f.key, "DELETE", "/session", nil)
	if response, text := f.roundTrip(request); !strings.Contains(response.Header.Get("X-Session-Error"), "PLAN_KEPT") {
		t.Fatalf("DELETE /session: %s %v %s", response.Status, response.Header, text)
	}
	f.asOperator("PATCH", "/session/plan", object{"suspended": true})
	f.want(200, "GET", "/session/plan", nil, `"max_new_chats_per_day":5`, "No account has this ID")
	if resumed := f.asOperator("PATCH", "/session/plan", object{"suspended": false}); !strings.Contains(resumed, "No account has this ID") {
		t.Errorf("resuming an ID without an account gave no warning: %s", resumed)
	}

	f.asOperator("DELETE", "/keys/tenant", nil)
	f.asOperator("DELETE", "/keys/assistant", nil)
	f.asOperator("DELETE", "/session", nil)
	if plan := f.asOperator("GET", "/session/plan", nil); !strings.Contains(plan, `"max_new_chats_per_day":null`) {
		t.Errorf("the ID's next tenant would get the plan %s", plan)
	}
}

func TestSuspensionHoldsTheOutboxThroughARestart(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.SQLite, cluster.Postgres} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			f := startForBridge(t, oneNode(store))
			send := keyedRequest{"send", "POST", "/send", textTo(f.ana, "sent")}
			queue := keyedRequest{"queue", "POST", "/outbox", textTo(f.ana, "queued")}
			f.prepare(send)
			f.closeHours()
			item := f.prepare(queue)
			expiring := f.enqueueExpiring(f.ana, "expired", "")

			if plan := f.setPlan(object{"suspended": true}); !strings.Contains(plan, `"outbox_at":"`) {
				t.Errorf("the response doesn't say when items expire: %s", plan)
			}
			f.openHours()
			f.must(f.node.Restart(testCtx(t)))
			f.waitBody(f.c, "/status", "READY")

			for _, retry := range []keyedRequest{send, queue} {
				if _, replayed := f.doKeyed(f.node, retry); !replayed {
					t.Errorf("the retry of POST %s wasn't replayed", retry.path)
				}
			}
			f.wantError("POST", "/send", textTo(f.ana, "rejected"), http.StatusForbidden, suspendedCode)
			f.wantError("POST", "/outbox", textTo(f.ana, "rejected"), http.StatusForbidden, suspendedCode)
			f.waitFailure(expiring.ID, "expired", "OUTBOX_EXPIRED")
			f.wantItem(item.ID, "queued account")

			f.call("POST", "/session/stop", nil, http.StatusOK, nil)
			f.wantError("POST", "/send", textTo(f.ana, "rejected"), http.StatusForbidden, suspendedCode)
			f.call("POST", "/session/start", nil, http.StatusOK, nil)

			f.setPlan(object{"suspended": false})
			f.wantChat(f.ana, "sent", "queued")
		})
	}
}

func TestAgentLearnsOfASuspension(t *testing.T) {
	t.Parallel()
	b := startForBridge(t, oneNode(cluster.SQLite)).withBridge(true)
	number, conversation := b.open()

	b.setPlan(object{"suspended": true})
	id := b.answer(deskMessage{Conversation: conversation, Content: "Hello"})
	b.waitStatus(id, "failed", "suspended")

	b.setPlan(object{"suspended": false})
	b.desk.Retry(id)
	b.wantChat(number, "Hello")
}

func TestInvalidPlanChangesNothing(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		for _, fields := range []object{
			{"retention_seconds": 7}, {"retention_seconds": 0}, {"retention_seconds": 86400 * 365}, {"storage_bytes": "1GB"},
			{"min_send_pace_ms": -1}, {"max_new_chats_per_day": 0}, {"suspend": true},
		} {
			fields["suspended"] = true
			f.wantError("PATCH", "/session/plan", fields, http.StatusBadRequest, "INVALID_REQUEST")
		}
		f.deliver(f.ana, "still active")
	})
}
