package endtoend_test

import (
	"bytes"
	"fmt"
	"mime/multipart"
	"slices"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/samples"
	"session-manager/node/cloudapi"
)

// This file lists the requests that earlier releases store under an idempotency key. A stored hash depends on how each field is parsed and
// encoded, so every field must be set in at least one request. The parameter received is the ID of an incoming document.

// requestsOf03 returns the keyed requests of release 0.3. Later releases reject the last ones, but their retries must still replay.
func (f *fixture) requestsOf03(received string) []keyedRequest {
	return slices.Concat(f.basicMessages(received), f.basicChanges(received), f.cloudMessages(received), f.groupRequests(), []keyedRequest{
		f.keyedSend("scheduled-text", object{"message": "later", "send_at": "2099-01-01T09:00:00Z"}),
		f.keyedSend("captioned-voice", object{"type": "voice", "caption": "x", "file": inlineFile(samples.OggOpus(9, 0), "")}),
		f.keyedSend("login-page", object{"type": "document", "file": inlineFile([]byte("<!DOCTYPE html><html></html>"), "a.pdf")}),
		f.keyedSend("untyped-file", object{"message": "see", "file": object{"url": f.serveFile([]byte(samplePDF)) + "/a.pdf"}}),
		{"text-reaction", "POST", "/messages/" + received + "/reaction", object{"chat": f.ana, "emoji": "ok thanks"}},
	})
}

// requestsOf04 returns the keyed requests that an owner of release 0.4 stores. Outbox items and link tokens have their own tests.
func (f *fixture) requestsOf04(received string) []keyedRequest {
	return slices.Concat(f.basicMessages(received), f.basicChanges(received), f.cloudMessages(received), f.groupRequests(),
		f.richMessages(), f.richChanges(received), f.communityRequests(), f.channelRequests(), f.statusRequests(), f.mcpRequests(received),
		f.chatRequests(received))
}

// basicMessages returns a request to POST /send for every message type, file source and option of release 0.3.
func (f *fixture) basicMessages(received string) []keyedRequest {
	picture := sampleJPEG(f.t)
	untyped := inlineFile([]byte(samplePDF), "Factura 001/2026")
	untyped["mimetype"] = "application/octet-stream"
	form := f.formOf(map[string]string{"to": f.ana, "type": "document"}, "file", []byte(samplePDF))
	const card = "BEGIN:VCARD\nVERSION:2.1\nFN;CHARSET=UTF-8:Beto\nTEL;CELL:+5491100000002\nEND:VCARD"
	choices := object{"kind": "list", "options": []object{{"id": "a", "title": "Hoy", "description": "antes de las 6"}}}

	c := f.accounts[0]
	event := f.waitEvent(c, func(e *envelope) bool { return e.Event == "message" && e.Payload["id"] == received })
	mediaID := cloudapi.MediaID{Cliente: c, Number: *event.Sequence}.String()

	return []keyedRequest{
		f.keyedSend("text", object{"message": "plain", "campaign": 7}),
		f.keyedSend("typed-text", object{"type": "text", "message": "typed", "typing_ms": 1, "expires_in_seconds": 86400}),
		f.keyedSend("choices", object{"message": "1. Hoy", "callback_data": "order-7", "choices": choices}),
		f.keyedSend("reply", object{"message": "@" + f.ana, "reply_to": received, "mentions": []string{f.ana}}),
		f.keyedSend("quoted-reply", object{"message": "yes", "reply_to": object{"id": "3EB0AA", "sender": f.ana, "text": "ready?"}}),

		f.keyedSend("image", object{"type": "image", "caption": "look", "file": inlineFile(picture, "a.jpg")}),
		f.keyedSend("video", object{"type": "video", "caption": "watch", "file": inlineFile(samples.MP4(320, 240, 1000), "a.mp4")}),
		f.keyedSend("audio", object{"type": "audio", "file": inlineFile(samples.OggOpus(20, 0), "a.ogg")}),
		f.keyedSend("voice", object{"type": "voice", "file": inlineFile(samples.OggOpus(9, 0), "")}),
		f.keyedSend("sticker", object{"type": "sticker", "file": inlineFile(samples.WebP(512, 512, true, 1000), "")}),
		f.keyedSend("document", object{"type": "document", "file": untyped}),
		f.keyedSend("file-by-url", object{"type": "document", "file": object{"url": f.serveFile([]byte(samplePDF)) + "/b.pdf"}}),
		f.keyedSend("file-by-media-id", object{"type": "document", "file": object{"media_id": mediaID}}),
		f.keyedSend("forward", object{"type": "document", "file": object{"message_id": received}}),
		f.keyedSend("forward-from-chat", object{"type": "document", "file": object{"message_id": received, "chat": f.ana, "sender": f.ana}}),
		{"multipart", "POST", "/send", form},

		f.keyedSend("location", object{"type": "location", "latitude": 1.5, "longitude": 2}),
		f.keyedSend("named-location", object{"type": "location", "latitude": 1.5, "longitude": 2, "name": "Shop", "address": "Calle 1"}),
		f.keyedSend("card", object{"type": "contact", "contacts": []object{{"vcard": card}}}),
		f.keyedSend("contacts", object{"type": "contact", "contacts": []object{
			{"name": "Eva", "phone": "5491100000003", "organization": "Shop"}, {"name": "Ana", "phone": f.ana}}}),
		f.keyedSend("poll", object{"type": "poll", "poll": object{"name": "When?", "options": []string{"a", "b"}}}),
		f.keyedSend("multiple-choice", object{"type": "poll",
			"poll": object{"name": "Days?", "options": []string{"a", "b", "c"}, "selectable": 2}}),
	}
}

// richMessages returns a request to POST /send for every message type and option that release 0.4 added.
func (f *fixture) richMessages() []keyedRequest {
	link, picture := f.servePage()
	video := inlineFile(samples.MP4(64, 64, 1000), "")
	form := f.formOf(map[string]string{"to": f.ana, "type": "album", "items": `[{"type":"image","caption":"0"},{"type":"image"}]`},
		"files", samples.JPEG(40, 30, 200), samples.JPEG(60, 30, 200))

	return []keyedRequest{
		f.keyedSend("gif", object{"type": "gif", "caption": "loop", "file": video, "convert": false}),
		f.keyedSend("video-note", object{"type": "video_note", "file": video, "convert": false}),
		f.keyedSend("view-once", object{"type": "image", "file": inlineFile(picture, ""), "view_once": true}),
		f.keyedSend("converted", object{"type": "image", "file": inlineFile(picture, ""), "convert": true}),

		f.keyedSend("album", albumOf(f.ana, 2)),
		f.keyedSend("mixed-album", object{"type": "album", "items": []object{
			{"type": "image", "file": object{"url": f.serveFile(picture)}}, {"type": "video", "file": video}}}),
		{"multipart-album", "POST", "/send", form},

		f.keyedSend("fetched-preview", object{"message": link, "link_preview": true}),
		f.keyedSend("own-preview", object{"message": link,
			"link_preview": object{"url": link, "title": "Own", "description": "Bread", "image": object{"data": picture}}}),
		f.keyedSend("native-buttons", object{"message": "Sure?\n1. Yes",
			"choices": object{"kind": "buttons", "native": true, "options": []object{{"id": "y", "title": "Yes"}}}}),
	}
}

// basicChanges returns reactions, edits and a deletion.
func (f *fixture) basicChanges(received string) []keyedRequest {
	toEdit := f.prepare(f.keyedSend("to-edit", object{"message": "hola"})).MessageID
	toRevoke := f.prepare(f.keyedSend("to-revoke", object{"message": "oops"})).MessageID
	image := object{"type": "image", "caption": "old", "file": inlineFile(sampleJPEG(f.t), "")}
	captioned := f.prepare(f.keyedSend("captioned", image)).MessageID

	return []keyedRequest{
		{"reaction", "POST", "/messages/" + received + "/reaction", object{"chat": f.ana, "emoji": "👍"}},
		{"reaction-removal", "POST", "/messages/" + received + "/reaction", object{"chat": f.ana, "sender": f.ana, "emoji": ""}},
		{"edit", "PUT", "/messages/" + toEdit, object{"chat": f.ana, "message": "chau"}},
		{"caption-edit", "PUT", "/messages/" + captioned, object{"chat": f.ana, "caption": "new"}},
		{"revoke", "DELETE", "/messages/" + toRevoke + "?chat=" + f.ana, nil},
	}
}

// richChanges returns the requests about an earlier message that release 0.4 added.
func (f *fixture) richChanges(received string) []keyedRequest {
	c := f.accounts[0]
	toEdit := f.prepare(f.keyedSend("to-mention", object{"message": "hola"})).MessageID
	poll := f.receive(c, f.ana, phone.SendRequest{To: cluster.NumberOf(c), Type: "poll",
		Poll: &phone.Poll{Name: "When?", Options: []string{"now", "later"}}})

	return []keyedRequest{
		{"edit-with-mention", "PUT", "/messages/" + toEdit, object{"chat": f.ana, "message": "@" + f.ana, "mentions": []string{f.ana}}},
		{"forwarded-message", "POST", "/messages/" + received + "/forward", object{"to": f.ana, "chat": f.ana, "sender": f.ana}},
		{"pin", "POST", "/messages/" + received + "/pin", object{"chat": f.ana}},
		{"pin-for-a-day", "POST", "/messages/" + received + "/pin", object{"chat": f.ana, "sender": f.ana, "seconds": 86400}},
		{"unpin", "DELETE", "/messages/" + received + "/pin?chat=" + f.ana, nil},
		{"vote", "POST", "/messages/" + poll + "/vote", object{"chat": f.ana, "options": []string{"now"}}},
		{"vote-withdrawal", "POST", "/messages/" + poll + "/vote", object{"chat": f.ana, "options": []string{}}},
	}
}

// cloudMessages returns a request for every message type of the Cloud API.
func (f *fixture) cloudMessages(received string) []keyedRequest {
	message := func(key, kind string, content any) keyedRequest {
		return keyedRequest{"cloud-" + key, "POST", "/" + f.accounts[0].String() + "/messages", object{"to": f.ana, "type": kind, kind: content}}
	}
	interactive := func(kind string, action object) keyedRequest {
		return message(kind, "interactive", object{"type": kind, "body": object{"text": "When?"}, "action": action})
	}
	option := object{"id": "n", "title": "Now"}

	return []keyedRequest{
		message("text", "text", object{"body": "cloud"}),
		message("preview", "text", object{"body": "cloud", "preview_url": true}),
		message("image", "image", object{"link": f.serveFile(sampleJPEG(f.t)), "caption": "look"}),
		message("video", "video", object{"link": f.serveFile(samples.MP4(320, 240, 1000))}),
		message("audio", "audio", object{"link": f.serveFile(samples.OggOpus(20, 0))}),
		message("sticker", "sticker", object{"link": f.serveFile(samples.WebP(512, 512, true, 1000))}),
		message("document", "document", object{"link": f.serveFile([]byte(samplePDF)), "filename": "a.pdf"}),
		message("location", "location", object{"latitude": 1.5, "longitude": 2, "name": "Shop", "address": "Calle 1"}),
		message("contacts", "contacts", []object{{"name": object{"formatted_name": "Ana"}, "phones": []object{{"phone": f.ana}}}}),
		message("template", "template", object{"name": "text",
			"components": []object{{"type": "body", "parameters": []object{{"type": "text", "text": "hola"}}}}}),
		message("reaction", "reaction", object{"message_id": received, "emoji": "👍"}),

		interactive("button", object{"buttons": []object{{"type": "reply", "reply": option}}}),
		interactive("list", object{"button": "Choose", "sections": []object{{"title": "Days", "rows": []object{option}}}}),
		interactive("cta_url", object{"name": "cta_url", "parameters": object{"display_text": "Open", "url": f.serveFile(nil)}}),
	}
}

// groupRequests returns a group's creation, a message to a group, and every change of participants.
func (f *fixture) groupRequests() []keyedRequest {
	// Eva's privacy settings don't let anyone add her to a group, so she gets an invitation message.
	eva := f.addPhone("Eva")
	f.must(f.Emulator.SetGroupAddPolicy(waitCtx(f.t), eva, server.GroupAddPolicy{Code: 403}))
	bea := f.addPhone("Bea")

	group := f.prepare(keyedRequest{"first-group", "POST", "/groups", object{"subject": "Order 1", "participants": []string{f.ana}}})
	change := func(action string) keyedRequest {
		return keyedRequest{action, "POST", "/groups/" + group.ID + "/participants", object{"action": action, "participants": []string{bea}}}
	}

	return []keyedRequest{
		{"group", "POST", "/groups", object{"subject": "Order 2", "description": "Shoes", "disappearing_seconds": 86400,
			"join_approval": true, "participants": []string{f.ana, eva}, "invite": true}},
		{"invitation", "POST", "/groups/" + group.ID + "/participants", object{"action": "add", "participants": []string{eva}, "invite": true}},
		{"locked-group", "POST", "/groups", object{"subject": "Order 3", "announce": true, "locked": true, "members_can_add": false,
			"participants": []string{f.ana}}},
		{"group-text", "POST", "/send", textTo(group.ID, "hola")},
		change("add"), change("promote"), change("demote"), change("remove"),
	}
}

// communityRequests returns the creation of a community, and of a group in one.
func (f *fixture) communityRequests() []keyedRequest {
	school := f.prepare(keyedRequest{"first-community", "POST", "/groups", object{"subject": "School", "is_community": true}})

	return []keyedRequest{
		{"community", "POST", "/groups", object{"subject": "Club", "is_community": true}},
		{"subgroup", "POST", "/groups", object{"subject": "Year 1", "community": school.ID}},
	}
}

// channelRequests returns a channel's creation, posts, and a reaction to a post.
func (f *fixture) channelRequests() []keyedRequest {
	channel := f.prepare(keyedRequest{"first-channel", "POST", "/channels", object{"name": "News"}}).ID
	post := f.prepare(keyedRequest{"first-post", "POST", "/send", textTo(channel, "Welcome")})

	return []keyedRequest{
		{"channel", "POST", "/channels", object{"name": "Offers", "description": "Every week"}},
		{"text-post", "POST", "/send", textTo(channel, "Fresh bread")},
		{"image-post", "POST", "/send", object{"to": channel, "type": "image", "caption": "Rye", "file": inlineFile(sampleJPEG(f.t), "")}},
		{"post-reaction", "POST", fmt.Sprintf("/messages/%d/reaction", post.ServerID), object{"chat": channel, "emoji": "👍"}},
	}
}

// statusRequests returns a status of every type, and a deletion.
func (f *fixture) statusRequests() []keyedRequest {
	// WhatsApp rejects the way in which the previous release addresses a status.
	f.must(f.Emulator.SetStatusSettings(waitCtx(f.t), cluster.NumberOf(f.accounts[0]), server.StatusSettings{AllowMixed: true}))

	viewers := f.saveStoryContacts(f.Nodes()[0], f.accounts[0], 2)
	post := func(key string, body object) keyedRequest {
		body["to"] = viewers
		return keyedRequest{key, "POST", "/stories", body}
	}
	toDelete := f.prepare(post("first-status", object{"message": "oops"}))

	return []keyedRequest{
		post("text-status", object{"message": "Open today"}),
		post("styled-status", object{"message": "Sale", "background": "#112233", "text_color": "#ffeedd", "font": "bold"}),
		post("image-status", object{"type": "image", "caption": "Rye", "file": inlineFile(sampleJPEG(f.t), "")}),
		post("video-status", object{"type": "video", "file": object{"url": f.serveFile(samples.MP4(64, 64, 1000))}, "convert": false}),
		{"multipart-status", "POST", "/stories", f.formOf(map[string]string{"to": viewers[0], "type": "image"}, "file", sampleJPEG(f.t))},
		{"status-deletion", "DELETE", "/stories/" + toDelete.ID, nil},
	}
}

// mcpRequests returns calls of the tool send_message. A scheduled message derives its key from its content.
func (f *fixture) mcpRequests(received string) []keyedRequest {
	call := func(name string, arguments object) keyedRequest {
		arguments["to"] = f.ana
		return keyedRequest{name, "POST", "/mcp", object{"jsonrpc": "2.0", "id": name, "method": "tools/call",
			"params": object{"name": "send_message", "arguments": arguments}}}
	}

	return []keyedRequest{
		call("mcp-text", object{"text": "yes", "reply_to": received, "idempotency_key": "mcp-text"}),
		call("mcp-file", object{"text": "look", "file": inlineFile(sampleJPEG(f.t), "a.jpg"), "idempotency_key": "mcp-file"}),
		call("mcp-scheduled", object{"text": "later", "send_at": nextWeek()["send_at"]}),
	}
}

// chatRequests returns the requests that change a chat, create a label, or ask the phone for messages.
func (f *fixture) chatRequests(received string) []keyedRequest {
	c := f.accounts[0]
	f.must(f.Emulator.ChangeAppState(waitCtx(f.t), cluster.NumberOf(c), phone.AppStateChange{ShareKeys: true}))
	f.waitBody(c, "/labels", `"labels":[]`)

	leo := f.addPhone("Leo")
	f.receive(c, leo, phone.SendRequest{To: cluster.NumberOf(c), Text: "hola"})
	unreadable := f.receiveUnreadable(c)

	return []keyedRequest{
		{"label", "POST", "/labels", object{"name": "New"}},
		{"colored-label", "POST", "/labels", object{"name": "Paid", "color": 3}},
		{"timer", "PATCH", "/chats/" + f.ana, object{"disappearing_seconds": 86400}},
		{"chat-clearing", "DELETE", "/chats/" + leo + "/messages?include_starred=true", nil},
		{"chat-deletion", "DELETE", "/chats/" + leo, nil},
		{"history", "POST", "/chats/" + f.ana + "/history", object{"before": received}},
		{"recovery", "POST", "/messages/" + unreadable + "/recover", object{"chat": f.ana, "sender": f.ana}},
	}
}

// prepare performs a request whose result other requests refer to.
func (f *fixture) prepare(r keyedRequest) keyedResult {
	f.t.Helper()
	return f.performAll(f.Nodes()[0], []keyedRequest{r})[r.key]
}

// keyedSend returns a request that sends a message to Ana.
func (f *fixture) keyedSend(key string, body object) keyedRequest {
	body["to"] = f.ana
	return keyedRequest{key, "POST", "/send", body}
}

func inlineFile(content []byte, name string) object { return object{"data": content, "filename": name} }

// formOf returns a multipart form whose files are in parts with the given name.
func (f *fixture) formOf(fields map[string]string, partName string, files ...[]byte) encodedBody {
	f.t.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	for name, value := range fields {
		f.must(form.WriteField(name, value))
	}

	for _, file := range files {
		part, err := form.CreateFormFile(partName, "upload.bin")
		f.must(err)
		_, err = part.Write(file)
		f.must(err)
	}

	f.must(form.Close())
	return encodedBody{form.FormDataContentType(), body.Bytes()}
}
