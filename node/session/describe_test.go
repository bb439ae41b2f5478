package session

import (
	"encoding/json"
	"slices"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
	"session-manager/node/payload"
)

// friendWrites makes the friend's phone write to the account, and returns the message's ID.
func (w *world) friendWrites(writing phone.Writing) string {
	w.t.Helper()
	writing.To = mine
	id, err := w.emu.Write(friend, writing)
	if err != nil {
		w.t.Fatal(err)
	}
	return id
}

// awaitEvent waits until the event of a message is stored.
func (w *world) awaitEvent(m *memory, id string) (in account.Incoming, p payload.Message) {
	w.t.Helper()
	w.eventually("the event of message "+id, func() (ok bool) {
		m.mu.Lock()
		defer m.mu.Unlock()
		in, ok = m.incoming[id]
		return ok
	})
	if err := json.Unmarshal(in.JSON, &p); err != nil {
		w.t.Fatal(err)
	}
	return in, p
}

func TestNestedFilesCanBeDownloaded(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	w.pair(m)
	post := w.friendWrites(phone.Writing{Text: "a post"})
	for name, raw := range map[string]string{
		"template": `{"templateMessage":{"hydratedTemplate":{"documentMessage":{"directPath":"f"}}}}`,
		"child":    `{"associatedChildMessage":{"message":{"imageMessage":{"directPath":"f"}}}}`,
		"invoice":  `{"invoiceMessage":{"attachmentType":"PDF","attachmentDirectPath":"f"}}`,
		"comment":  `{"commentMessage":{"message":{"videoMessage":{"directPath":"f"}},"targetMessageKey":{"fromMe":true,"ID":"` + post + `"}}}`,
	} {
		data := []byte("the file of the " + name)
		id := w.friendWrites(phone.Writing{Raw: []byte(raw), Files: map[string]phone.Attachment{"f": {Data: data}}, Encrypted: name == "comment"})
		in, p := w.awaitEvent(m, id)
		record, stored, _ := m.File(t.Context(), id)
		if p.Media == nil || p.Media.URL == nil || !stored {
			t.Errorf("%s: file stored: %t, event: %s", name, stored, in.JSON)
			continue
		}
		got, err := w.fetched(record)
		if err != nil || got != string(data) {
			t.Errorf("%s: downloaded %q: %v", name, got, err)
		}
	}
}

func TestEachThingThatAPhoneShowsIsOneEvent(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	w.pair(m)
	photo := phone.Writing{Type: "image", File: &phone.Attachment{Data: []byte("photo")}}
	album := w.friendWrites(phone.Writing{Type: "album", Items: []phone.Writing{photo, photo}})
	w.friendWrites(phone.Writing{Raw: []byte(`{"associatedChildMessage":{"message":{"imageMessage":{}}},
		"messageContextInfo":{"messageAssociation":{"associationType":"HD_IMAGE_DUAL_UPLOAD","parentMessageKey":{"ID":"A"}}}}`)})
	w.friendWrites(phone.Writing{Raw: []byte(`{"statusNotificationMessage":{}}`)})
	w.friendWrites(phone.Writing{UnknownField: 9999})
	photo.ViewOnce = true
	once := w.friendWrites(photo)
	w.awaitEvent(m, w.friendWrites(phone.Writing{Text: "the end"}))

	if in, p := w.awaitEvent(m, once); in.Event != account.EventMessage || !p.ViewOnce || p.Reason == "" || !in.Provisional {
		t.Errorf("the view-once photo is %s, provisional: %t: %s", in.Event, in.Provisional, in.JSON)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	var got []string
	for _, in := range m.incoming {
		var p payload.Message
		if err := json.Unmarshal(in.JSON, &p); err != nil {
			t.Fatal(err)
		}
		got = append(got, p.Type+p.Album)
	}
	slices.Sort(got)
	if want := []string{"image" + album, "image" + album, "text", "unknown", "unknown"}; !slices.Equal(got, want) {
		t.Errorf("the events are %q, want %q", got, want)
	}
}

func TestVotesNameTheirOptions(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	w.pair(m)
	poll := w.friendWrites(phone.Writing{Type: "poll", Poll: &phone.Poll{Name: "When?", Options: []string{"Monday", "Tuesday", "Friday"}}})
	for _, chosen := range [][]string{{"Friday", "Monday"}, {}} {
		id, err := w.emu.Vote(friend, phone.Writing{ID: poll, Options: chosen})
		if err != nil {
			t.Fatal(err)
		}
		if in, p := w.awaitEvent(m, id); p.Options == nil || !slices.Equal(p.Options, chosen) || len(p.Votes) != len(chosen) {
			t.Errorf("the vote for %q is %s", chosen, in.JSON)
		}
	}
}
