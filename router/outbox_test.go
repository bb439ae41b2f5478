package router

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"image"
	"image/gif"
	"image/png"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

// startOutbox starts a node on which no account has an owner, and returns the URL of /outbox.
func startOutbox(t *testing.T, change func(*Config)) (string, *fixture) {
	w := newFixture()
	r := start(t, w, func(c *Config) {
		if c.Chat = parseChat; change != nil {
			change(c)
		}
	})
	return "http://" + r.public + "/outbox", w
}

// expect checks a response's status, and that its body contains the given texts.
func expect(t *testing.T, what string, got response, code int, texts ...string) {
	t.Helper()
	if got.code != code || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(got.body, text) }) {
		t.Errorf("%.200s: got %d %s, want %d with %q", what, got.code, got.body, code, texts)
	}
}

func samplePNG() []byte {
	var b bytes.Buffer
	_ = png.Encode(&b, image.NewGray(image.Rect(0, 0, 40, 30)))
	return b.Bytes()
}

func inlineFile(content []byte) string {
	return `"file":{"data":"` + base64.StdEncoding.EncodeToString(content) + `"}`
}

func fromNow(d time.Duration) string { return time.Now().Add(d).Format(time.RFC3339) }

func TestOutboxAcceptsAnItemWithoutAnOwner(t *testing.T) {
	t.Parallel()
	url, w := startOutbox(t, nil)
	at := time.Now().Add(time.Hour).Truncate(time.Second)
	local := at.In(time.FixedZone("", -3*3600)).Format(time.RFC3339)
	got := fetch(t, "POST", url, sendBody(`"message":"hola","send_at":"`+local+`","tag":"año 1","order":7`), cliente)
	expect(t, "scheduled", got, 202, `{"id":"out_51_000","state":"queued","to":"5491100000002","tag":"año 1","created_at":"`,
		`"send_at":"`+at.UTC().Format("2006-01-02T15:04:05.000Z")+`"`, `"waiting_for":"send_at","message_id":null,"error":null,`)
	if ignored := got.header.Get("X-Ignored-Fields"); ignored != "order" {
		t.Errorf("ignored fields: %q", ignored)
	}
	for range 2 { // without a key, an identical body is another item
		expect(t, "due", fetch(t, "POST", url, body, cliente), 202, `"tag":null`, `"waiting_for":"account"`)
	}
	all := w.outbox.accepted()
	if len(all) != 3 || all[0].Message.Text != "hola" || !all[0].SendAt.Equal(at) || !all[0].ExpiresAt.IsZero() || !all[1].SendAt.IsZero() {
		t.Errorf("accepted %+v", all)
	}
}

func TestOutboxAcceptsEveryEncodingOfSend(t *testing.T) {
	t.Parallel()
	url, w := startOutbox(t, nil)
	picture, own := samplePNG(), `,"tag":"7","send_at":"`+fromNow(time.Hour)+`","expires_at":"`+fromNow(2*time.Hour)+`"`
	large := bytes.Repeat([]byte("text "), 40_000) // streamed to disk
	item := `{"type":"image",` + inlineFile(picture) + `}`
	upload, multipart := form(picture, "to=5491100000002", "type=image", "tag=7",
		"send_at="+fromNow(time.Hour), "expires_at="+fromNow(2*time.Hour))
	expect(t, "form", fetch(t, "POST", url, upload, cliente, multipart), 202)
	for _, fields := range []string{
		`"type":"document",` + inlineFile(large),
		`"type":"album","items":[` + item + `,` + item + `]`,
		`"type":"video","file":{"url":"https://example.com/a.mp4"}`,
		`"type":"contact","contacts":[{"name":"Ana","phone":"5491100000003"}]`,
		`"message":"https://example.com","link_preview":{"title":"A","image":{"data":"QUJD"}}`,
	} {
		expect(t, fields, fetch(t, "POST", url, sendBody(fields+own), cliente), 202)
	}
	all := w.outbox.accepted()
	for i, r := range all {
		if r.Tag != "7" || r.SendAt.IsZero() || !r.ExpiresAt.After(r.SendAt) {
			t.Errorf("request %d has the tag %q, and the times %v and %v", i, r.Tag, r.SendAt, r.ExpiresAt)
		}
	}
	if p := all[len(all)-1].Message.LinkPreview; p == nil || p.Image == nil || p.Image.Size != 3 {
		t.Errorf("link preview: %+v", p)
	}
	w.outbox.with(func() {
		if !slices.Equal(w.outbox.files, []string{string(picture), string(large), string(picture), string(picture)}) {
			t.Errorf("the %d stored files differ from the uploads", len(w.outbox.files))
		}
	})
}

func TestOutboxRejectsInvalidRequests(t *testing.T) {
	t.Parallel()
	url, w := startOutbox(t, func(c *Config) { c.FileGuard = netguard.New(false) })
	const text = `"message":"a",`
	for fields, want := range map[string]string{
		`"message":""`:                                                      "Missing required fields",
		`"message":"a","to":"nobody"`:                                       "INVALID_RECIPIENT",
		text + `"send_at":"2030-01-01T09:00:00"`:                            "send_at must be a time with an offset",
		text + `"send_at":3600`:                                             "send_at must be a time",
		text + `"send_at":""`:                                               "send_at must be a time",
		text + `"send_at":"0001-01-01T00:00:00Z"`:                           "send_at must be after 1970",
		text + `"expires_at":"tomorrow"`:                                    "expires_at must be a time",
		text + `"send_at":"` + fromNow(account.MaxSchedule+time.Hour) + `"`: "at most 90 days",
		text + `"tag":"` + strings.Repeat("ñ", 129) + `"`:                   "tag must be",
		text + `"tag":"a\nb"`:                                               "tag must be",
		text + `"sendAt":"2030-01-01T09:00:00Z"`:                            "no field sendAt here: use send_at",
		text + `"snd_at":"2100-01-01T09:00:00Z"`:                            "snd_at has a future time",
		`"type":"image","when":"later",` + anyFile:                          "filename, send_at, expires_at, tag",
		text + `"schedule_at":"tomorrow"`:                                   "use send_at",
		text + `"scheduled_at":1893456000`:                                  "use send_at",
		text + `"expiresAt":"2030-01-01T09:00:00Z"`:                         "use expires_at",
		text + anyFile:                                                      "file needs the type",
		text + `"link_preview":{"url":"https://example.com"}`:               "url must appear in message",
		text + `"mentions":["1@g.us"]`:                                      "mentions:",
		text + `"reply_to":{"id":"3EB0","sender":"x"}`:                      "reply_to:",
		`"type":"voice","caption":"a",` + anyFile:                           "no caption on type voice",
		`"type":"image","order":7,` + anyFile:                               "no field order",
		`"type":"image","file":{"url":"ftp://example.com/a"}`:               "must start with http",
		`"type":"image","file":{"url":"http://files.internal/a.jpg"}`:       "file: url:",
		`"type":"contact","contacts":[{"name":"Ana","phone":"x"}]`:          "not a phone number",
	} {
		request := sendBody(fields)
		if strings.Contains(fields, `"to"`) {
			request = "{" + fields + "}"
		}
		expect(t, fields, fetch(t, "POST", url, request, cliente, "Idempotency-Key: k"), 400, want)
	}
	expect(t, "long key", fetch(t, "POST", url, body, cliente, "Idempotency-Key: "+strings.Repeat("k", 256)), 400, "Idempotency-Key")
	expect(t, "null", fetch(t, "POST", url, "null", cliente), 400)
	if all := w.outbox.accepted(); len(all) > 0 {
		t.Errorf("accepted %+v", all)
	}
}

func TestOutboxRejectsOnlyFilesThatNoOwnerCouldSend(t *testing.T) {
	t.Parallel()
	url, _ := startOutbox(t, nil)
	var animation bytes.Buffer
	_ = gif.Encode(&animation, image.NewGray(image.Rect(0, 0, 40, 30)), nil)
	picture, page := samplePNG(), []byte("<!DOCTYPE html><html><body>Log in</body></html>")
	for _, row := range []struct {
		name, fields string
		content      []byte
		want         int
	}{
		{"convertible", `"type":"video"`, animation.Bytes(), 202},
		{"resizable", `"type":"sticker"`, picture, 202},
		{"conversion forbidden", `"type":"video","convert":false`, animation.Bytes(), 415},
		{"wrong type", `"type":"voice"`, picture, 415},
		{"no picture", `"type":"image"`, page, 415},
		{"truncated", `"type":"image"`, picture[:len(picture)-30], 415},
		{"truncated document", `"type":"document"`, picture[:len(picture)-30], 202},
		{"page in place of a document", `"type":"document","filename":"a.pdf"`, page, 415},
		{"empty", `"type":"document"`, nil, 400},
		{"largest", `"type":"document"`, make([]byte, account.MaxOutboxFile), 202},
		{"too large", `"type":"document"`, make([]byte, account.MaxOutboxFile+1), 413},
	} {
		expect(t, row.name, fetch(t, "POST", url, sendBody(row.fields+","+inlineFile(row.content)), cliente), row.want)
	}
	album := `"type":"album","items":[{"type":"image",` + inlineFile(picture) + `},{"type":"image",` + inlineFile(page) + `}]`
	expect(t, "album", fetch(t, "POST", url, sendBody(album), cliente), 415, "items[1]")
}

func TestOutboxKeyIsValidForOneBody(t *testing.T) {
	t.Parallel()
	url, w := startOutbox(t, nil)
	const key, text = "Idempotency-Key: k", `"message":"https://example.com"`
	const preview = `,"link_preview":{"title":"A","image":{"data":"QUJD"}}`
	for _, want := range []string{"", "true"} {
		got := fetch(t, "POST", url, sendBody(text+preview), cliente, key)
		if expect(t, "same body", got, 202, "out_51_000"); got.header.Get("Idempotent-Replayed") != want {
			t.Errorf("Idempotent-Replayed is not %q", want)
		}
	}
	for _, fields := range []string{
		`"message":"https://example.org"` + preview, text, text + strings.Replace(preview, "QUJD", "QUJE", 1), text + preview + `,"tag":"a"`,
		text + preview + `,"send_at":"` + fromNow(time.Hour) + `"`, text + preview + `,"expires_at":"` + fromNow(time.Hour) + `"`,
	} {
		expect(t, fields, fetch(t, "POST", url, sendBody(fields), cliente, key), 422)
	}
	if n := len(w.outbox.accepted()); n != 1 {
		t.Errorf("accepted %d items", n)
	}
}

// The hash is stored with the item, so a retry must match it after an upgrade.
func TestOutboxHashNeverChanges(t *testing.T) {
	t.Parallel()
	url, w := startOutbox(t, nil)
	expect(t, "accept", fetch(t, "POST", url, sendBody(`"message":"https://example.com","link_preview":{"title":"A","image":{"data":"QUJD"}},`+
		`"send_at":"2020-01-01T09:00:00-03:00","expires_at":"2999-01-01T09:00:00Z","tag":"a"`), cliente), 202)
	const want = "e1bbd222ce49ff2755c421a1f5136418f973c8ce89d4bba3418956e26d57fe6e"
	if got := fmt.Sprintf("%x", w.outbox.accepted()[0].Message.BodyHash); got != want {
		t.Errorf("the hash is %s", got)
	}
}

func TestOutboxRetryWinsOverAnOptOut(t *testing.T) {
	t.Parallel()
	url, w := startOutbox(t, nil)
	expect(t, "before", fetch(t, "POST", url, body, cliente, "Idempotency-Key: k"), 202)
	w.outbox.with(func() { w.outbox.optOuts = []account.OptOut{{Phone: "5491100000002"}} })
	expect(t, "retry", fetch(t, "POST", url, body, cliente, "Idempotency-Key: k"), 202, "out_51_000")
	expect(t, "other body", fetch(t, "POST", url, sendBody(`"message":"b"`), cliente, "Idempotency-Key: k"), 422)
	expect(t, "other key", fetch(t, "POST", url, body, cliente, "Idempotency-Key: l"), 403, "RECIPIENT_OPTED_OUT")
	expect(t, "by LID", fetch(t, "POST", url, `{"to":"77@lid","message":"a"}`, cliente), 403, "RECIPIENT_OPTED_OUT")
}

func TestOutboxRetryWinsAtANodeWithStricterRules(t *testing.T) {
	t.Parallel()
	lenient, w := startOutbox(t, nil)
	strict, _ := startOutbox(t, func(c *Config) { c.Stores, c.FileGuard = w.stores, netguard.New(false) })
	request := sendBody(`"type":"image","file":{"url":"http://files.internal/a.jpg"}`)
	expect(t, "before", fetch(t, "POST", strict, request, cliente, "Idempotency-Key: k"), 400)
	expect(t, "accepted", fetch(t, "POST", lenient, request, cliente, "Idempotency-Key: k"), 202)
	expect(t, "retry", fetch(t, "POST", strict, request, cliente, "Idempotency-Key: k"), 202, "out_51_000")
}

func TestOutboxItemsForOnePersonShareAChat(t *testing.T) {
	t.Parallel()
	url, w := startOutbox(t, nil)
	for _, to := range []string{"5491100000002", knownLID, "5@g.us"} {
		expect(t, to, fetch(t, "POST", url, `{"to":"`+to+`","message":"a"}`, cliente), 202)
	}
	if all := w.outbox.accepted(); all[0].Chat != "541100000002@s.whatsapp.net" || all[1].Chat != all[0].Chat || all[2].Chat != "5@g.us" {
		t.Errorf("the chats are %s, %s and %s", all[0].Chat, all[1].Chat, all[2].Chat)
	}
}

// The owner sends an item without its request, so the item must carry what the caller's key allows.
func TestOutboxItemRecordsItsAPIKey(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	key, err := keys.CreateWith(file, keys.Grant{Name: "shop", All: true, Scopes: keys.Send})
	if err != nil {
		t.Fatal(err)
	}
	set, err := keys.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	url, w := startOutbox(t, func(c *Config) { c.Keys = set })
	expect(t, "accept", fetch(t, "POST", url, sendBody(`"type":"image","file":{"message_id":"3EB0"}`), cliente, "X-API-Key: "+key), 202)
	if r := w.outbox.accepted()[0]; r.APIKey != set.Check([]byte(key)).Reference() || !r.Message.File.OwnOnly {
		t.Errorf("API key %q, file %+v", r.APIKey, r.Message.File)
	}
}

func TestOutboxReportsErrorsOfTheStore(t *testing.T) {
	t.Parallel()
	url, w := startOutbox(t, nil)
	for err, want := range map[error]int{
		account.ErrNoAccount: 404, account.ErrOutboxFull: 429, account.ErrExpiresEarly: 400, account.ErrValueRejected: 400,
		account.ErrStoreUnavailable: 503,
	} {
		w.outbox.with(func() { w.outbox.writeErr = fmt.Errorf("%w: details", err) })
		expect(t, err.Error(), fetch(t, "POST", url, body, cliente), want)
	}
	w.outbox.with(func() { w.outbox.writeErr = errors.Join(ownership.ErrUnknownOutcome, account.ErrStoreUnavailable) })
	expect(t, "with a key", fetch(t, "POST", url, body, cliente, "Idempotency-Key: k"), 504, "OUTCOME_UNKNOWN", "same Idempotency-Key")
	expect(t, "without a key", fetch(t, "POST", url, body, cliente), 504, "GET /outbox")
	expect(t, "cancel", fetch(t, "DELETE", url+"/out_51_000", "", cliente), 504, "OUTCOME_UNKNOWN")
	expect(t, "cancel a tag", fetch(t, "DELETE", url+"?tag=a", "", cliente), 504, "OUTCOME_UNKNOWN")
	w.outbox.with(func() { w.outbox.readErr = account.ErrStoreUnavailable })
	expect(t, "before the write", fetch(t, "POST", url, body, cliente), 503, "STORE_UNAVAILABLE")

	starting, _ := startOutbox(t, func(c *Config) { c.Stores = func() Stores { return Stores{} } })
	expect(t, "starting", fetch(t, "POST", starting, body, cliente), 503)
}

// addSampleItems adds a sent, a failed and two queued items.
func addSampleItems(w *fixture) {
	w.outbox.with(func() {
		w.outbox.items = []account.OutboxItem{
			{ID: "out_51_a", State: account.OutboxSent, Tag: "x", MessageID: "3EB0"},
			{ID: "out_51_b", State: account.OutboxFailed, Error: account.ErrorInfo{Code: "NOT_ON_WHATSAPP", Message: "No such user"}},
			{ID: "out_51_c", State: account.OutboxQueued, Tag: "x"},
			{ID: "out_51_d", State: account.OutboxQueued, Tag: "y"},
		}
	})
}

func TestOutboxItemsAreListed(t *testing.T) {
	t.Parallel()
	url, w := startOutbox(t, nil)
	addSampleItems(w)
	for query, want := range map[string][]string{
		"?limit=2":                 {"out_51_a", "out_51_b", `"next_cursor":"out_51_b"`},
		"?limit=2&cursor=out_51_b": {"out_51_c", "out_51_d", `"next_cursor":null`},
		"?state=queued&tag=x":      {"out_51_c", `"next_cursor":null`},
		"?tag=none":                {`{"items":[],"next_cursor":null}`},
	} {
		got := fetch(t, "GET", url+query, "", cliente)
		if expect(t, query, got, 200, want...); strings.Count(got.body, `"id"`) != len(want)-1 {
			t.Errorf("%s: %s", query, got.body)
		}
	}
	for _, query := range []string{"?state=done", "?cursor=%00", "?tag=%ff", "?limit=0"} {
		expect(t, query, fetch(t, "GET", url+query, "", cliente), 400)
	}
	expect(t, "failed", fetch(t, "GET", url+"/out_51_b", "", cliente), 200, `"error":{"code":"NOT_ON_WHATSAPP","message":"No such user"}`)
	expect(t, "sent", fetch(t, "GET", url+"/out_51_a", "", cliente), 200, `"waiting_for":null,"message_id":"3EB0"`)
	expect(t, "unknown", fetch(t, "GET", url+"/out_51_z", "", cliente), 404, "OUTBOX_ITEM_NOT_FOUND")
}

func TestOutboxOfAnUnknownAccountIsListedOnlyIfItHasItems(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.known = false
	url := "http://" + start(t, w, nil).public + "/outbox"
	expect(t, "list", fetch(t, "GET", url, "", cliente), 404, "SESSION_NOT_FOUND")
	expect(t, "cancel", fetch(t, "DELETE", url+"?tag=x", "", cliente), 404, "SESSION_NOT_FOUND")
	addSampleItems(w)
	expect(t, "with items", fetch(t, "GET", url, "", cliente), 200)
}

func TestOutboxItemsAreCanceled(t *testing.T) {
	t.Parallel()
	url, w := startOutbox(t, nil)
	addSampleItems(w)
	for _, row := range []struct {
		path string
		code int
		want string
	}{
		{"", 400, "tag is required"}, {"/", 400, "ends with a slash"}, {"?tag=x&tag=y", 400, "only one value"},
		{"/out_51_d", 200, `"state":"canceled"`}, {"/out_51_d", 200, `"state":"canceled"`}, {"/out_51_b", 200, `"state":"failed"`},
		{"/out_51_a", 409, "OUTBOX_ALREADY_SENT"}, {"/out_51_z", 404, "OUTBOX_ITEM_NOT_FOUND"},
		{"?tag=x", 200, `{"canceled":1}`}, {"?tag=x", 200, `{"canceled":0}`},
	} {
		expect(t, row.path, fetch(t, "DELETE", url+row.path, "", cliente), row.code, row.want)
	}
}

func TestOutboxItemWaitsForAReadyOwnerWithAnOutbox(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Reconnecting})
	addSampleItems(w)
	url := "http://" + start(t, w, nil).public + "/outbox/out_51_c"
	for at, want := range map[account.OwnerLocation]string{
		{}: "account", {Owner: "n2"}: "pace", {Owner: "n1", Mine: true}: "account",
	} {
		w.move(51, at)
		expect(t, fmt.Sprint(at), fetch(t, "GET", url, "", cliente), 200, `"waiting_for":"`+want+`"`)
	}
	w.move(52, account.OwnerLocation{Owner: "n2"})
	expect(t, "stopped", fetch(t, "GET", url, "", "X-Cliente-Id: 52"), 200, `"waiting_for":"account"`)
}
