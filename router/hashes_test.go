package router

import (
	"encoding/base64"
	"encoding/hex"
	"os"
	"strings"
	"testing"

	"session-manager/node/account"
)

// pinnedRequest is a request whose hash is listed under its name in testdata/hashes.txt.
type pinnedRequest struct{ name, route, body, contentType string }

func pinnedRequests() []pinnedRequest {
	send := func(name, fields string) pinnedRequest {
		return pinnedRequest{name, "POST /send", `{"to":"5491100000002",` + fields + `}`, "application/json"}
	}
	cloud := func(name, fields string) pinnedRequest {
		body := `{"messaging_product":"whatsapp","to":"5491100000002",` + fields + `}`
		return pinnedRequest{"cloud-" + name, "POST /v22.0/51/messages", body, "application/json"}
	}
	multipart := func(name, fileHeaders string, fields ...string) pinnedRequest {
		body := ""
		for _, field := range append(fields, "to=5491100000002") {
			key, value, _ := strings.Cut(field, "=")
			body += "--b\r\nContent-Disposition: form-data; name=\"" + key + "\"\r\n\r\n" + value + "\r\n"
		}
		if fileHeaders != "" {
			body += "--b\r\nContent-Disposition: form-data; name=\"file\"" + fileHeaders + "\r\n\r\n%PDF-1.4 content\r\n"
		}
		return pinnedRequest{"form-" + name, "POST /send", body + "--b--\r\n", "multipart/form-data; boundary=b"}
	}
	const (
		url     = `"https://files.example/download.php?id=7"`
		mediaID = `"51900000000000000001"`
		buttons = `"body":{"text":"Who?"},"action":{"buttons":[{"type":"reply","reply":{"id":"a","title":"Sales"}},` +
			`{"type":"reply","reply":{"id":"b","title":"Support"}}]}`
	)
	streamed := base64.StdEncoding.EncodeToString([]byte(strings.Repeat("%PDF-1.4 ???>>>", 6000))) // too long to be read in one piece
	return []pinnedRequest{
		send("text", `"message":"hola ñ <b>"`),
		send("text-with-type", `"type":"text","message":"hola ñ <b>"`),
		send("text-with-own-fields", `"message":"hola ñ <b>","campaign":7,"name":"Ana","caption":"x","file":null`),
		send("text-as-number", `"message":483920`),
		send("reply", `"message":"a","reply_to":"3EB0A"`),
		send("reply-in-full", `"message":"a","reply_to":{"id":"3EB0A","sender":"5491100000003","text":"b"}`),
		send("mentions", `"message":"a @541100000003","mentions":["all",541100000003]`),
		send("no-mentions", `"message":"a","mentions":[]`),
		send("typing-and-expiry", `"message":"a","typing_ms":500,"expires_in_seconds":86400`),
		send("callback-data", `"message":"a","callback_data":"order-7"`),
		send("choices", `"message":"a","choices":{"kind":"list","options":[{"id":1,"title":"Hoy","description":"tarde"}]}`),
		send("location", `"type":"location","latitude":-34.6,"longitude":-58.4,"name":"Obelisco","address":"Corrientes"`),
		send("contact", `"type":"contact","contacts":{"name":"Ana","phone":"+54 9 11 0000-0001","organization":"Acme"}`),
		send("vcard", `"type":"contact","contacts":[{"vcard":"BEGIN:VCARD\nFN:Ana\nTEL:+5491100000001\nEND:VCARD"}]`),
		send("vcard-with-charset", `"type":"contact","contacts":[{"vcard":"BEGIN:VCARD\r\nFN;CHARSET=UTF-8:Añá\r\nEND:VCARD"}]`),
		send("poll", `"type":"poll","poll":{"name":"When?","options":["now",5]}`),
		send("poll-multiple", `"type":"poll","poll":{"name":"When?","options":["a","b"],"multiple":true}`),
		send("image-url", `"type":"image","file":{"url":`+url+`},"caption":"look"`),
		send("video-url", `"type":"video","file":{"url":`+url+`,"mimetype":"video/mp4"}`),
		send("document-url", `"type":"document","file":{"url":`+url+`},"filename":"Factura 001/2026.pdf"`),
		send("sticker-url", `"type":"sticker","file":{"url":`+url+`}`),
		send("audio-url", `"type":"audio","file":{"url":`+url+`}`),
		send("voice-url", `"type":"voice","file":{"url":`+url+`}`),
		send("file-of-message", `"type":"image","file":{"message_id":"3EB0A","chat":"5491100000003","sender":"5491100000003"}`),
		send("file-by-media-id", `"type":"image","file":{"media_id":`+mediaID+`}`),
		send("base64", `"type":"document","file":{"data":"JVBERi0xLjQ=","filename":"a.pdf"}`),
		send("base64-default-type", `"type":"document","mimetype":"application/octet-stream","file":{"data":"JVBERi0xLjQ="}`),
		send("data-url", `"type":"document","file":{"data":"data:application/octet-stream;base64,JVBERi0xLjQ="}`),
		send("base64-streamed", `"type":"document","file":{"data":"`+streamed+`","filename":"a.pdf"},"caption":"c"`),
		send("data-url-streamed", `"type":"document","file":{"data":"data:application/pdf;base64,`+streamed+`"}`),

		multipart("text", "", "message=hola ñ <b>"),
		multipart("url", "", "type=image", `file={"url":`+url+`}`, "mentions=5491100000003", "mentions=5491100000004"),
		multipart("default-type", "; filename=\"a.xlsx\"\r\nContent-Type: application/octet-stream", "type=document", "caption=c"),
		multipart("no-type", `; filename="a.pdf"`, "type=document"),
		multipart("blob", "; filename=\"blob\"\r\nContent-Type: application/pdf", "type=document"),
		multipart("slash-in-name", `; filename="Factura 001/2026.pdf"`, "type=document"),
		multipart("encoded-name", `; filename*=UTF-8''a%C3%B1o.pdf`, "type=document"),
		multipart("overrides", "; filename=\"a.bin\"\r\nContent-Type: text/plain", "type=document", "filename=b.pdf", "mimetype=application/pdf"),

		{"reaction", "POST /messages/3EB0A/reaction", `{"chat":"5491100000002","emoji":"👍","sender":"5491100000003"}`, ""},
		{"reaction-in-words", "POST /messages/3EB0A/reaction", `{"chat":"5491100000002","emoji":"ok thanks"}`, ""},
		{"reaction-removed", "POST /messages/3EB0A/reaction", `{"chat":"5491100000002","emoji":""}`, ""},
		{"edit", "PUT /messages/3EB0A", `{"chat":"5491100000002","message":"new"}`, ""},
		{"edit-caption", "PUT /messages/3EB0A", `{"chat":"5491100000002","caption":"new"}`, ""},
		{"deletion", "DELETE /messages/3EB0A?chat=5491100000002", "", ""},
		{"deletion-by-admin", "DELETE /messages/3EB0A?chat=120363000000000001@g.us&sender=5491100000003", "", ""},

		cloud("text", `"type":"text","text":{"body":"hola ñ <b>","preview_url":true}`),
		cloud("callback-data", `"text":{"body":"a"},"biz_opaque_callback_data":"order-7"`),
		cloud("template", `"type":"template","template":{"name":"text","components":[{"type":"body","parameters":[{"text":"a"}]}]}`),
		cloud("location", `"type":"location","location":{"latitude":"-34.6","longitude":-58.4,"name":"Obelisco"}`),
		cloud("contacts", `"type":"contacts","contacts":[{"name":{"formatted_name":"Ana"},"phones":[{"phone":"+54 9 11 0000-0001"}]}]`),
		cloud("image", `"type":"image","image":{"link":`+url+`,"caption":"look"}`),
		cloud("image-by-id", `"type":"image","image":{"id":`+mediaID+`}`),
		cloud("video", `"type":"video","video":{"link":`+url+`}`),
		cloud("document", `"type":"document","document":{"link":`+url+`,"filename":"a/b.pdf","caption":"c"}`),
		cloud("sticker", `"type":"sticker","sticker":{"link":`+url+`}`),
		cloud("audio", `"type":"audio","audio":{"link":`+url+`}`),
		cloud("audio-not-voice", `"type":"audio","audio":{"link":`+url+`,"voice":false}`),
		cloud("reaction", `"type":"reaction","reaction":{"message_id":"wamid.M0VCMEE=","emoji":"👍"}`),
		cloud("buttons", `"type":"interactive","interactive":{"type":"button",`+buttons+`}`),
		cloud("buttons-with-image", `"type":"interactive","interactive":{"type":"button","header":{"type":"image","image":{"link":`+url+`}},`+
			`"footer":{"text":"Acme"},`+buttons+`}`),
		cloud("list", `"type":"interactive","interactive":{"type":"list","header":{"type":"text","text":"Menu"},"body":{"text":"When?"},`+
			`"action":{"button":"Open","sections":[{"title":"Soon","rows":[{"id":"a","title":"Today","description":"late"}]}]}}`),
		cloud("link", `"type":"interactive","interactive":{"type":"cta_url","body":{"text":"Pay"},`+
			`"action":{"name":"cta_url","parameters":{"display_text":"Here","url":`+url+`}}}`),
	}
}

// Stored idempotency keys are compared by the hash of the request, and the WhatsApp ID of a message derives from that hash. If a hash
// changes, a retry that spans an upgrade is rejected or delivered twice. Never change a value in testdata/hashes.txt.
func TestRequestHashesNeverChange(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/hashes.txt")
	if err != nil {
		t.Fatal(err)
	}
	want := make(map[string]string)
	for line := range strings.Lines(string(text)) {
		hash, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		want[name] = hash
	}
	session := newFakeSession(account.Snapshot{State: account.Ready})
	node := startOwner(t, nil)
	node.fixture.session = session
	for _, request := range pinnedRequests() {
		method, path, _ := strings.Cut(request.route, " ")
		before := len(session.messages())
		a := fetch(t, method, "http://"+node.public+path, request.body, cliente, "Content-Type: "+request.contentType,
			"Idempotency-Key: "+request.name)
		sent := session.messages()[before:]
		if len(sent) != 1 {
			t.Errorf("%s: the session got %d messages: %d %s", request.name, len(sent), a.code, a.body)
		} else if got := hex.EncodeToString(sent[0].BodyHash[:]); got != want[request.name] {
			t.Errorf("the hash has changed to %s %s", got, request.name)
		}
	}
}
