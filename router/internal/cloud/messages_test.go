package cloud

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/node/payload"
	"session-manager/router/call"
)

// fakeAPI stands in for the native API. It records requests and returns canned responses.
type fakeAPI struct {
	calls     []string
	responses map[string][]call.Response // by route; the last one repeats
	known     error
	log       fakeLog
}

func (n *fakeAPI) serve(req *call.Request) call.Response {
	text := req.Action.Route
	for _, a := range req.Args {
		if a.Name != call.Wait && a.Name != call.SharedNumbering {
			text += " " + a.Name + "=" + a.Value
		}
	}
	n.calls = append(n.calls, strings.TrimSpace(text+" "+string(req.Body)))
	responses := n.responses[req.Action.Route]
	if len(responses) == 0 {
		return call.NoContent
	}
	if len(responses) > 1 {
		n.responses[req.Action.Route] = responses[1:]
	}
	return responses[0]
}

func (n *fakeAPI) handler() *Handler {
	return New(Config{
		Find: func(route string) *call.Action { return &call.Action{Route: route} }, Serve: n.serve,
		Exists: func(_ context.Context, c ownership.Cliente) (bool, error) { return c == 51, n.known },
		Log:    func() Log { return n.log }, FileTimeout: time.Minute,
	})
}

// fakeLog is an in-memory event log.
type fakeLog []account.Event

func (l fakeLog) put(sequence int64, id, chat, from string, fromMe bool) fakeLog {
	text, _ := json.Marshal(payload.Message{ID: id, Chat: chat, From: from, FromMe: fromMe})
	return append(l, account.Event{Sequence: sequence, Name: account.EventMessage, Payload: text})
}

func (l fakeLog) Message(_ context.Context, _ ownership.Cliente, id, _ string) (account.Event, bool, error) {
	if id == "UNINDEXED" {
		return account.Event{}, false, account.ErrIndexing
	}
	for _, e := range l {
		var m payload.Message
		if json.Unmarshal(e.Payload, &m); m.ID == id {
			return e, true, nil
		}
	}
	return account.Event{}, false, nil
}

func (l fakeLog) EarlierMessages(_ context.Context, _ ownership.Cliente, sequence int64, limit int) (list []account.Event, err error) {
	for _, e := range l {
		if e.Sequence < sequence && len(list) < limit {
			list = append(list, e)
		}
	}
	return list, nil
}

const (
	ana   = "5491100000001"
	chat  = ana + "@s.whatsapp.net"
	group = "120363000000000001@g.us"
)

func sentTo(id, chat, phone, lid string) call.Response {
	return call.JSON(200, map[string]any{"ok": true, "message_id": id, "chat": chat, "phone": orNull(phone), "lid": orNull(lid)})
}

func orNull(text string) any {
	if text == "" {
		return nil
	}
	return text
}

// These messages are written as Chatwoot (CW), Typebot (TB), Evolution API (EV), frappe_whatsapp (FR) and the SDKs send
// them.
func TestMessages(t *testing.T) {
	for name, row := range map[string]struct{ body, want string }{
		"text of CW": {`{"messaging_product":"whatsapp","context":null,"to":"5491100000001","text":{"body":"hola"},"type":"text"}`,
			`{"message":"hola","to":"5491100000001","type":"text"}`},
		"text of FR": {`{"messaging_product":"whatsapp","to":"5491100000001","type":"text","text":{"preview_url":true,"body":"hola"}}`,
			`cloud_preview=1 {"message":"hola","to":"5491100000001","type":"text"}`},
		"text without a preview": {`{"to":"5491100000001","text":{"preview_url":false,"body":"hola"}}`,
			`{"message":"hola","to":"5491100000001","type":"text"}`},
		"text of TB": {`{"messaging_product":"whatsapp","to":"+54 9 11 0000-0001","type":"text","text":{"body":"1 < 2"}}`,
			`{"message":"1 \u003c 2","to":"+54 9 11 0000-0001","type":"text"}`},
		"text without a type, to a user ID": {`{"recipient":"ZZ.778743264239923","text":{"body":5}}`,
			`{"message":"5","to":"778743264239923@lid","type":"text"}`},
		"a user ID in to": {`{"to":"ZZ.778743264239923","text":{"body":"a"}}`, `{"message":"a","to":"778743264239923@lid","type":"text"}`},
		"to takes precedence over recipient": {`{"to":"` + ana + `","recipient":"ZZ.7","text":{"body":"a"},"biz_opaque_callback_data":"order-7"}`,
			`{"callback_data":"order-7","message":"a","to":"5491100000001","type":"text"}`},
		"reply of CW": {`{"context":{"message_id":"wamid.M0VCMEE="},"to":"5491100000001","text":{"body":"a"},"type":"text"}`,
			`{"message":"a","reply_to":"3EB0A","to":"5491100000001","type":"text"}`},
		"reply to an old message of a busy account": {`{"context":{"message_id":"3EB0OLD"},"to":"5491100000001","text":{"body":"a"}}`,
			`{"message":"a","reply_to":"3EB0OLD","to":"5491100000001","type":"text"}`},
		"reply to an unknown message": {`{"context":{"message_id":"wamid.M0VCMEI="},"to":"5491100000001","text":{"body":"a"}}`,
			`{"message":"a","to":"5491100000001","type":"text"}`},
		"file of CW": {`{"messaging_product":"whatsapp","context":null,"to":"` + ana +
			`","type":"document","document":{"link":"https://cw.example/a.pdf","caption":null,"filename":"a.pdf"}}`,
			`{"file":{"url":"https://cw.example/a.pdf"},"filename":"a.pdf","to":"5491100000001","type":"document"}`},
		"picture of EV": {`{"type":"image","to":"` + ana + `","image":{"link":"https://ev.example/a.png","caption":"mira"}}`,
			`{"caption":"mira","file":{"url":"https://ev.example/a.png"},"to":"5491100000001","type":"image"}`},
		"voice note": {`{"type":"audio","to":"` + ana + `","audio":{"link":"https://sdk.example/a.ogg","voice":true}}`,
			`{"file":{"url":"https://sdk.example/a.ogg"},"to":"5491100000001","type":"voice"}`},
		"no voice note": {`{"type":"audio","to":"` + ana + `","audio":{"link":"https://sdk.example/a.ogg","voice":false}}`,
			`{"file":{"url":"https://sdk.example/a.ogg"},"to":"5491100000001","type":"audio"}`},
		"location of EV": {`{"type":"location","to":"` + ana + `","location":{"latitude":"-34.6","longitude":-58.4,"name":"Obelisco"}}`,
			`{"latitude":-34.6,"longitude":-58.4,"name":"Obelisco","to":"5491100000001","type":"location"}`},
		"contact of EV": {`{"type":"contacts","to":"` + ana + `","contacts":[{"name":{"formatted_name":"Ana; P","first_name":"Ana"},` +
			`"phones":[{"phone":"+5491100000002","wa_id":"5491100000002","type":"Cell"}],"org":{"company":"Sol"},` +
			`"emails":[{"email":"a@example.com"}]}]}`,
			`{"contacts":[{"name":"Ana; P","vcard":"BEGIN:VCARD\nVERSION:3.0\nN:;Ana;;;\nFN:Ana\\; P\nORG:Sol\n` +
				`TEL;type=CELL;waid=5491100000002:+5491100000002\nEMAIL:a@example.com\nEND:VCARD"}],"to":"5491100000001","type":"contact"}`},
		"template of CW": {`{"to":"` + ana + `","template":{"name":"text","language":{"policy":"deterministic","code":"es"},` +
			`"components":[{"type":"body","parameters":[{"type":"text","text":"hola"}]}]},"type":"template"}`,
			`{"message":"hola","to":"5491100000001","type":"text"}`},
		"buttons of CW, with the action as a string": {`{"to":"` + ana + `","interactive":{"type":"button","body":{"text":"¿Cuándo?"},` +
			`"action":"{\"buttons\":[{\"type\":\"reply\",\"reply\":{\"id\":\"h\",\"title\":\"Hoy\"}}]}"},"type":"interactive"}`,
			`{"choices":{"kind":"buttons","options":[{"id":"h","title":"Hoy","description":""}]},` +
				`"message":"¿Cuándo?\n\n1. Hoy","to":"5491100000001","type":"text"}`},
		"list of EV": {`{"to":"` + ana + `","type":"interactive","interactive":{"type":"list","header":{"type":"text","text":"Turno "},` +
			`"body":{"text":"¿Cuándo?"},"footer":{"text":"Gracias"},"action":{"button":"Ver","sections":[` +
			`{"title":"Pronto","rows":[{"id":"1","title":"Hoy"}]},` +
			`{"title":"Luego","rows":[{"id":"2","title":"Mañana","description":"por la tarde"}]}]}}}`,
			`{"choices":{"kind":"list","options":[{"id":"1","title":"Hoy","description":""},` +
				`{"id":"2","title":"Mañana","description":"por la tarde"}]},"message":` +
				`"*Turno*\n¿Cuándo?\n\nPronto\n1. Hoy\n\nLuego\n2. Mañana: por la tarde\n\n_Gracias_","to":"5491100000001","type":"text"}`},
		"buttons of TB with a picture": {`{"to":"` + ana + `","type":"interactive","interactive":{"type":"button","header":{"type":"image",` +
			`"image":{"link":"https://tb.example/a.png"}},"body":{"text":"¿Sí?"},` +
			`"action":{"buttons":[{"type":"reply","reply":{"id":"s","title":"Sí"}}]}}}`,
			`{"caption":"¿Sí?\n\n1. Sí","choices":{"kind":"buttons","options":[{"id":"s","title":"Sí","description":""}]},` +
				`"file":{"url":"https://tb.example/a.png"},` +
				`"to":"5491100000001","type":"image"}`},
		"link button": {`{"to":"` + ana + `","type":"interactive","interactive":{"type":"cta_url","body":{"text":"Mira"},` +
			`"action":{"name":"cta_url","parameters":{"display_text":"Ver","url":"https://a.example"}}}}`,
			`{"message":"Mira\n\nVer: https://a.example","to":"5491100000001","type":"text"}`},
	} {
		n := fakeAPI{responses: map[string][]call.Response{"POST /send": {sentTo("3EB0C4", chat, ana, "778743264239923@lid")}},
			log: fakeLog{}.put(1000, "3EB0A", chat, chat, false).put(7, "3EB0OLD", chat, "7@lid", false)}
		resp := n.handler().Messages(t.Context(), &call.Request{Cliente: 51, Body: []byte(row.body)})
		if want := "POST /send " + row.want; len(n.calls) != 1 || n.calls[0] != want {
			t.Errorf("%s: %d %s\n%s, want\n%s", name, resp.Status, resp.Body, strings.Join(n.calls, "\n"), want)
		}
		if got := string(resp.Body); resp.Status != 200 || !strings.Contains(got, `"wa_id":"5491100000001","user_id":"ZZ.778743264239923"}],`+
			`"messages":[{"id":"wamid.M0VCMEM0"}]}`) {
			t.Errorf("%s: %d %s", name, resp.Status, got)
		}
	}
}

// The response identifies the recipient both as the request did and as WhatsApp does.
func TestSendResponse(t *testing.T) {
	for _, row := range []struct {
		body string
		sent call.Response
		want string
	}{
		{`{"to":"+54 9 11","text":{"body":"a"}}`, sentTo("A", chat, ana, ""),
			`{"input":"+54 9 11","wa_id":"` + ana + `","user_id":"ZZ.0` + ana + `"}`},
		{`{"recipient":"ZZ.7","text":{"body":"a"}}`, sentTo("A", "7@lid", "", "7@lid"), `{"input":"ZZ.7","user_id":"ZZ.7"}`},
		{`{"to":"` + group + `","text":{"body":"a"}}`, sentTo("A", group, "", ""), `{"input":"` + group + `","wa_id":"` + group + `"}`},
	} {
		n := fakeAPI{responses: map[string][]call.Response{"POST /send": {row.sent}}}
		resp := n.handler().Messages(t.Context(), &call.Request{Cliente: 51, Body: []byte(row.body)})
		if want := `{"messaging_product":"whatsapp","contacts":[` + row.want + `],"messages":[{"id":"wamid.QQ=="}]}`; string(resp.Body) != want {
			t.Errorf("%s: %s, want %s", row.body, resp.Body, want)
		}
	}
}

// Audio is tried as a voice note first. It falls back to audio if the format is unsupported or an earlier attempt was
// sent as audio.
func TestAudioWithoutAType(t *testing.T) {
	req := &call.Request{Cliente: 51, Body: []byte(`{"to":"1","type":"audio","audio":{"link":"https://a.example/a.mp3"}}`)}
	for _, first := range []*codes.Code{codes.MediaUnsupported, codes.KeyReused} {
		n := fakeAPI{responses: map[string][]call.Response{"POST /send": {req.Reject(first), sentTo("A", chat, ana, "")}}}
		resp := n.handler().Messages(t.Context(), req)
		if resp.Status != 200 || len(n.calls) != 2 || !strings.Contains(n.calls[0], `"voice"`) || !strings.Contains(n.calls[1], `"audio"`) {
			t.Fatalf("%s: %d %s, %q", first.Name, resp.Status, resp.Body, n.calls)
		}
		if !strings.Contains(n.calls[0], call.Unconverted) || strings.Contains(n.calls[1], call.Unconverted) {
			t.Errorf("got %q, want conversion to be off for the voice note only", n.calls)
		}
	}
}

func TestReactions(t *testing.T) {
	for body, want := range map[string]string{
		`{"to":"1","type":"reaction","reaction":{"message_id":"wamid.M0VCMEE=","emoji":"👍"}}`: `{"chat":"1","emoji":"👍"}`,
		`{"to":"1","type":"reaction","reaction":{"message_id":"3EB0A","emoji":""}}`:           `{"chat":"1","emoji":""}`,
		`{"to":"1","type":"reaction","reaction":{"message_id":"3EB0A"}}`:                      `{"chat":"1","emoji":""}`,
	} {
		n := fakeAPI{responses: map[string][]call.Response{"POST /messages/{id}/reaction": {sentTo("B", chat, ana, "")}}}
		resp := n.handler().Messages(t.Context(), &call.Request{Cliente: 51, Body: []byte(body)})
		if want = "POST /messages/{id}/reaction id=3EB0A " + want; len(n.calls) != 1 || n.calls[0] != want || resp.Status != 200 {
			t.Errorf("%s: %d %s, %q", body, resp.Status, resp.Body, n.calls)
		}
	}
}

// The chat and sender come from the log, and the sender's earlier messages are marked too.
func TestReadMarks(t *testing.T) {
	log := fakeLog{}.put(1004, "A4", group, chat, false).put(1003, "A3", group, chat, false).put(1002, "B1", group, "7@lid", false).
		put(1001, "A2", chat, chat, false).put(1000, "A1", group, chat, false).
		put(1005, "ME", group, "9@lid", true)
	for body, want := range map[string]string{
		`{"status":"read","message_id":"A3"}`: `POST /chats/{chat}/read chat=` + group + ` {"message_ids":["A3","A1"],"sender":"` + chat + `"}`,
		`{"status":"read","message_id":"wamid.QTI=","typing_indicator":{"type":"text"}}`: `POST /chats/{chat}/read chat=` + chat +
			` {"message_ids":["A2"],"sender":"` + chat + `"}` + "\n" + `POST /chats/{chat}/typing chat=` + chat + ` {"state":"typing"}`,
		`{"status":"read","message_id":"GONE"}`: ` 131009`,
		`{"status":"read","message_id":"ME"}`:   ` 131009`,
		`{"status":"read"}`:                     ` 131008`,
	} {
		n := fakeAPI{log: log}
		resp := n.handler().Messages(t.Context(), &call.Request{Cliente: 51, Body: []byte(body)})
		got := strings.Join(n.calls, "\n")
		if resp.Status != 200 {
			got = fmt.Sprint(" ", codeOf(resp))
		}
		if got != want || resp.Status == 200 && string(resp.Body) != `{"success":true}` {
			t.Errorf("%s: %s, want %s; %d %s", body, got, want, resp.Status, resp.Body)
		}
	}
}

func codeOf(resp call.Response) int {
	var r errorResponse
	_ = json.Unmarshal(resp.Body, &r)
	return r.Error.Code
}

// An invalid message gets a Cloud API error and causes no native request.
func TestInvalidMessagesAreRejected(t *testing.T) {
	for body, want := range map[string]int{
		``: 100, `null`: 100, `[1]`: 100, `{"to":`: 100, "{\"to\":\"\xff\"}": 100, `"a"`: 100,
		`{}`: 131008, `{"to":"","text":{"body":"a"}}`: 131008, `{"to":"1"}`: 131008, `{"to":"1","text":{"body":""}}`: 131008,
		`{"to":["1"],"text":{"body":"a"}}`: 131009, `{"to":"1","text":"a"}`: 131009, `{"to":"1","text":{"body":{}}}`: 131009,
		`{"to":"1","type":"image"}`: 131008, `{"to":"1","type":"image","image":{"caption":"a"}}`: 131008,
		`{"to":"1","type":"poll"}`: 131051, `{"to":"1","type":"interactive","interactive":{"type":"flow"}}`: 131051,
		`{"to":"1","type":"interactive"}`: 131008, `{"to":"1","type":"interactive","interactive":{"type":"button"}}`: 131008,
		`{"to":"1","type":"interactive","interactive":{"type":"list","action":{"sections":[{}]}}}`:                   131008,
		`{"to":"1","type":"location","location":{"latitude":"NaN","longitude":1}}`:                                   131009,
		`{"to":"1","type":"location","location":{"latitude":1}}`:                                                     131008,
		`{"to":"1","type":"contacts","contacts":[]}`:                                                                 131008,
		`{"to":"1","type":"contacts","contacts":[{}]}`:                                                               131008,
		`{"to":"1","type":"template","template":{"name":"hello_world"}}`:                                             132001,
		`{"to":"1","type":"template","template":{"name":"text"}}`:                                                    132000,
		`{"to":"1","type":"reaction"}`:                                                                               131008,
		`{"to":"1","text":{"body":"a"},"biz_opaque_callback_data":"` + strings.Repeat("ñ", maxCallbackData+1) + `"}`: 131009,
	} {
		n := fakeAPI{}
		resp := n.handler().Messages(t.Context(), &call.Request{Cliente: 51, Body: []byte(body)})
		if got := codeOf(resp); got != want || resp.Status != 400 || len(n.calls) > 0 {
			t.Errorf("%.100s: %d %s, want %d; %q", body, resp.Status, resp.Body, want, n.calls)
		}
	}
}

// Clients treat a banned account differently from one that is connecting, so the errors differ.
func TestSendRejectedWhenNotReady(t *testing.T) {
	req := &call.Request{Cliente: 51, Body: []byte(`{"to":"1","text":{"body":"a"}}`)}
	for session, want := range map[string]string{
		`{"state":"QR_REQUIRED"}`: "400 133010", `{"state":"DISCONNECTED_BANNED"}`: "403 131031", `{"state":"RECONNECTING"}`: "503 131016",
		`{"state":"AUTH_FAILURE","restriction":{"reason":"x"}}`: "403 131031",
	} {
		n := fakeAPI{responses: map[string][]call.Response{
			"POST /send": {req.Reject(codes.SessionNotReady, "Current state: X")}, "GET /session": {{Status: 200, Body: []byte(session)}},
		}}
		resp := TranslateError(req, n.handler().Messages(t.Context(), req))
		if got := fmt.Sprint(resp.Status, " ", codeOf(resp)); got != want || (resp.Status == 503) != (resp.RetryAfter > 0) {
			t.Errorf("%s: %s, want %s", session, got, want)
		}
	}
}

// An unknown account gets an error without a native request, which would start a pairing. A media ID is not an account.
func TestUnknownAccount(t *testing.T) {
	n := fakeAPI{}
	h := n.handler()
	for id, want := range map[ownership.Cliente]int{51: 131008, 52: 100} {
		resp := h.ForAccount((*Handler).Messages)(t.Context(),
			&call.Request{Cliente: id, Body: []byte(`{}`), Args: []call.Arg{{Name: "id", Value: id.String()}}})
		if codeOf(resp) != want {
			t.Errorf("%s: %s", id, resp.Body)
		}
	}
	req := &call.Request{Cliente: 51, Args: []call.Arg{{Name: "id", Value: "51900000000000000007"}}}
	if resp := h.ForAccount((*Handler).Templates)(t.Context(), req); resp.Status != 404 {
		t.Errorf("a file's templates: %d %s", resp.Status, resp.Body)
	}
	n.known = errors.New("away")
	req.Args = nil
	if resp := h.ForAccount((*Handler).Templates)(t.Context(), req); resp.Status != 503 {
		t.Errorf("without the store: %d %s", resp.Status, resp.Body)
	}
}
