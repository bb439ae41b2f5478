package endtoend_test

import (
	"net/http"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/samples"
)

// An item is stored before it is sent, so each field of /send has to survive the database.
func TestOutboxSendsEveryMessageType(t *testing.T) {
	t.Parallel()
	onPostgres(t, func(t *testing.T, f *outboxFixture) {
		group, err := f.Emulator.AddGroup(waitCtx(t), "friends", []string{f.ana, cluster.NumberOf(f.c)})
		f.must(err)
		question := f.hear(f.ana, "when?")
		link, picture := f.servePage()
		photo, video, recording := samples.JPEG(40, 30, 200), samples.MP4(64, 64, 1000), samples.OggOpus(50, 312)
		unconverted := object{"convert": false}
		shows := func(kind string) func(*phone.Message) bool {
			return func(m *phone.Message) bool { return m.Type == kind && m.File != nil && m.File.Problem == "" }
		}
		rows := []struct {
			name  string
			body  object
			match func(*phone.Message) bool
		}{
			{"reply", textTo(f.ana, "today", object{"reply_to": question, "expires_in_seconds": 86400}), func(m *phone.Message) bool {
				return m.ReplyTo != nil && m.ReplyTo.ID == question && m.ReplyTo.Text == "when?" && m.ExpiresInSeconds == 86400
			}},
			{"group", textTo(group, "hola @"+f.ana, object{"mentions": []string{f.ana}}), func(m *phone.Message) bool {
				return m.Chat == group && len(m.Mentions) == 1
			}},
			{"fetched preview", textTo(f.ana, link, object{"link_preview": true}), showsPreview(link, "Rye")},
			{"own preview", textTo(f.ana, link, object{"link_preview": object{"title": "Own", "image": object{"data": picture}}}),
				showsPreview(link, "Own")},
			{"location", object{"to": f.ana, "type": "location", "latitude": -34.5, "longitude": 0, "name": "Store"},
				func(m *phone.Message) bool {
					return m.Location != nil && *m.Location == phone.Location{Latitude: -34.5, Name: "Store"}
				}},
			{"contact", object{"to": f.ana, "type": "contact", "contacts": []object{{"name": "Eva", "phone": "+5491122230000"}}},
				func(m *phone.Message) bool { return len(m.Contacts) == 1 && m.Contacts[0].Phone == "5491122230000" }},
			{"poll", object{"to": f.ana, "type": "poll", "poll": object{"name": "Day?", "options": []string{"a", "b", "c"}, "selectable": 2}},
				func(m *phone.Message) bool {
					return m.Poll != nil && len(m.Poll.Options) == 3 && m.Poll.Selectable == 2
				}},
			{"image", f.fileRequest("image", photo, object{"caption": "look"}), func(m *phone.Message) bool {
				return shows("image")(m) && m.Caption == "look" && m.File.Width == 40
			}},
			{"view once", f.fileRequest("image", photo, object{"view_once": true}), func(m *phone.Message) bool { return m.ViewOnce }},
			{"video", f.fileRequest("video", video, unconverted), shows("video")},
			{"gif", f.fileRequest("gif", video, unconverted), shows("gif")},
			{"video note", f.fileRequest("video_note", video, unconverted), shows("video_note")},
			{"audio", f.fileRequest("audio", recording, unconverted), shows("audio")},
			{"voice", f.fileRequest("voice", recording, unconverted), shows("voice")},
			{"sticker", f.fileRequest("sticker", samples.WebP(512, 512, false, 1000), unconverted), shows("sticker")},
			{"document", f.fileRequest("document", []byte("a,b"), object{"filename": "list.csv", "mimetype": "text/csv"}),
				func(m *phone.Message) bool {
					return shows("document")(m) && m.File.Filename == "list.csv" && m.File.Mimetype == "text/csv"
				}},
			{"native choices", textTo(f.ana, "Sure?\n1. Yes", object{"choices": object{"kind": "buttons", "native": true,
				"options": []object{{"id": "y", "title": "Yes"}}}}), func(m *phone.Message) bool { return len(m.Buttons) == 1 }},
		}
		var ids []string
		for _, row := range rows {
			ids = append(ids, f.enqueue(row.body).ID)
		}
		for i, row := range rows {
			f.subtest(row.name, func(sub *fixture) {
				sub.waitInbox((&outboxFixture{sub, f.c, f.node}).waitItem(ids[i], "sent").MessageID, row.match)
			})
		}

		menu := f.waitItem(f.enqueue(textTo(f.ana, "When?\n1. Today\n2. Tomorrow", object{"choices": object{"kind": "list",
			"options": []object{{"id": "a", "title": "Today"}, {"id": "b", "title": "Tomorrow"}}}})).ID, "sent")
		choice, _ := f.waitEventOf(f.c, f.hear(f.ana, "2")).Payload["choice"].(object)
		if choice["id"] != "b" || choice["message_id"] != menu.MessageID {
			t.Errorf("got the choice %v, want b of message %s", choice, menu.MessageID)
		}
	})
}

func TestOutboxSendsFilesFromEverySource(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		invoice, received := []byte("%PDF-1.4 invoice"), []byte("%PDF-1.4 received")
		incoming := f.receive(f.c, f.ana, phone.SendRequest{To: cluster.NumberOf(f.c), Type: "document",
			File: &phone.Attachment{Data: received, Filename: "x.pdf"}})
		f.closeHours()
		form := map[string]string{"to": f.ana, "type": "document", "tag": "invoices"}
		uploaded := f.accepted(f.upload(f.node, "invoice", form, invoice))
		if again := f.accepted(f.upload(f.node, "invoice", form, invoice)); again.ID != uploaded.ID || again.Tag != "invoices" {
			t.Errorf("the repeated upload returned %+v, want the item %s with its tag", again, uploaded.ID)
		}
		if r := f.upload(f.node, "invoice", form, received); r.status != http.StatusUnprocessableEntity {
			t.Errorf("another file under the same key: got %d %s, want 422", r.status, r.body)
		}
		canceled, inline := f.enqueue(f.fileRequest("document", invoice)), f.enqueue(f.fileRequest("document", invoice))
		if n := f.countRows("outbox_files"); n != 1 {
			t.Errorf("three items with the same file stored %d files, want 1", n)
		}
		f.call("DELETE", "/outbox/"+canceled.ID, nil, http.StatusOK, nil) // the other two items still need its file

		host := startFileHost(t)
		host.serve([]byte("the draft"))
		linked := f.enqueue(host.documentTo(f.ana, "by URL"))
		reused := f.enqueue(object{"to": f.ana, "type": "document", "file": object{"message_id": incoming}})
		if n := host.requests.Load(); n != 0 {
			t.Errorf("the URL got %d requests before its item was sent", n)
		}
		final := []byte("the final version")
		host.serve(final)

		f.openHours()
		for id, want := range map[string][]byte{uploaded.ID: invoice, inline.ID: invoice, linked.ID: final, reused.ID: received} {
			f.wantBytes(f.waitFile(f.waitItem(id, "sent").MessageID), want)
		}
		if n := f.countRows("outbox_files"); n != 0 {
			t.Errorf("%d files outlast their items", n)
		}
	})
}

func TestOutboxSendsAnAlbum(t *testing.T) {
	t.Parallel()
	onPostgres(t, func(t *testing.T, f *outboxFixture) {
		byURL := object{"type": "image", "caption": "1", "file": object{"url": f.serveFile(samples.JPEG(50, 30, 200))}}
		items := `[{"type":"image","caption":"0"},` + string(f.marshal(byURL)) + `,{"type":"image","caption":"2"}]`
		item := f.accepted(f.upload(f.node, "album", map[string]string{"to": f.ana, "type": "album", "items": items},
			samples.JPEG(40, 30, 200), samples.JPEG(60, 30, 200)))
		f.deliver(f.ana, "after the album")
		shown := f.wantChat(f.ana, "", "0", "1", "2", "after the album")
		album := sentAlbum{ID: f.waitItem(item.ID, "sent").MessageID, Items: []string{shown[1].ID, shown[2].ID, shown[3].ID}}
		for i, m := range f.waitAlbum(album) {
			if m.File.Width != 40+10*i {
				t.Errorf("item %d has the file %+v", i, m.File)
			}
			f.wantEvent(f.c, m.ID, "message.sent", map[string]string{"outbox_id": item.ID, "album": album.ID})
		}
	})
}
