package endtoend_test

import (
	"encoding/base64"
	"encoding/json"
	"io"
	"net/http"
	"regexp"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/samples"
	"session-manager/bench/testkit/upload"
	"session-manager/node/cloudapi"
)

// upgradeWithStoredData checks that idempotency keys, received files and poll secrets that the old release stored keep working after an
// upgrade and after a rollback.
func upgradeWithStoredData(t *testing.T, store, previous, current string) {
	f := startClusterWith(t, 1, cluster.Options{Nodes: 1, Embedded: true, Store: store, NodeArgs: []string{cluster.FilesPrivate}}, previous)
	c, node := f.accounts[0], f.Nodes()[0]
	received, err := f.Emulator.Write(waitCtx(t), f.ana, phone.SendRequest{To: cluster.NumberOf(c), Type: "document",
		File: &phone.Attachment{Data: []byte(samplePDF), Filename: "x.pdf"}})
	f.must(err)
	f.waitAcked(c, received)
	requests := f.keyedRequests(received)
	ids := make(map[string]string) // by idempotency key
	for round, program := range []string{previous, current, previous} {
		if round > 0 {
			f.switchProgram(node, program)
			_, err := f.Client().WaitReady(waitCtx(t), c)
			f.must(err)
		}
		for _, r := range requests {
			id, replayed := f.doKeyed(r)
			if round == 0 {
				ids[r.key] = id
			} else if id != ids[r.key] || !replayed {
				t.Errorf("round %d: %s: got ID %q (replayed: %v), want a replay of %q", round, r.key, id, replayed, ids[r.key])
			}
		}
		if got := f.mustDo(node, "GET", "/messages/"+received+"/media", c, nil, http.StatusOK, nil); got != samplePDF {
			t.Errorf("round %d: got the received file %q, want %q", round, got, samplePDF)
		}
		vote, err := f.Emulator.Vote(waitCtx(t), f.ana, phone.SendRequest{To: cluster.NumberOf(c), ID: ids["poll"], Options: []string{"a"}})
		f.must(err)
		f.waitEvent(c, func(e *envelope) bool { return e.Event == "poll.vote" && e.Payload["id"] == vote })
	}
	f.wantNoViolations(0)
}

const samplePDF = "%PDF-1.4 hola\n%%EOF\n"

// keyedRequest is a request with an Idempotency-Key. The body is nil, an *upload.Body, or a value to encode as JSON.
type keyedRequest struct {
	key, method, path string
	body              any
}

// keyedRequests returns a request for every message type, file source and option that 03a8744c could send, and for the group commands
// whose keys it stored. The stored hash of a request depends on Go field names, so each field must be set in at least one of them. Later
// releases reject or correct several of these requests, but their retries must still replay. received is the ID of an incoming document.
func (f *fixture) keyedRequests(received string) []keyedRequest {
	f.t.Helper()
	c := f.accounts[0]
	file := func(content []byte, name string) object {
		return object{"data": base64.StdEncoding.EncodeToString(content), "filename": name}
	}
	send := func(key string, body object) keyedRequest {
		body["to"] = f.ana
		return keyedRequest{key, "POST", "/send", body}
	}

	picture := sampleJPEG(f.t)
	untyped := file([]byte(samplePDF), "Factura 001/2026")
	untyped["mimetype"] = "application/octet-stream"
	form, err := upload.File(f.ana, "form.pdf", []byte(samplePDF))
	f.must(err)
	event := f.waitEvent(c, func(e *envelope) bool { return e.Event == "message" && e.Payload["id"] == received })
	mediaID := cloudapi.MediaID{Cliente: c, Number: *event.Sequence}.String()
	const card = "BEGIN:VCARD\nVERSION:2.1\nFN;CHARSET=UTF-8:Beto\nTEL;CELL:+5491100000002\nEND:VCARD"
	choices := object{"kind": "list", "options": []object{{"id": "a", "title": "Hoy", "description": "antes de las 6"}}}

	toEdit, toRevoke := f.send(f.Client(), c, "hola").MessageID, f.send(f.Client(), c, "oops").MessageID
	captioned, _ := f.doKeyed(send("captioned", object{"type": "image", "caption": "old", "file": file(picture, "")}))

	// Eva's privacy settings don't let anyone add her to a group, so she gets an invitation message.
	eva := f.addPhone("Eva")
	f.must(f.Emulator.SetGroupAddPolicy(waitCtx(f.t), eva, server.GroupAddPolicy{Code: 403}))
	group, err := f.Client().CreateGroup(waitCtx(f.t), c, "Order 1", "first-group", f.ana)
	f.must(err)

	return []keyedRequest{
		send("text", object{"message": "plain", "campaign": 7}),
		send("scheduled-text", object{"message": "later", "send_at": "2099-01-01T09:00:00Z"}),
		send("typed-text", object{"type": "text", "message": "typed", "typing_ms": 1, "expires_in_seconds": 86400}),
		send("choices", object{"message": "1. Hoy", "callback_data": "order-7", "choices": choices}),
		send("reply", object{"message": "@" + f.ana, "reply_to": received, "mentions": []string{f.ana}}),
		send("quoted-reply", object{"message": "yes", "reply_to": object{"id": "3EB0AA", "sender": f.ana, "text": "ready?"}}),

		send("image", object{"type": "image", "caption": "look", "file": file(picture, "a.jpg")}),
		send("video", object{"type": "video", "caption": "watch", "file": file(samples.MP4(320, 240, 1000), "a.mp4")}),
		send("audio", object{"type": "audio", "file": file(samples.OggOpus(20, 0), "a.ogg")}),
		send("voice", object{"type": "voice", "caption": "x", "file": file(samples.OggOpus(9, 0), "")}),
		send("sticker", object{"type": "sticker", "file": file(samples.WebP(512, 512, true, 1000), "")}),
		send("document", object{"type": "document", "file": untyped}),
		send("login-page", object{"type": "document", "file": file([]byte("<!DOCTYPE html><html></html>"), "a.pdf")}),
		send("untyped-file", object{"message": "see", "file": object{"url": f.serveFile([]byte(samplePDF)) + "/a.pdf"}}),
		send("file-by-url", object{"type": "document", "file": object{"url": f.serveFile([]byte(samplePDF)) + "/b.pdf"}}),
		send("file-by-media-id", object{"type": "document", "file": object{"media_id": mediaID}}),
		send("forward", object{"type": "document", "file": object{"message_id": received}}),
		send("forward-from-chat", object{"type": "document", "file": object{"message_id": received, "chat": f.ana, "sender": f.ana}}),
		{"multipart", "POST", "/send", form},

		send("location", object{"type": "location", "latitude": 1.5, "longitude": 2}),
		send("named-location", object{"type": "location", "latitude": 1.5, "longitude": 2, "name": "Shop", "address": "Calle 1"}),
		send("card", object{"type": "contact", "contacts": []object{{"vcard": card}}}),
		send("contacts", object{"type": "contact", "contacts": []object{
			{"name": "Eva", "phone": eva, "organization": "Shop"}, {"name": "Ana", "phone": f.ana}}}),
		send("poll", object{"type": "poll", "poll": object{"name": "When?", "options": []string{"a", "b"}}}),

		{"reaction", "POST", "/messages/" + received + "/reaction", object{"chat": f.ana, "emoji": "ok thanks"}},
		{"reaction-removal", "POST", "/messages/" + received + "/reaction", object{"chat": f.ana, "sender": f.ana, "emoji": ""}},
		{"edit", "PUT", "/messages/" + toEdit, object{"chat": f.ana, "message": "chau"}},
		{"caption-edit", "PUT", "/messages/" + captioned, object{"chat": f.ana, "caption": "new"}},
		{"revoke", "DELETE", "/messages/" + toRevoke + "?chat=" + f.ana, nil},

		{"cloud-text", "POST", "/" + c.String() + "/messages", object{"to": f.ana, "type": "text", "text": object{"body": "cloud"}}},
		{"cloud-buttons", "POST", "/" + c.String() + "/messages", object{"to": f.ana, "type": "interactive", "interactive": object{
			"type": "button", "body": object{"text": "When?"},
			"action": object{"buttons": []object{{"type": "reply", "reply": object{"id": "n", "title": "Now"}}}}}}},

		{"group", "POST", "/groups", object{"subject": "Order 2", "description": "Shoes", "disappearing_seconds": 86400,
			"join_approval": true, "participants": []string{f.ana, eva}, "invite": true}},
		{"invitation", "POST", "/groups/" + group.ID + "/participants", object{"action": "add", "participants": []string{eva}, "invite": true}},
	}
}

// doKeyed sends a request for the first account and expects it to succeed. It returns the ID of the message or group in the response,
// and whether the node replayed a stored result.
func (f *fixture) doKeyed(r keyedRequest) (id string, replayed bool) {
	f.t.Helper()
	body, isForm := r.body.(*upload.Body)
	if !isForm {
		var encoded []byte
		if r.body != nil {
			var err error
			encoded, err = json.Marshal(r.body)
			f.must(err)
		}
		body = upload.Text(encoded)
	}
	request, err := http.NewRequestWithContext(waitCtx(f.t), r.method, f.Nodes()[0].URL()+r.path, body.Open())
	f.must(err)
	request.Header.Set("Content-Type", body.Type)
	request.Header.Set("X-Cliente-Id", f.accounts[0].String())
	request.Header.Set("Idempotency-Key", r.key)
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	f.must(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	f.must(err)
	// The first ID in every response is that of the message, the group or the invitation.
	match := regexp.MustCompile(`"(?:message_)?id":"(.+?)"`).FindSubmatch(text)
	if response.StatusCode/100 != 2 || match == nil {
		f.t.Errorf("%s: got %s %s, want success with an ID", r.key, response.Status, text)
		return "", false
	}
	return string(match[1]), response.Header.Get("Idempotent-Replayed") == "true"
}
