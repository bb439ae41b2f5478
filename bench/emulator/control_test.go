package emulator

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"image"
	"image/png"
	"net/http"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
)

// This test runs pairing, messaging and faults over HTTP, as other processes do.
func TestControlAPI(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	ctl := control.Dial("http://" + e.Addr() + "/")
	defer ctl.Close()
	ctx := t.Context()
	about, err := ctl.About(ctx)
	key := e.RootKey()
	if err != nil || about.Endpoint != "ws://"+e.Addr()+"/ws/chat" || about.RootKey != hex.EncodeToString(key[:]) {
		t.Fatal(about, err)
	}
	if j, err := ctl.AddPhone(ctx, ana, "Ana"); err != nil || j != ana+"@s.whatsapp.net" {
		t.Fatal(j, err)
	}
	if _, err := ctl.AddPhone(ctx, beto, "Beto"); err != nil {
		t.Fatal(err)
	}
	c := newClient(t, e, nil)
	c.connect()
	device, err := ctl.Scan(ctx, ana, qrImage(t, await[*events.QR](c, nil).Codes[0]))
	if err != nil || device != ana+":1@s.whatsapp.net" {
		t.Fatal(device, err)
	}
	await[*events.Connected](c, nil)
	sendTo(t, c, beto, "hola")
	inboxOf(t, e, beto, 1)
	inbox, err := ctl.Inbox(ctx, beto)
	if err != nil || len(inbox) != 1 || inbox[0].Text != "hola" || inbox[0].FromDevice != device {
		t.Fatal(inbox, err)
	}
	id, err := ctl.SendMessage(ctx, beto, ana, "chau")
	if err != nil {
		t.Fatal(err)
	}
	await(c, func(m *events.Message) bool { return m.Info.ID == id })
	devices, err := ctl.Devices(ctx)
	if err != nil || len(devices) != 1 || !devices[0].Connected || devices[0].Logins != 1 || devices[0].LastLoginAt.IsZero() {
		t.Fatal(devices, err)
	}
	stats, err := ctl.Stats(ctx)
	if err != nil || stats.Messages != 2 || stats.Connected != 1 {
		t.Fatal(stats, err)
	}
	all, err := ctl.Events(ctx, 0)
	if err != nil || len(all) < 6 || all[0].N != 1 {
		t.Fatal(all, err)
	}
	if late, err := ctl.Events(ctx, all[2].N); err != nil || late[0].N != 4 {
		t.Fatal(late, err)
	}
	if err := ctl.SetFault(ctx, fault.Fault{Kind: fault.Delay, Number: ana, ForMS: 10}); err != nil {
		t.Fatal(err)
	}
	if err := ctl.ClearFaults(ctx); err != nil {
		t.Fatal(err)
	}
	if sent, err := ctl.Sent(ctx, ana); err != nil || len(sent) != 1 {
		t.Fatal(sent, err)
	}
	if err := ctl.Unlink(ctx, ana, device); err != nil {
		t.Fatal(err)
	}
	await[*events.LoggedOut](c, nil)
	if _, err := ctl.Inbox(ctx, caro); !errors.Is(err, server.ErrNotFound) {
		t.Fatal(err)
	}
}

func TestDocumentedRoutesExist(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	calls := regexp.MustCompile(`(?m)^([A-Z]+) (\S+) `).FindAllStringSubmatch(control.Calls, -1)
	if len(calls) < 30 {
		t.Fatalf("calls.txt lists only %d routes", len(calls))
	}
	for _, c := range calls {
		if _, resp := call(t, e, c[1], c[2], ""); strings.Contains(resp, "no such call") {
			t.Errorf("%s %s: %s", c[1], c[2], resp)
		}
	}
}

// calls.txt lists every field of each request body, and names no Go types.
func TestRequestFieldsAreDocumented(t *testing.T) {
	t.Parallel()
	if types := regexp.MustCompile(`\b[a-z]+\.[A-Z]\w+`).FindAllString(control.Calls, -1); len(types) > 0 {
		t.Errorf("calls.txt names the Go types %v", types)
	}
	for calls, body := range map[string]any{
		"POST /phones/{n}/(messages|react|edit|revoke|vote|pin|unpin|tap)": phone.SendRequest{},
		"POST /phones/{n}/(react|read)":                                    phone.ReadRequest{},
		"POST /phones/{n}/typing":                                          phone.Typing{}, "POST /phones/{n}/media": phone.ReuploadPolicy{},
		"POST /phones/{n}/timer":         phone.TimerRequest{},
		"POST /phones/{n}/(call|hangup)": phone.CallRequest{}, "PATCH /groups/{jid}": server.GroupChange{}, "POST /devices": server.LinkRequest{},
		"POST /phones/{n}/profile": server.Profile{}, "POST /phones/{n}/contacts": phone.AddressBookEntry{},
		"POST /phones/{n}/app-state": phone.AppStateChange{}, "POST /phones/{n}/app-state/faults": server.AppStateFaults{},
		"POST /phones/{n}/greeting": phone.Greeting{}, "POST /phones/{n}/sync": phone.HistoryPolicy{},
		"POST /stanza": server.RawStanza{}, "POST /versions": server.Versions{}, "POST /faults": fault.Fault{},
	} {
		entry := regexp.MustCompile(`(?m)^` + strings.NewReplacer("{", `\{`, "}", `\}`).Replace(calls) + ` .*\n(?: .*\n)*`)
		doc := strings.Join(entry.FindAllString(control.Calls, -1), "")
		for field := range reflect.TypeOf(body).Fields() {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if other := map[string]string{"chat": "to", "message": "text"}[name]; !strings.Contains(doc, `"`+name+`"`) && other == "" {
				t.Errorf("%s doesn't document %q:\n%s", calls, name, doc)
			}
		}
	}
}

func TestControlAPIRejectsInvalidInput(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	blank := new(bytes.Buffer)
	if err := png.Encode(blank, image.NewGray(image.Rect(0, 0, 64, 64))); err != nil {
		t.Fatal(err)
	}
	blankImage := "data:image/png;base64," + base64.StdEncoding.EncodeToString(blank.Bytes())
	key := base64.StdEncoding.EncodeToString(make([]byte, 32))
	unknown := "2@abc," + key + "," + key + "," + key
	httpClient := &http.Client{Transport: &http.Transport{}}
	defer httpClient.CloseIdleConnections()
	for _, c := range []struct {
		method, path, body string
		status             int
		wantText           string
	}{
		{"POST", "/phones", `{`, 400, "JSON"},
		{"POST", "/phones", ``, 400, "JSON"},
		{"POST", "/phones", `[]`, 400, "JSON"},
		{"POST", "/phones", `{"number":7}`, 400, "JSON"},
		{"POST", "/phones", `{"number":"` + beto + `"} {}`, 400, "follows"},
		{"POST", "/phones", `{"number":"+5491100"}`, 400, "digits"},
		{"POST", "/phones", `{"number":"0123456"}`, 400, "digits"},
		{"POST", "/phones", `{"name":"x"}`, 400, "digits"},
		{"POST", "/phones", `{"number":"` + ana + `"}`, 409, "exists"},
		{"POST", "/phones/" + beto + "/scan", `{"qr":"` + unknown + `"}`, 404, beto},
		{"POST", "/phones/" + ana + "/scan", `{}`, 400, "empty"},
		{"POST", "/phones/" + ana + "/scan", `{"qr":"a,b"}`, 400, "fields"},
		{"POST", "/phones/" + ana + "/scan", `{"qr":"a,b,c,d"}`, 400, "field 2"},
		{"POST", "/phones/" + ana + "/scan", `{"qr":"data:image/png;base64,!!"}`, 400, "picture"},
		{"POST", "/phones/" + ana + "/scan", `{"qr":"data:image/png;base64,AAAA"}`, 400, "picture"},
		{"POST", "/phones/" + ana + "/scan", `{"qr":"` + blankImage + `"}`, 400, "no QR code"},
		{"POST", "/phones/" + ana + "/scan", `{"qr":"` + unknown + `"}`, 409, "unknown"},
		{"POST", "/phones/" + ana + "/unlink", `{"device":"x"}`, 400, "device"},
		{"POST", "/phones/" + ana + "/unlink", `{"device":"` + ana + `:9@s.whatsapp.net"}`, 404, "9"},
		{"POST", "/phones/" + ana + "/messages", `{"to":"` + beto + `","text":"x"}`, 404, beto},
		{"POST", "/phones/" + ana + "/messages", `{"to":"` + ana + `"}`, 400, "text"},
		{"POST", "/phones/" + ana + "/messages", `{"to":"` + ana + `","text":"x"}`, 409, "no linked device"},
		{"GET", "/phones/nobody/inbox", ``, 400, "nobody"},
		{"GET", "/events?since=x", ``, 400, "since"},
		{"GET", "/events?since=-1", ``, 400, "since"},
		{"POST", "/faults", `{"kind":"earthquake","number":"*"}`, 400, "earthquake"},
		{"POST", "/faults", `{"kind":"drop"}`, 400, "number"},
		{"POST", "/faults", `{"kind":"drop","number":"` + beto + `"}`, 404, beto},
		{"POST", "/faults", `{"kind":"drop","number":"*","for_ms":-1}`, 400, "for_ms"},
		{"POST", "/faults", `{"kind":"drop","number":"*","for_ms":1.5}`, 400, "JSON"},
		{"POST", "/faults", `{"kind":"fail","number":"*"}`, 400, "code"},
		{"POST", "/groups", `{"subject":"x","members":["` + ana + `"]}`, 400, "two"},
		{"GET", "/nothing", ``, 404, "/nothing"},
		{"PUT", "/phones", ``, 404, "PUT"},
		{"POST", "/phones", `{"number":"` + strings.Repeat("1", 4<<20) + `"}`, 413, ""},
	} {
		name := c.method + " " + c.path + " " + c.body[:min(len(c.body), 40)]
		req, err := http.NewRequestWithContext(t.Context(), c.method, "http://"+e.Addr()+c.path, strings.NewReader(c.body))
		if err != nil {
			t.Fatal(err)
		}
		resp, err := httpClient.Do(req)
		if err != nil {
			t.Fatal(name, err)
		}
		var out struct{ Error string }
		err = json.NewDecoder(resp.Body).Decode(&out)
		resp.Body.Close()
		if err != nil || resp.StatusCode != c.status || out.Error == "" || !strings.Contains(out.Error, c.wantText) {
			t.Errorf("%s: %d %q (%v), want %d and %q", name, resp.StatusCode, out.Error, err, c.status, c.wantText)
		}
	}
}
