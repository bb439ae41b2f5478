package endtoend_test

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/samples"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// receive makes a phone write a message, and returns its ID once the account has stored it.
func (f *fixture) receive(c ownership.Cliente, from string, w phone.SendRequest) string {
	f.t.Helper()
	id, err := f.Emulator.Write(waitCtx(f.t), from, w)
	f.must(err)
	f.waitEventOf(c, id)
	return id
}

// waitEventOf returns the first event with a message ID.
func (f *fixture) waitEventOf(c ownership.Cliente, id string) envelope {
	f.t.Helper()
	return f.waitEvent(c, func(e *envelope) bool { return e.Payload["id"] == id && e.Event != "message.ack" })
}

// wantEvent waits for the event with a message ID, and checks its name and some of its fields.
func (f *fixture) wantEvent(c ownership.Cliente, id, name string, fields map[string]string) {
	f.t.Helper()
	if e := f.waitEventOf(c, id); e.Event != name || !e.has(fields) {
		f.t.Errorf("got the event %s with %v, want %s with %v", e.Event, e.Payload, name, fields)
	}
}

// sendVia makes a request that sends a message, and returns the message's ID.
func (f *fixture) sendVia(n *cluster.Node, method, path string, c ownership.Cliente, body any) string {
	f.t.Helper()
	var sent struct {
		ID string `json:"message_id"`
	}
	f.mustDo(n, method, path, c, body, http.StatusOK, &sent)
	return sent.ID
}

// wantRejection checks that a POST request fails with a status, and with a response that contains a text.
func (f *fixture) wantRejection(n *cluster.Node, path string, c ownership.Cliente, body object, status int, text string) {
	f.t.Helper()
	if got := f.mustDo(n, "POST", path, c, body, status, nil); !strings.Contains(got, text) {
		f.t.Errorf("POST %s %v: got %s, want %q", path, body, got, text)
	}
}

// postWithHeader sends a POST request with one more header, and returns the status and the message ID of the response.
func (f *fixture) postWithHeader(n *cluster.Node, path string, c ownership.Cliente, body object, name, value string) (int, string) {
	f.t.Helper()
	text, err := json.Marshal(body)
	f.must(err)
	request, err := http.NewRequestWithContext(waitCtx(f.t), "POST", n.URL()+path, bytes.NewReader(text))
	f.must(err)
	request.Header.Set("X-Cliente-Id", c.String())
	request.Header.Set(name, value)
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	f.must(err)
	defer response.Body.Close()
	var sent struct {
		ID string `json:"message_id"`
	}
	f.must(json.NewDecoder(response.Body).Decode(&sent))
	return response.StatusCode, sent.ID
}

// sendIdempotently repeats a POST request under one key, checks that the key is bound to its body, and returns the message's ID.
func (f *fixture) sendIdempotently(n *cluster.Node, path string, c ownership.Cliente, body, otherBody object) string {
	f.t.Helper()
	status, id := f.postWithHeader(n, path, c, body, "Idempotency-Key", path)
	if again, sameID := f.postWithHeader(n, path, c, body, "Idempotency-Key", path); status != 200 || again != 200 || sameID != id {
		f.t.Fatalf("POST %s: got %d with ID %q, then %d with ID %q", path, status, id, again, sameID)
	}
	if status, _ := f.postWithHeader(n, path, c, otherBody, "Idempotency-Key", path); status != http.StatusUnprocessableEntity {
		f.t.Errorf("POST %s with another body: got %d, want 422", path, status)
	}
	return id
}

// waitContent waits until Ana's phone has a message, and returns what it shows.
func (f *fixture) waitContent(id string) (c phone.Content) {
	f.t.Helper()
	f.waitInbox(id, func(m *phone.Message) bool { c = m.Content; return true })
	return c
}

func TestForwardKeepsTheContent(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1)
	c, eva := f.accounts[0], f.addPhone("Eva")
	n := f.nonOwner(c)
	video, picture := &phone.Attachment{Data: samples.MP4(240, 240, 1000)}, &phone.Attachment{Data: samples.JPEG(64, 48, 128)}
	for _, w := range []phone.SendRequest{
		{Type: "text", Text: "hola", ForwardingScore: 3},
		{Type: "text", Text: "see https://shop.example", LinkPreview: &phone.LinkPreview{URL: "https://shop.example", Title: "Shop"}},
		{Type: "image", File: picture, Caption: "look"},
		{Type: "video", File: video},
		{Type: "gif", File: video},
		{Type: "video_note", File: video},
		{Type: "voice", File: &phone.Attachment{Data: samples.OggOpus(50, 312)}},
		{Type: "sticker", File: &phone.Attachment{Data: samples.WebP(512, 512, false, 100)}},
		{Type: "document", File: &phone.Attachment{Data: []byte(samplePDF), Filename: "bill.pdf"}, Caption: "May"},
		{Type: "location", Latitude: 1.5, Longitude: 2},
		{Type: "contact", Contacts: []phone.Contact{{Name: "Eva", Phone: eva}}},
	} {
		w.To = cluster.NumberOf(c)
		id := f.sendVia(n, "POST", "/messages/"+f.receive(c, eva, w)+"/forward", c, object{"to": f.ana, "chat": eva})
		got := f.waitContent(id)
		switch {
		case got.Type != w.Type, got.Text != w.Text, got.Caption != w.Caption, got.Problem != "",
			!got.Forwarded, got.ForwardingScore != int(w.ForwardingScore)+1,
			w.LinkPreview != nil && (got.LinkPreview == nil || got.LinkPreview.Title != w.LinkPreview.Title || got.Thumbnail == nil),
			w.Latitude != 0 && got.Location.Latitude != w.Latitude, len(got.Contacts) != len(w.Contacts):
			t.Errorf("forwarded %+v, and the phone shows %+v", w, got)
		case w.File != nil:
			if got.File.Size != int64(len(w.File.Data)) || got.File.Filename != w.File.Filename {
				t.Errorf("%s: the phone shows the file %+v", w.Type, got.File)
			}
			again := f.sendVia(n, "POST", "/messages/"+id+"/forward", c, object{"to": f.ana, "chat": f.ana})
			if copied := f.waitContent(again); copied.Type != w.Type || copied.ForwardingScore != 1 || copied.File.SHA256 != got.File.SHA256 {
				t.Errorf("%s: the copy of the account's own copy is %+v", w.Type, copied)
			}
		}
		f.wantEvent(c, id, "message.sent", map[string]string{"forwarded": "true", "source": "api"})
	}
}

func TestForwardSendsWhatTheChatShowsNow(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c, eva := f.accounts[0], f.addPhone("Eva")
	n, own := f.nonOwner(c), cluster.NumberOf(c)
	group, err := f.Emulator.AddGroup(waitCtx(t), "friends", []string{eva, f.ana, own})
	f.must(err)

	id := f.receive(c, eva, phone.SendRequest{To: group, Text: "at 8"})
	path, toAna := "/messages/"+id+"/forward", object{"to": f.ana, "chat": group}
	edit, err := f.Emulator.Edit(waitCtx(t), eva, phone.SendRequest{To: group, ID: id, Text: "at 9"})
	f.must(err)
	f.waitEventOf(c, edit)
	forwarded := f.sendIdempotently(n, path, c, toAna, object{"to": eva, "chat": group})
	f.waitInbox(forwarded, func(m *phone.Message) bool { return m.Text == "at 9" && m.Chat == "" && m.Copies == 1 })
	f.mustDo(n, "PUT", "/messages/"+forwarded, c, object{"chat": f.ana, "message": "at 10"}, http.StatusBadRequest, nil)

	mine := f.send(f.Client(), c, "mine").MessageID
	if got := f.waitContent(f.sendVia(n, "POST", "/messages/"+mine+"/forward", c, object{"to": group, "chat": f.ana})); got.Forwarded {
		t.Errorf("the account's own message is marked as forwarded: %+v", got)
	}

	f.wantRejection(n, path, c, object{"chat": group}, 400, "to is required")
	f.wantRejection(n, path, c, object{"to": f.ana}, 400, "chat is required")
	f.wantRejection(n, path, c, object{"to": f.ana, "chat": eva}, 400, "another chat")
	f.wantRejection(n, path, c, object{"to": f.ana, "chat": group, "sender": f.ana}, 400, "sender does not match")
	f.wantRejection(n, "/messages/UNKNOWN/forward", c, toAna, 400, "not in the event log")
	poll := f.receive(c, eva, phone.SendRequest{To: group, Type: "poll", Poll: &phone.Poll{Name: "?", Options: []string{"a", "b"}}})
	f.wantRejection(n, "/messages/"+poll+"/forward", c, toAna, 400, "type poll")
	picture := &phone.Attachment{Data: samples.JPEG(64, 48, 128)}
	once := f.receive(c, eva, phone.SendRequest{To: group, Type: "image", ViewOnce: true, File: picture})
	f.wantRejection(n, "/messages/"+once+"/forward", c, toAna, 400, "view-once")

	deletion, err := f.Emulator.Revoke(waitCtx(t), eva, phone.SendRequest{To: group, ID: id})
	f.must(err)
	f.waitEventOf(c, deletion)
	f.wantRejection(n, path, c, toAna, 409, "MESSAGE_DELETED")
	if status, again := f.postWithHeader(n, path, c, toAna, "Idempotency-Key", path); status != 200 || again != forwarded {
		t.Errorf("a retry after the deletion got %d with ID %q, want 200 with %q", status, again, forwarded)
	}
}

// Forwarding reveals a message to the recipient, so it also needs the scope read. Pins and votes need only send.
func TestScopesOfMessageOperations(t *testing.T) {
	t.Parallel()
	f, operator := startClusterWithKeys(t, 1)
	ops, n := f.Client(), f.Nodes()[0]
	ops.APIKey = operator
	const c = ownership.Cliente(51)
	_, err := cluster.Pair(waitCtx(t), ops, f.Emulator, c, cluster.NumberOf(c))
	f.must(err)
	for scopes, allowed := range map[string][]bool{
		"read": {false, false, false}, "send": {false, true, true}, "read,send": {true, true, true},
	} {
		key, err := ops.CreateKey(waitCtx(t), strings.ReplaceAll(scopes, ",", "-"), "51", scopes)
		f.must(err)
		for i, operation := range []string{"forward", "pin", "vote"} {
			want, status := http.StatusForbidden, 0
			if allowed[i] {
				want = http.StatusBadRequest // the body is empty
			}
			testwait.Eventually(t, "the node to accept the key", func() bool {
				status, _ = f.postWithHeader(n, "/messages/ID/"+operation, c, object{}, "X-API-Key", key)
				return status != http.StatusUnauthorized
			})
			if status != want {
				t.Errorf("%s with the scopes %s: got %d, want %d", operation, scopes, status, want)
			}
		}
	}
}
