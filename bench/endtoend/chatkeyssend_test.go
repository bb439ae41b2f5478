package endtoend_test

import (
	"encoding/base64"
	"fmt"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/cloudapi"
	"session-manager/node/lib/testwait"
)

func tomorrow() string { return time.Now().Add(24 * time.Hour).Format(time.RFC3339) }

// pictureForm returns a multipart form with openPicture, between fields that are given as pairs of a name and a value.
func (f *chatKeyFixture) pictureForm(before, after []string) rawBody {
	var body strings.Builder
	form := multipart.NewWriter(&body)
	writeFields := func(fields []string) {
		for i := 0; i < len(fields); i += 2 {
			f.must(form.WriteField(fields[i], fields[i+1]))
		}
	}
	writeFields(append(before, "type", "image"))
	file, err := form.CreateFormFile("file", "open.jpg")
	f.must(err)
	_, err = file.Write(openPicture)
	f.must(err)
	writeFields(after)
	f.must(form.Close())
	return rawBody{form.FormDataContentType(), body.String()}
}

func inlinePicture() object { return object{"data": base64.StdEncoding.EncodeToString(openPicture)} }

func albumWith(to string, file object) object {
	return object{"to": to, "type": "album", "items": []object{{"type": "image", "file": inlinePicture()}, {"type": "image", "file": file}}}
}

func TestChatKeyWritesToNoOtherChat(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startChatKeyFixture(t)
	for _, chat := range []string{f.eva, withoutNine(f.eva), "+" + f.eva, f.eva + "@c.us", lidOf(f.eva), f.closedGroup} {
		for _, path := range []string{"/send", "/outbox"} {
			f.wantForbidden("POST", path, object{"to": chat, "message": "hello"})
			f.wantForbidden("POST", path, object{"to": chat, "type": "image", "file": inlinePicture()})
			f.wantForbidden("POST", path, f.pictureForm(nil, []string{"to", chat}))
		}
		f.wantForbidden("POST", "/messages/"+f.anaText+"/forward", object{"to": chat, "chat": f.ana})
		f.wantForbidden("POST", "/messages/"+f.ownText+"/reaction", object{"chat": chat, "emoji": "👍"})
		f.wantForbidden("POST", "/messages/"+f.ownText+"/pin", object{"chat": chat})
		f.wantForbidden("POST", "/messages/"+f.ownText+"/vote", object{"chat": chat, "options": []string{}})
		f.wantForbidden("PUT", "/messages/"+f.ownText, object{"chat": chat, "message": "changed"})
		f.wantForbidden("DELETE", "/messages/"+f.ownText+"/pin?chat="+chat, nil)
		f.wantForbidden("DELETE", "/messages/"+f.ownText+"?chat="+chat+"&chat="+f.ana, nil)
		f.wantForbidden("POST", "/chats/"+chat+"/read", nil)
		f.wantForbidden("POST", "/chats/"+chat+"/typing", object{"state": "typing"})
		f.wantRejected("PUT", "/contacts/"+chat+"/block", nil)
		f.wantRejected("PUT", "/opt-outs/"+chat, nil)
		f.wantRejected("POST", "/51/messages", object{"messaging_product": "whatsapp", "to": chat, "text": object{"body": "hello"}})
	}
	f.wantRejected("PUT", "/messages/"+f.ownText, object{"chat": f.ana, "message": "changed"})
	f.wantRejected("DELETE", "/messages/"+f.ownText+"?chat="+f.ana, nil)

	// Either recipient may win in these bodies, as long as the check and the handler agree.
	for _, body := range []rawBody{
		rawJSON(`{"to":%s,"message":"a"}`, f.eva),
		rawJSON(`{"to":%s.0,"message":"b"}`, f.eva),
		rawJSON(`{"to":%q,"to":%q,"message":"c"}`, f.ana, f.eva),
		rawJSON(`{"to":%q,"to":%q,"message":"d"}`, f.eva, f.ana),
		rawJSON(`{"to":%q,"\u0074o":%q,"message":"e"}`, f.ana, f.eva),
		rawJSON(`{"to":%q,"TO":%q,"message":"f"}`, f.eva, f.ana),
		rawJSON("\ufeff"+`{"to":%q,"message":"g"}`, f.eva),
		{"application/x-www-form-urlencoded", "to=" + f.eva + "&message=h"},
		f.pictureForm([]string{"to", f.ana}, []string{"to", f.eva}),
		f.pictureForm([]string{"to", f.eva}, []string{"to", f.ana}),
	} {
		for _, n := range f.nodes {
			f.call(n, "POST", "/send", body)
		}
	}

	// A new member would receive what the key sends to the allowed group.
	f.wantForbidden("POST", "/groups/"+f.openGroup+"/participants", object{"action": "add", "participants": []string{f.eva}})
	f.wantForbidden("GET", "/groups/"+f.openGroup+"/invite", nil)
	f.wantForbidden("POST", "/groups", object{"subject": "new", "participants": []string{f.eva}})
	f.wantForbidden("POST", "/groups/"+f.closedGroup+"/leave", nil)

	f.call(f.nodes[1], "POST", "/chats/"+f.ana+"/read", object{"message_ids": []string{f.groupText, f.groupPicture}})
	if unread := f.asOperator("GET", "/chats?unread=true", nil); !strings.Contains(unread, f.closedGroup) {
		t.Errorf("the forbidden group was marked as read: %s", unread)
	}
	f.wantPhonesUnaffected()
}

func TestChatKeyCopiesNothingFromOtherChats(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startChatKeyFixture(t)
	for _, m := range []struct{ id, chat, sender string }{
		{f.evaText, f.eva, f.eva}, {f.evaPicture, f.eva, f.eva},
		{f.groupText, f.closedGroup, f.ana}, {f.groupPicture, f.closedGroup, f.ana},
	} {
		f.wantForbidden("POST", "/messages/"+m.id+"/forward", object{"to": f.ana, "chat": m.chat})
		f.wantRejected("POST", "/messages/"+m.id+"/forward", object{"to": f.ana, "chat": f.ana, "sender": m.sender})
		for _, file := range []object{
			{"message_id": m.id}, {"message_id": m.id, "chat": ""}, {"message_id": m.id, "sender": m.sender},
			{"message_id": m.id, "chat": m.chat}, {"message_id": m.id, "chat": f.ana},
			{"message_id": m.id, "chat": f.ana, "sender": m.sender},
		} {
			f.wantRejected("POST", "/send", object{"to": f.ana, "type": "image", "file": file})
			f.wantRejected("POST", "/send", albumWith(f.ana, file))
			if file["chat"] != f.ana {
				f.wantForbidden("POST", "/outbox", object{"to": f.ana, "type": "image", "file": file})
			}
		}
		for _, to := range []string{f.ana, f.openGroup} {
			f.call(f.nodes[0], "POST", "/send", object{"to": to, "message": "quoted", "reply_to": m.id})
			f.call(f.nodes[1], "POST", "/send", object{"to": to, "message": "quoted", "reply_to": object{"id": m.id, "sender": f.ana}})
		}
	}

	// The outbox looks for the file only when the item is due.
	misplaced := object{"message_id": f.groupPicture, "chat": f.ana, "sender": f.ana}
	f.call(f.nodes[1], "POST", "/outbox", object{"to": f.ana, "type": "image", "file": misplaced})

	// A media ID is the number of an event, so it is easy to guess.
	isValid := false
	for sequence := range int64(20) {
		id := cloudapi.MediaID{Cliente: f.c, Number: sequence + 1}.String()
		request, _ := f.newRequest(f.nodes[0], f.operatorKey, "GET", "/"+id+"/content", nil)
		if _, content := f.roundTrip(request); content != string(secretPicture) {
			continue
		}
		isValid = true
		f.wantRejected("GET", "/"+id, nil)
		f.wantRejected("GET", "/"+id+"/content", nil)
		for _, path := range []string{"/send", "/outbox"} {
			f.wantRejected("POST", path, object{"to": f.ana, "type": "image", "file": object{"media_id": id}})
			f.wantRejected("POST", path, rawJSON(`{"to":%q,"type":"image","file":{"media_id":%s}}`, f.ana, id))
			f.wantRejected("POST", path, albumWith(f.ana, object{"media_id": id}))
		}
	}
	if !isValid {
		t.Error("no media ID belongs to the secret picture")
	}
	f.waitOutboxEmpty()
	f.wantPhonesUnaffected()
}

// waitOutboxEmpty waits until every item in the outbox is finished.
func (f *chatKeyFixture) waitOutboxEmpty() {
	f.t.Helper()
	testwait.Eventually(f.t, "the outbox to be empty", func() bool {
		items := f.asOperator("GET", "/outbox?limit=500", nil)
		return !strings.Contains(items, `"queued"`) && !strings.Contains(items, `"sending"`)
	})
}

// A URL can carry what the key has read to a stranger's server.
func TestChatKeyFetchesNoURL(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startChatKeyFixture(t)
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/operator" {
			t.Errorf("a node fetched %s", r.URL)
		}
		_, _ = w.Write(openPicture)
	}))
	defer site.Close()
	f.asOperator("PATCH", "/session/settings", object{"link_previews": true})
	f.asOperator("POST", "/send", object{"to": f.ana, "type": "image", "file": object{"url": site.URL + "/operator"}})

	link := site.URL + "/data"
	for _, path := range []string{"/send", "/outbox"} {
		f.wantForbidden("POST", path, object{"to": f.ana, "type": "image", "file": object{"url": link}})
		f.wantForbidden("POST", path, albumWith(f.ana, object{"url": link}))
		for _, preview := range []any{
			true, object{}, object{"url": link}, object{"title": "T", "image": link}, object{"title": "T", "image": object{"url": link}},
		} {
			f.wantForbidden("POST", path, object{"to": f.ana, "message": link, "link_preview": preview})
		}
		f.call(f.nodes[1], "POST", path, f.pictureForm([]string{"to", f.ana, "caption", link, "link_preview", "true"}, nil))
	}
	f.want(200, "POST", "/send", object{"to": f.ana, "message": link})
	f.want(200, "POST", "/send", object{"to": f.ana, "message": link, "link_preview": false})
	f.wantRejected("POST", "/51/messages", object{"to": f.ana, "text": object{"body": link, "preview_url": true}})
	f.wantRejected("POST", "/51/messages", object{"to": f.ana, "type": "image", "image": object{"link": link}})
	f.wantRejected("PUT", "/groups/"+f.openGroup+"/picture", object{"file": object{"url": link}})
	f.waitOutboxEmpty()
}

// Ana's chat works by the address in the key, and by the number and the LID that WhatsApp knows.
func TestChatKeyWorksWithEveryAddressOfItsChat(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startChatKeyFixture(t)
	addresses := []string{f.ana, withoutNine(f.ana), lidOf(f.ana)}
	for i, granted := range addresses {
		f.useKey(fmt.Sprint("key", i), "51", granted)
		f.want(200, "GET", "/chats", nil, f.ana)
		f.want(200, "GET", "/contacts", nil, f.ana)
		f.want(200, "GET", "/messages?q=parcel", nil, f.anaText)
		f.want(200, "GET", "/messages/"+f.anaText, nil, "parcel for Ana")
		f.want(200, "GET", "/messages/"+f.anaPicture+"/media", nil, string(openPicture))
		f.openStream(f.nodes[1], "/events", http.Header{"Last-Event-Id": {"0"}})(f.anaText)
		for j, chat := range addresses {
			if chat == withoutNine(f.ana) && chat != granted { // WhatsApp doesn't know Ana by this form, so it may be another person's
				f.wantForbidden("POST", "/send", object{"to": chat, "message": "hello"})
				continue
			}
			f.useChat(chat, fmt.Sprintf("key %d, address %d", i, j))
		}
	}
	f.wantPhonesUnaffected()
}

// useChat reads Ana's chat and writes to it in every way.
func (f *chatKeyFixture) useChat(chat, text string) {
	f.t.Helper()
	send := func(path string, body any) string {
		return stringField(f.t, f.want(200, "POST", path, body), "message_id")
	}
	f.want(200, "GET", "/chats/"+chat+"/messages?limit=500", nil, f.anaText)
	f.want(200, "GET", "/messages?q=parcel&chat="+chat, nil, f.anaText)
	f.want(200, "GET", "/messages/"+f.anaPicture+"/media?chat="+chat, nil, string(openPicture))
	f.want(200, "GET", "/contacts/"+chat, nil)
	f.want(204, "POST", "/chats/"+chat+"/read", nil)
	f.want(204, "POST", "/chats/"+chat+"/typing", object{"state": "typing"})

	id := send("/send", object{"to": chat, "message": text, "reply_to": f.anaText})
	f.want(200, "POST", "/messages/"+id+"/reaction", object{"chat": chat, "emoji": "👍"})
	f.want(200, "PUT", "/messages/"+id, object{"chat": chat, "message": text + ", edited"})
	f.waitInbox(id, func(m *phone.Message) bool {
		return m.Edited && len(m.Reactions) == 1 && m.ReplyTo.Text == "parcel for Ana"
	})
	for _, id := range []string{
		send("/send", f.pictureForm([]string{"to", chat}, nil)),
		send("/send", object{"to": chat, "type": "image", "file": object{"message_id": f.anaPicture, "chat": chat}}),
		send("/messages/"+f.anaPicture+"/forward", object{"to": chat, "chat": chat}),
	} {
		f.waitInbox(id, func(m *phone.Message) bool { return m.File != nil })
	}
	item := stringField(f.t, f.want(202, "POST", "/outbox", object{"to": chat, "message": text, "send_at": tomorrow()}), "id")
	f.want(200, "GET", "/outbox/"+item, nil, "queued")
	f.want(200, "DELETE", "/outbox/"+item, nil, "canceled")
}

// WhatsApp may have one person under each national form of a number.
func TestChatKeyTellsTwoPeopleWithFormsOfOneNumberApart(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startChatKeyFixture(t)
	const allowed = "5491133330003"
	other := withoutNine(allowed)
	for number, name := range map[string]string{allowed: "Bea", other: secretWord} {
		_, err := f.Emulator.AddPhone(waitCtx(t), number, name)
		f.must(err)
	}
	f.useKey("bea", "51", allowed)
	picture := &phone.Attachment{Data: secretPicture}
	id := f.write(other, phone.SendRequest{To: f.own, Type: "image", Caption: "parcel " + secretWord, File: picture})
	f.write(allowed, phone.SendRequest{To: f.own, Text: "parcel for Bea"})
	testwait.Eventually(t, "the profile name, which whatsmeow stores after the message", func() bool {
		_, body := f.call(f.nodes[0], "GET", "/contacts", nil)
		return strings.Contains(body, "Bea")
	})

	for _, path := range []string{"/chats", "/contacts", "/messages?q=parcel", "/chats/" + allowed + "/messages"} {
		f.want(200, "GET", path, nil, "Bea")
	}
	f.wantRejected("GET", "/messages/"+id+"/media", nil)
	f.wantRejected("GET", "/messages/"+id+"/media?chat="+allowed, nil)
	for _, chat := range []string{other, lidOf(other)} {
		f.wantForbidden("GET", "/chats/"+chat+"/messages", nil)
		f.wantForbidden("POST", "/send", object{"to": chat, "message": "hello"})
	}
	f.openStream(f.nodes[1], "/events", http.Header{"Last-Event-Id": {"0"}})("parcel for Bea")
	if shown := f.shownFromAccount(other); len(shown) > 0 {
		t.Errorf("the other person's phone shows %+v", shown)
	}
}

// The account learns the LID of a new contact, and the form of their number, only when they first write or are written to.
func TestChatKeyWorksForPeopleWhoAreNewToTheAccount(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startChatKeyFixture(t)
	const writer, reader = "5491133330004", "5491133330005"
	for _, number := range []string{writer, reader} {
		_, err := f.Emulator.AddPhone(waitCtx(t), number, "New", withoutNine(number))
		f.must(err)
	}
	f.useKey("new", "51", lidOf(writer), withoutNine(reader))
	readUntil := f.openStream(f.nodes[1], "/events", nil)
	readUntil(f.write(writer, phone.SendRequest{To: f.own, Text: "first contact"}))
	f.want(200, "POST", "/send", object{"to": writer, "message": "welcome"})
	f.want(200, "POST", "/send", object{"to": withoutNine(reader), "message": "hello"})
	readUntil(f.write(reader, phone.SendRequest{To: f.own, Text: "hello back"}))
	f.want(200, "GET", "/chats", nil, writer, reader)
}
