package router

import (
	"fmt"
	"strings"
	"testing"

	"session-manager/node/ownership"
)

// wantEffect checks that the effects since the last check contain a text, or that there are none if it is empty.
func (n *effectsNode) wantEffect(text string) {
	n.t.Helper()
	if got := n.takeEffects(); !strings.Contains(got, text) || text == "" && got != "" {
		n.t.Errorf("got the effects %q, want %q", got, text)
	}
}

func TestDefaultCountryCompletesNumbers(t *testing.T) {
	t.Parallel()
	n := startEffects(t)
	for _, row := range []struct {
		status        int
		request, body string
	}{
		{200, "POST /send", `{"to":"11 5555-0101","message":"a","default_country":"ar"}`},
		{200, "POST /send", `{"to":"1155550101","message":"a","default_country":54}`},
		{200, "POST /send", `{"to":"1155550101","message":"a","defaultCountry":"ARG"}`},
		{200, "POST /send?DEFAULT_COUNTRY=+54", `{"to":"1155550101","message":"a"}`},
		{200, "POST /send?default_country=AR", `{"to":1155550101,"type":"location","latitude":1,"longitude":2}`},
		{202, "POST /outbox", `{"to":"1155550101.0","type":"location","latitude":1,"longitude":2,"default_country":"AR"}`},
		{200, "PUT /opt-outs/11%205555-0101?default_country=AR", ""},
		{204, "DELETE /opt-outs/1155550101", `{"default_country":"AR"}`},
	} {
		if got := n.want(row.status, "", row.request, row.body); got.header.Get("X-Ignored-Fields") != "" {
			t.Errorf("%s ignored %s", row.request, got.header.Get("X-Ignored-Fields"))
		}
		n.wantEffect("=541155550101 ")
	}

	n.want(400, "+5551987654321 or +51987654321", "POST /send", `{"to":"51987654321","message":"a","default_country":"BR"}`)
	n.want(400, "ambiguous", "POST /outbox?default_country=BR", `{"to":"51987654321","message":"a"}`)
	n.want(400, "ambiguous", "PUT /opt-outs/51987654321?default_country=BR", "")
	n.want(400, "default_country", "POST /send", `{"to":"1155550101","message":"a","default_country":"Argentina"}`)
	n.want(400, "default_country", "POST /send", `{"to":"5512345678","message":"a","default_country":"Mexico"}`)
	n.wantEffect("")

	own := n.want(200, "", "POST /send", `{"to":"5491155550101","message":"a","default_country":"Argentina"}`)
	if got := own.header.Get("X-Ignored-Fields"); got != "default_country" {
		t.Errorf("a caller's own field is reported as %q", got)
	}
}

func TestOptOutOfAnImpossibleNumberIsRejected(t *testing.T) {
	t.Parallel()
	n := startEffects(t)
	n.want(400, "default_country", "PUT /opt-outs/11%205555-0101", "")
	n.wantEffect("")

	n.want(200, "", "PUT /opt-outs/5215512345678", "")
	n.want(200, "", "PUT /opt-outs/551187654321", "")
	n.want(204, "", "DELETE /opt-outs/1155550101", "")
}

func TestBodyThatNarrowsOrReversesARouteIsRejected(t *testing.T) {
	t.Parallel()
	n := startEffects(t)
	for _, row := range [][3]string{
		{"DELETE /chats/5491100000001/messages", `{"message_ids":["X"]}`, "message_ids"},
		{"DELETE /chats/5491100000001/messages", `{"messageIds":[]}`, "messageIds"},
		{"DELETE /chats/5491100000001/messages", `{"idMessage":"X"}`, "idMessage"},
		{"PUT /opt-outs/5491100000001", `{"unsubscribed":"False"}`, "unsubscribed"},
		{"DELETE /chats/5491100000001/messages", `["X"]`, "no body"},
		{"DELETE /chats/5491100000001", `{"before":"2026-01-01"}`, "before"},
		{"PUT /contacts/5491100000001/block", `{"blocked":false}`, "blocked"},
		{"PUT /contacts/5491100000001/block", `blocked=False`, "blocked"},
		{"PUT /contacts/5491100000001/block", `{"action":"unblock"}`, "action"},
		{"DELETE /opt-outs/5491100000001", `{"opted_out":true}`, "opted_out"},
		{"DELETE /messages/3EB0A?chat=5491100000001", `{"for_everyone":false}`, "for_everyone"},
		{"DELETE /labels/1", `{"chat":"5491100000001"}`, "chat"},
		{"DELETE /outbox?tag=a", `{"to":"5491100000001"}`, "to"},
		{"DELETE /session", `{"dry_run":true}`, "dry_run"},
		{"POST /session/logout", `{"cliente_id":52}`, "cliente_id"},
		{"POST /passkey/confirm", `{"confirm":false}`, "confirm"},
	} {
		n.want(400, row[2], row[0], row[1])
		n.wantEffect("")
	}

	for _, row := range [][3]string{
		{"DELETE /chats/5491100000001/messages", `{"chat":"5491100000001@c.us","confirm":true,"cliente_id":51}`, "chat, cliente_id, confirm"},
		{"DELETE /chats/5491100000001/messages", `{}`, ""},
		{"PUT /contacts/5491100000001/block", `{"blocked":true,"message_id":"X"}`, "blocked, message_id"},
		{"DELETE /contacts/5491100000001/block", `{"blocked":false}`, "blocked"},
	} {
		if got := n.want(204, "", row[0], row[1]).header.Get("X-Ignored-Fields"); got != row[2] {
			t.Errorf("%s %s ignored %q", row[0], row[1], got)
		}
	}
	n.want(200, "", "POST /connect", `{"dry_run":true}`)
}

func TestSweepingRouteRejectsWhatMaySelectItems(t *testing.T) {
	t.Parallel()
	n := startEffects(t)
	const chat = "DELETE /chats/5491100000001"
	for _, request := range []string{
		chat, chat + "/messages", "DELETE /labels/1", "DELETE /outbox?tag=a", "DELETE /contacts/5491100000001/data", "DELETE /session",
		"DELETE /stories/3EB0A", "POST /groups/1@g.us/leave", "POST /webhooks/1/redrive",
	} {
		for _, body := range []string{
			`{"id":""}`, `{"id":null}`, `id=`, `[1]`, `{"wamid":"X"}`, `{"until":""}`, `{"limit":1}`, `{"sender":"5491100000001"}`,
		} {
			n.want(400, "nothing was done", request, body)
		}
	}

	for _, request := range []string{
		chat + "/messages/", chat + "/messages//", chat + "/messages/%2F", "DELETE /outbox/?tag=a", "DELETE /contacts/5491100000001/data/",
		"DELETE /session/", "POST /groups/1@g.us/leave/", "POST /webhooks/1/redrive/",
	} {
		n.want(400, "ends with a slash", request, "")
	}
	n.want(400, "nothing was done", chat+"/messages", "[]")
	n.want(400, "Body is not valid JSON", "POST /send", "[]")
	n.wantEffect("")

	n.want(204, "", chat+"/", "null")
	n.want(204, "", "POST /groups/1@g.us/leave", "[]")
	n.want(202, "", "POST /outbox", `{"to":"5491100000001","message":"a","tag":"a"}`)
	n.want(200, "", "DELETE /outbox?tag=a", `{"tag":"a","default_country":"AR"}`)
}

func TestMisnamedScheduleIsRejectedUnlessItIsARetry(t *testing.T) {
	t.Parallel()
	n := startEffects(t)
	const text = `{"to":"5491100000001","message":"a"`
	later := futureTime().Unix()
	for _, name := range []string{"send_at", "sendAt", "scheduled_at"} {
		n.want(400, name+" is in the future", "POST /send", fmt.Sprintf(`%s,%q:%d}`, text, name, later))
	}
	for _, name := range []string{"delay_seconds", "send_in", "run_at"} {
		n.want(400, name, "POST /outbox", fmt.Sprintf(`%s,%q:60}`, text, name))
	}
	n.wantEffect("")

	const key = "Idempotency-Key: k"
	n.want(200, "", "POST /send", text+`,"sendAt":"2020-01-01T00:00:00Z","scheduled_at":"noon"}`, key)
	n.want(200, "", "POST /send", fmt.Sprintf(`%s,"sendAt":%d}`, text, later), key)
	n.want(202, "", "POST /outbox", text+`}`, key)
	n.want(202, "", "POST /outbox", text+`,"delay_seconds":60,"link_preview":"true","default_country":"AR"}`, key)
	n.want(202, "", "POST /outbox", fmt.Sprintf(`%s,"send_at":%d,"delay_seconds":60}`, text, later))
}

func TestSendingHoursAreStoredInOneSpelling(t *testing.T) {
	t.Parallel()
	startEffects(t).want(200, `{"from":"09:00","to":"18:30","timezone":"America/Sao_Paulo","days":["mon","thu"]}`, "PATCH /session/settings",
		`{"sending_hours":{"from":"9:00","to":"18:30:00","timezone":"america/sao_paulo","days":["monday","Thurs"]}}`)
}

func TestRepeatedParameterCountsOrIsRejected(t *testing.T) {
	t.Parallel()
	n := startEffects(t)
	n.want(202, `"tag":"7"`, "POST /outbox", `{"to":"5491100000001","message":"a","tag":7}`)
	n.want(202, `"to":"5491100000001"`, "POST /outbox", `{"to":"5491100000001.0","message":"b"}`)
	n.want(200, `"canceled":1`, "DELETE /outbox?tag=7", "")

	for query, want := range map[string]int{"state=queued&state=canceled": 2, "state=QUEUED,canceled": 2, "state=failed&state=cancelled": 1} {
		if got := n.do("GET /outbox?"+query, ""); strings.Count(got.body, `"id"`) != want {
			t.Errorf("%s: got %s, want %d items", query, got.body, want)
		}
	}
	n.want(400, "chat can have only one value", "GET /messages?chat=1@g.us&chat=2@g.us", "")
	n.want(400, "tag can have only one value", "GET /outbox?tag=7&tag=8", "")
}

func TestGarbledInputIsRejectedWithItsCause(t *testing.T) {
	t.Parallel()
	n := startEffects(t)
	const part = "--b\r\nContent-Disposition: form-data; name="
	const form = "Content-Type: multipart/form-data; boundary=b"
	const start = part + "to\r\n\r\n5491100000001\r\n" + part + "message\r\n\r\n"
	document := func(data string) string {
		return `{"to":"5491100000001","type":"document","file":{"data":"` + data + `"}}`
	}

	for _, route := range []string{"POST /send", "POST /outbox"} {
		n.want(400, "message is not valid UTF-8", route, start+"a\xf1o\r\n--b--\r\n", form)
		for _, repeats := range []int{1, 3, 4, 20_000} { // the last is streamed
			n.want(400, "spaces where base64 has +", route, document(strings.Repeat("QU DREVG", repeats)))
		}
	}
	n.want(400, "q is not valid UTF-8", "GET /chats?q=Jos%E9", "")
	n.wantEffect("")

	n.want(200, "", "POST /send", start+"año\r\n"+part+"customer\r\n\r\nJos\xe9\r\n--b--\r\n", form)
	n.wantEffect("Text=año")
	n.want(200, "", "POST /send", document("QUJD REVG Rw== ")) // a shell has turned line breaks into spaces
	n.wantEffect("Size=7")
}

func TestErrorStatesTheLargestAccountID(t *testing.T) {
	t.Parallel()
	got := fetch(t, "GET", "http://"+startEffects(t).public+"/session", "", "X-Cliente-Id: 9007199254740992")
	if got.code != 400 || !strings.Contains(got.body, ownership.MaxCliente.String()) {
		t.Errorf("got %d %s", got.code, got.body)
	}
}
