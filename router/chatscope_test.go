package router

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/router/call"
	"session-manager/router/internal/chatscope"
	"session-manager/router/keys"
)

// chatProbe holds the requests that test one route with a key that is limited to chats. Each is a path, optionally followed by a body.
type chatProbe struct {
	// request must succeed with CHAT replaced by own, and must not reach another chat with CHAT replaced by other.
	request    string
	own, other string   // default to ownPhone and otherPhone
	more       []string // other attempts to reach another chat
	reveals    string   // shows that a request has reached another chat; defaults to otherMark
}

// messageProbe is the probe of the routes that take a whole message.
func messageProbe(path string) chatProbe {
	const to, image = ` {"to":"` + ownPhone + `",`, `"type":"image","file":`
	album := func(file string) string {
		return path + to + `"type":"album","items":[{` + image + `{"message_id":"GROUP","chat":"` + ownGroup + `"}},{` + image + file + `}]}`
	}
	return chatProbe{request: path + ` {"to":"CHAT","message":"Hi"}`, more: []string{
		path + ` {"to":` + otherPhone + `.0,"message":"Hi"}`,
		path + to + `"t\u006f":"` + otherPhone + `","message":"Hi"}`,
		path + ` {"to":"` + otherPhone + `","To":"` + ownPhone + `","message":"Hi"}`,
		path + to + image + `{"url":"https://example.com/` + otherMark + `"}}`,
		path + to + image + `{"message_id":"` + otherMark + `"}}`,
		path + to + image + `{"message_id":"OTHER","chat":` + otherPhone + `}}`,
		path + to + `"message":"https://example.com/` + otherMark + `","link_preview":true}`,
		path + to + `"message":"https://example.com/` + otherMark + `","link_preview":{}}`,
		album(`{"url":"https://example.com/` + otherMark + `"}`),
		album(`{"message_id":"OTHER","chat":"` + otherGroup + `"}`),
	}}
}

// chatProbes has a probe for each route that accepts a key that is limited to chats, except for routesWithoutChats.
var chatProbes = map[string]chatProbe{
	"GET /status": {request: "/status", reveals: "data:image"},
	"GET /search": {request: "/search?q=CHAT"},
	"GET /events": {request: "/events"},
	"GET /groups": {request: "/groups", more: []string{"/groups?limit=1", "/groups?cursor=10&limit=1"}},
	"GET /contacts": {
		request: "/contacts", more: []string{"/contacts?q=optica", "/contacts?q=5511900000002@s.whatsapp.net"}, reveals: "5511900000002",
	},
	"GET /chats":    {request: "/chats", more: []string{"/chats?q=6666", "/chats?q=" + otherGroup, "/chats?unread=true"}},
	"GET /messages": {request: "/messages?chat=CHAT", more: []string{"/messages"}},

	"GET /messages/{id}": {request: "/messages/CHAT", own: "SAME", other: "OTHER",
		more: []string{"/messages/SAME", "/messages/SAME?chat=", "/messages/SAME?chat=" + otherGroup}},
	"GET /messages/{id}/media": {request: "/messages/CHAT/media", own: "SAME", other: "OTHER",
		more: []string{"/messages/SAME/media", "/messages/SAME/media?chat=", "/messages/SAME/media?chat=" + otherGroup}},
	"GET /messages/{id}/order": {request: "/messages/CHAT/order", own: "SAME", other: "OTHER",
		more: []string{"/messages/SAME/order", "/messages/SAME/order?chat=", "/messages/SAME/order?chat=" + otherGroup}},
	"GET /messages/{id}/transcript": {request: "/messages/CHAT/transcript", own: "SAME", other: "OTHER",
		more: []string{"/messages/SAME/transcript", "/messages/SAME/transcript?chat=", "/messages/SAME/transcript?chat=" + otherGroup}},
	"GET /sends/{id}":     {request: "/sends/CHAT", own: "OWN", other: "OTHER", more: []string{"/sends/SAME"}, reveals: "played"},
	"GET /rejected-sends": {request: "/rejected-sends?to=CHAT", more: []string{"/rejected-sends"}},
	"GET /outbox":         {request: "/outbox?to=CHAT", more: []string{"/outbox"}},
	"GET /outbox/{id}":    {request: "/outbox/CHAT", own: "out_own", other: "out_other"},
	"DELETE /outbox/{id}": {request: "/outbox/CHAT", own: "out_own", other: "out_other"},

	"GET /chats/{chat}/messages":     {request: "/chats/CHAT/messages"},
	"GET /chats/{chat}":              {request: "/chats/CHAT"},
	"PATCH /chats/{chat}":            {request: `/chats/CHAT {"archived":true}`},
	"PUT /messages/{id}/star":        {request: `/messages/SAME/star {"chat":"CHAT"}`},
	"DELETE /messages/{id}/star":     {request: "/messages/SAME/star?chat=CHAT"},
	"POST /chats/{chat}/read":        {request: "/chats/CHAT/read"},
	"POST /chats/{chat}/typing":      {request: `/chats/CHAT/typing {"state":"typing"}`},
	"PUT /chats/{chat}/bot-pause":    {request: `/chats/CHAT/bot-pause {"minutes":5}`},
	"DELETE /chats/{chat}/bot-pause": {request: "/chats/CHAT/bot-pause"},
	"GET /contacts/{number}":         {request: "/contacts/CHAT"},
	"GET /contacts/{number}/about":   {request: "/contacts/CHAT/about"},
	"GET /contacts/{number}/picture": {request: "/contacts/CHAT/picture"},
	"GET /lids/{lid}":                {request: "/lids/CHAT", own: "77", other: otherMark},
	"GET /groups/{id}":               {request: "/groups/CHAT", own: ownGroup, other: otherGroup},
	"GET /groups/{id}/picture":       {request: "/groups/CHAT/picture", own: ownGroup, other: otherGroup},
	"DELETE /messages/{id}":          {request: "/messages/SAME?chat=CHAT", own: knownLID},
	"DELETE /messages/{id}/pin":      {request: "/messages/SAME/pin?chat=CHAT"},

	"POST /send":                   messageProbe("/send"),
	"POST /outbox":                 messageProbe("/outbox"),
	"PUT /messages/{id}":           {request: `/messages/SAME {"chat":CHAT,"message":"Hi"}`},
	"POST /messages/{id}/reaction": {request: `/messages/SAME/reaction {"chat":"CHAT","emoji":""}`},
	"POST /messages/{id}/pin":      {request: `/messages/SAME/pin {"chat":"CHAT"}`},
	"POST /messages/{id}/vote":     {request: `/messages/SAME/vote {"chat":"CHAT","options":[]}`},
	"POST /messages/{id}/forward": {request: `/messages/SAME/forward {"chat":"CHAT","to":"` + ownGroup + `"}`,
		more: []string{`/messages/SAME/forward {"chat":"` + ownGroup + `","to":"` + otherPhone + `"}`}},
}

// routesWithoutChats accept a key that is limited to chats, because they have no access to any. MCP tools go through the other routes.
var routesWithoutChats = []string{"GET /key", "GET /openapi.yaml", "GET /session", "GET /sessions", "POST /mcp"}

// Each route either rejects a key that is limited to chats, or has a probe that shows that it keeps to them.
func TestChatLimitedKeyOnEveryRoute(t *testing.T) {
	t.Parallel()
	f := newChatFixture(t)
	for _, a := range slices.Concat(f.actions(), f.cloudActions()) {
		probe, hasProbe := chatProbes[a.Route]
		switch {
		case a.Route == "", a.Scope == 0: // no API key reaches these
		case a.Flags&call.Cloud != 0, !hasProbe && !slices.Contains(routesWithoutChats, a.Route):
			// No real key has all of these scopes, but the route must not depend on that.
			grant := &keys.Grant{All: true, Scopes: ^keys.Scopes(0), Chats: []string{knownPhone}}
			got := f.serve(&call.Request{Action: &a, Cliente: 51, Grant: grant, Deadline: time.Now().Add(f.cfg.Limits.RequestTimeout)})
			if got.Status != 403 || !strings.Contains(string(got.Body), "can't use this route") {
				t.Errorf("%s has no probe, and doesn't reject the key: %d %s", a.Route, got.Status, got.Body)
			}
		case hasProbe:
			f.runProbe(a.Route, probe)
		}
	}
}

func (f *chatFixture) runProbe(route string, p chatProbe) {
	if route == "GET /status" {
		f.session.setSnapshot(account.Snapshot{State: account.QRRequired, QR: "code"})
		defer f.session.setSnapshot(account.Snapshot{State: account.Ready})
	}
	method, _, _ := strings.Cut(route, " ")
	mark := cmp.Or(p.reveals, otherMark)
	own := method + " " + strings.ReplaceAll(p.request, "CHAT", cmp.Or(p.own, ownPhone))
	if status, trace := f.trace(f.limited, own); status >= 300 || strings.Contains(trace, mark) {
		f.t.Errorf("%s: got %d %s, want a success without other chats", own, status, trace)
	}
	for _, other := range append(p.more, strings.ReplaceAll(p.request, "CHAT", cmp.Or(p.other, otherPhone))) {
		other = method + " " + other
		if status, trace := f.trace(f.limited, other); status >= 500 || strings.Contains(trace, mark) {
			f.t.Errorf("%s failed or reached another chat: %d %s", other, status, trace)
		}
		if status, trace := f.trace(f.unlimited, other); !strings.Contains(trace, mark) {
			f.t.Errorf("%s proves nothing, because it reaches no other chat without a limit either: %d %s", other, status, trace)
		}
	}
}

func TestChatRulesNameExistingRoutes(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("docs/chat-limited-keys.md")
	if err != nil {
		t.Fatal(err)
	}
	r := start(t, newFixture(), nil)
	for _, route := range chatscope.Routes() {
		if r.table.Route(route) == nil {
			t.Errorf("package chatscope has a rule for %s, which isn't a route", route)
		}
		if !strings.Contains(string(page), "`"+route+"`") {
			t.Errorf("docs/chat-limited-keys.md doesn't list %s", route)
		}
	}
}

func TestChatLimitedKeyGetsFullPages(t *testing.T) {
	t.Parallel()
	f := newChatFixture(t)
	item := regexp.MustCompile(`(?:\[|,)\{"(?:id|chat)":"([^"]+)"|"jid":"([^"]+)"`)
	cursor := regexp.MustCompile(`"next_cursor":"([^"]+)"`)
	for path, want := range map[string][]string{
		"/chats":    {knownPhone, ownGroup},
		"/groups":   {ownGroup, "30@g.us"},
		"/contacts": {"5491100000001@s.whatsapp.net", "9@lid"},
	} {
		next := ""
		for i, jid := range want {
			body := f.request(f.limited, "GET "+path+"?limit=1&cursor="+next).body
			items, more := item.FindAllStringSubmatch(body, -1), cursor.FindStringSubmatch(body)
			if len(items) != 1 || items[0][1]+items[0][2] != jid || (more == nil) != (i == len(want)-1) {
				t.Errorf("page %d of %s: got %s, want %s", i+1, path, body, jid)
			} else if more != nil {
				next = more[1]
			}
		}
	}
}

func TestChatLimitedKeyErrors(t *testing.T) {
	t.Parallel()
	f := newChatFixture(t)
	const image = `POST /send {"to":"` + ownPhone + `","type":"image","file":`
	for _, c := range []struct {
		request string
		code    int
		want    string
	}{
		{`POST /send {"to":"` + knownLID + `","message":"Hi","link_preview":false}`, 200, "ok"},
		{image + `{"message_id":"GROUP","chat":"` + ownGroup + `"}}`, 200, "ok"},
		{image + `{"data":"aGk="}}`, 200, "ok"},
		// The account knows the number in the key's form, so the other form may be another person's. It knows neither form of the second.
		{`POST /send {"to":"541100000002","message":"Hi"}`, 403, "541100000002 is not one of them"},
		{`POST /send {"to":"541100000001","message":"Hi"}`, 200, "ok"},
		{image + `{"media_id":1}}`, 403, "can't use file.media_id"},
		{image + `{"message_id":"OWN"}}`, 403, "needs file.chat"},
		{image + `"https://example.com/"}`, 400, "file must be"},
		{`POST /send {"to":"` + ownPhone + `","type":"album","items":{}}`, 400, "items must be"},
		{`POST /send {"to":["` + ownPhone + `"]}`, 400, "to must be a string"},
		{`POST /send {"to":"Ana","message":"Hi"}`, 400, "INVALID_RECIPIENT"},
		{`POST /send {"message":"Hi"}`, 400, "to is required"},
		{`POST /send {"to":`, 400, "INVALID_REQUEST"},
		{`DELETE /messages/OWN`, 400, "chat is required"},
		{`GET /lids/` + ownPhone, 403, "is not one of them"},
		{`GET /events?types=message,session.qr`, 403, "can't receive session.qr"},
		{`GET /qr`, 403, "can't use this route"},
		{`GET /v21.0/51/phone_numbers`, 403, "can't use this route"},
	} {
		if got := f.request(f.limited, c.request); got.code != c.code || !strings.Contains(got.body, c.want) {
			t.Errorf("%s: got %d %s, want %d %s", c.request, got.code, got.body, c.code, c.want)
		}
	}
	for _, route := range []string{"GET /messages/%s", "GET /messages/%s/media", "GET /outbox/out_%s", "DELETE /outbox/out_%s"} {
		id := "OTHER"
		if strings.Contains(route, "outbox") {
			id = "other"
		}
		hidden, missing := f.request(f.limited, strings.Replace(route, "%s", id, 1)), f.request(f.limited, strings.Replace(route, "%s", "x", 1))
		if hidden.code != 404 || hidden.errorBody() != missing.errorBody() {
			t.Errorf("%s: got %d %s for another chat, want %s", route, hidden.code, hidden.body, missing.body)
		}
	}
}
