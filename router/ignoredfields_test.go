package router

import (
	"fmt"
	"strings"
	"testing"

	"session-manager/node/account"
)

const (
	nativeSend = "/send"
	cloudSend  = "/v22.0/51/messages"
	someURL    = `"https://files.example/a"`
)

// sendingNodes returns the URLs of an owner and of a node that forwards to it, and the owner's session.
func sendingNodes(t *testing.T) ([]string, *fakeSession) {
	session := newFakeSession(account.Snapshot{State: account.Ready})
	local := startOwner(t, nil)
	local.fixture.session = session
	return []string{"http://" + local.public, "http://" + start(t, ownedBy(local.peer), nil).public}, session
}

func sendBody(fields string) string { return `{"to":"5491100000002",` + fields + `}` }

// A request is rejected if its message would be wrong without one of its parts. The previous release dropped that part and sent the
// rest, so a retry of such a message still reaches the session, with the hash that it had then.
func TestDroppedPartsAreRejectedExceptInRetries(t *testing.T) {
	t.Parallel()
	nodes, session := sendingNodes(t)
	const text, cloudText = `"message":"a"`, `"text":{"body":"a"}`
	for i, row := range []struct{ path, fields, sentAs, want string }{
		{nativeSend, text + `,"file":{"url":` + someURL + `}`, text, "file needs the type"},
		{nativeSend, text + `,"type":"text","file":` + someURL, text, "file needs the type"},
		{nativeSend, text + `,"poll":{"name":"When?","options":["a","b"]}`, text, "poll needs"},
		{nativeSend, text + `,"contacts":[{"name":"Ana","phone":"1"}]`, text, "contacts needs"},
		{nativeSend, text + `,"latitude":-34.6,"longitude":-58.4`, text, "latitude and longitude need"},
		{nativeSend, text + `,"latitude":0,"longitude":-78.4`, text, "latitude and longitude need"},
		{nativeSend, text + `,"send_at":"2999-01-01T09:00:00-03:00"`, text, "send_at is in the future"},
		{cloudSend, cloudText + `,"send_at":"2999-01-01T09:00:00Z"`, cloudText, "send_at is in the future"},
		{cloudSend, cloudText + `,"image":{"link":` + someURL + `}`, cloudText, "image cannot be part of a message of type text"},
		{cloudSend, `"type":"image","image":{"link":` + someURL + `},` + cloudText, `"type":"image","image":{"link":` + someURL + `}`,
			"text cannot be part of a message of type image"},
		{cloudSend, `"type":"audio","audio":{"link":` + someURL + `,"caption":"a"}`, `"type":"audio","audio":{"link":` + someURL + `}`,
			"no caption on type audio"},
		{cloudSend, `"type":"sticker","sticker":{"link":` + someURL + `,"caption":"a"}`, `"type":"sticker","sticker":{"link":` + someURL + `}`,
			"no caption on type sticker"},
	} {
		for j, node := range nodes {
			key, before := fmt.Sprintf("Idempotency-Key: %d-%d", i, j), len(session.messages())
			for _, header := range []string{key, "X-Without: key"} {
				a := fetch(t, "POST", node+row.path, sendBody(row.fields), cliente, header)
				if a.code != 400 || !strings.Contains(a.body, row.want) || len(session.messages()) > before {
					t.Fatalf("%s at node %d: %d %s", row.fields, j, a.code, a.body)
				}
			}
			fetch(t, "POST", node+row.path, sendBody(row.sentAs), cliente, key)
			a := fetch(t, "POST", node+row.path, sendBody(row.fields), cliente, key)
			if sent := session.messages()[before:]; a.code != 200 || len(sent) != 2 || sent[0].BodyHash != sent[1].BodyHash {
				t.Errorf("the retry of %s at node %d: %d %s", row.fields, j, a.code, a.body)
			}
		}
	}
}

func TestSendPointsToTheOutboxForAFutureTime(t *testing.T) {
	t.Parallel()
	nodes, session := sendingNodes(t)
	for _, fields := range []string{`"message":"a"`, `"type":"image",` + anyFile, `"type":"location","latitude":1,"longitude":2`} {
		a := fetch(t, "POST", nodes[0]+nativeSend, sendBody(fields+`,"send_at":"2999-01-01T09:00:00Z"`), cliente)
		if a.code != 400 || !strings.Contains(a.body, "use POST /outbox") || len(session.messages()) > 0 {
			t.Errorf("%s: %d %s", fields, a.code, a.body)
		}
	}
}

func TestCaptionsThatPhonesDoNotShowAreRejected(t *testing.T) {
	t.Parallel()
	nodes, session := sendingNodes(t)
	for _, kind := range []string{"audio", "voice", "sticker"} {
		upload, multipart := form([]byte("sound"), "to=5491100000002", "type="+kind, "caption=listen")
		for _, a := range []response{
			fetch(t, "POST", nodes[0]+nativeSend, sendBody(`"type":"`+kind+`","file":{"url":`+someURL+`},"caption":"listen"`), cliente),
			fetch(t, "POST", nodes[1]+nativeSend, upload, cliente, multipart),
		} {
			if a.code != 400 || !strings.Contains(a.body, "no caption on type "+kind) || len(session.messages()) > 0 {
				t.Errorf("%s: %d %s", kind, a.code, a.body)
			}
		}
	}
}

func TestIgnoredFieldsAreNamed(t *testing.T) {
	t.Parallel()
	nodes, _ := sendingNodes(t)
	var many, capped []string
	for i := range 100 {
		many, capped = append(many, fmt.Sprintf(`"f%02d":1`, i)), append(capped, fmt.Sprintf("f%02d", i))
	}
	const file = `"file":{"url":` + someURL + `}`
	for _, row := range []struct{ path, fields, want string }{
		{nativeSend, `"message":"a","cliente_id":51,"type":"text","typing_ms":1,"callback_data":"b","file":null,"note":""`, ""},
		{nativeSend, `"message":"a","name":"Ana","campaign":{"id":7},"caption":"b"`, "campaign, caption, name"},
		{nativeSend, `"message":"a","file":{"url":""},"contacts":[],"poll":false,"latitude":0,"longitude":0`,
			"contacts, file, latitude, longitude, poll"},
		{nativeSend, `"message":"a","send_at":"2020-01-01T00:00:00Z"`, "send_at"},
		{nativeSend, `"message":"a","x\r\nSet-Cookie: a,ñ":1,"":1,"` + strings.Repeat("z", 70000) + `":1`,
			"_, x__Set-Cookie__a__, " + strings.Repeat("z", 48)},
		{nativeSend, `"message":"a",` + strings.Join(many, ","), strings.Join(capped[:16], ", ") + ", ..."},
		{nativeSend, `"type":"document",` + file + `,"filename":"a.pdf","caption":"b"`, ""},
		{nativeSend, `"type":"audio",` + file + `,"filename":"a.mp3","caption":""`, "filename"},
		{nativeSend, `"type":"image","file":{"url":` + someURL + `,"chat":"5491100000003"}`, "file.chat"},
		{nativeSend, `"type":"document","file":{"message_id":"3EB0A","filename":"a.pdf","mimetype":"application/pdf"}`, ""},
		{nativeSend, `"type":"image","file":{"message_id":"3EB0A","filename":"a","mimetype":"b"}`, "file.filename, file.mimetype"},
		{nativeSend, `"type":"contact","contacts":{"vcard":"BEGIN:VCARD\nFN:Ana\nEND:VCARD","phone":"1"}`, "contacts.phone"},
		{nativeSend, `"type":"poll","poll":{"name":"a","options":["b","c","d"],"multiple":true,"selectable":2}`, "poll.selectable"},
		{cloudSend, `"messaging_product":"whatsapp","recipient_type":"individual","text":{"body":"a","preview_url":false},"image":{}`, ""},
		{cloudSend, `"text":{"body":"a","preview_url":true},"tag":"b"`, "tag"},
		{cloudSend, `"text":{"body":"a","preview_url":"please"}`, "text.preview_url"},
		{cloudSend, `"type":"location","location":{"latitude":1,"longitude":2,"url":"b"}`, "location.url"},
		{cloudSend, `"type":"reaction","reaction":{"message_id":"3EB0A","emoji":"👍"},"context":{"message_id":"3EB0B"}`, "context.message_id"},
		{cloudSend, `"type":"interactive","interactive":{"type":"button","body":{"text":"a"},` +
			`"action":{"buttons":[{"type":"reply","reply":{"id":"b","title":"c","icon":"d"}}]}}`, "interactive.action.buttons.reply.icon"},
	} {
		for i, node := range nodes {
			a := fetch(t, "POST", node+row.path, sendBody(row.fields), cliente)
			if got := a.header.Get("X-Ignored-Fields"); a.code != 200 || got != row.want {
				t.Errorf("%.200s at node %d: %d %s, ignored %q, want %q", row.fields, i, a.code, a.body, got, row.want)
			}
		}
	}
	if a := fetch(t, "POST", nodes[0]+"/v22.0/51", `{"pin":"123456"}`); a.header.Get("X-Ignored-Fields") != "pin" {
		t.Errorf("a setting that does not exist here: %d %v", a.code, a.header)
	}
	upload, multipart := form([]byte("picture"), "to=5491100000002", "type=image", "filename=b.png")
	if a := fetch(t, "POST", nodes[1]+nativeSend, upload, cliente, multipart); a.header.Get("X-Ignored-Fields") != "filename" {
		t.Errorf("a forwarded form: %d %v", a.code, a.header)
	}
}

func TestPagesCanReadIgnoredFields(t *testing.T) {
	t.Parallel()
	const page = "https://hub.example"
	node := startOwner(t, func(c *Config) { c.Origins.Pages = []string{page} })
	a := fetch(t, "POST", "http://"+node.public+nativeSend, sendBody(`"message":"a","tag":1`), cliente, "Origin: "+page)
	if a.header.Get("X-Ignored-Fields") != "tag" || !strings.Contains(a.header.Get("Access-Control-Expose-Headers"), "X-Ignored-Fields") {
		t.Errorf("unexpected response: %d %v", a.code, a.header)
	}
}

func TestMisplacedFilesAreExplained(t *testing.T) {
	t.Parallel()
	nodes, _ := sendingNodes(t)
	untyped, untypedHeader := form([]byte("report"), "to=5491100000002")
	misnamed, misnamedHeader := form([]byte("report"), "to=5491100000002", "type=document", "document="+strings.Repeat("x", 600<<10))
	dataURL := sendBody(`"type":"image","file":{"url":"data:image/png;base64,AAAA"}`)
	for _, node := range nodes {
		for want, a := range map[string]response{
			"file needs the type":           fetch(t, "POST", node+nativeSend, untyped, cliente, untypedHeader),
			`part \"document\" is too long`: fetch(t, "POST", node+nativeSend, misnamed, cliente, misnamedHeader),
			"belongs in data":               fetch(t, "POST", node+nativeSend, dataURL, cliente),
		} {
			if a.code != 400 || !strings.Contains(a.body, want) {
				t.Errorf("got %d %s, want %s", a.code, a.body, want)
			}
		}
	}
}
