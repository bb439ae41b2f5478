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
func (fx *fixture) friendWrites(writing phone.SendRequest) string {
	fx.t.Helper()
	writing.To = mine
	id, err := fx.emu.Write(friend, writing)
	if err != nil {
		fx.t.Fatal(err)
	}
	return id
}

// waitIncoming waits until the event for an incoming message is stored.
func (fx *fixture) waitIncoming(acct *fakeAccount, id string) (in account.Incoming, p payload.Message) {
	fx.t.Helper()
	fx.eventually("the event of message "+id, func() (ok bool) {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		in, ok = acct.incoming[id]
		return ok
	})
	if err := json.Unmarshal(in.JSON, &p); err != nil {
		fx.t.Fatal(err)
	}
	return in, p
}

func TestNestedFilesCanBeDownloaded(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	fx.pair(acct)
	post := fx.friendWrites(phone.SendRequest{Text: "a post"})
	for name, raw := range map[string]string{
		"template": `{"templateMessage":{"hydratedTemplate":{"documentMessage":{"directPath":"f"}}}}`,
		"child":    `{"associatedChildMessage":{"message":{"imageMessage":{"directPath":"f"}}}}`,
		"invoice":  `{"invoiceMessage":{"attachmentType":"PDF","attachmentDirectPath":"f"}}`,
		"comment":  `{"commentMessage":{"message":{"videoMessage":{"directPath":"f"}},"targetMessageKey":{"fromMe":true,"ID":"` + post + `"}}}`,
	} {
		data := []byte("the file of the " + name)
		id := fx.friendWrites(phone.SendRequest{
			Raw: []byte(raw), Files: map[string]phone.Attachment{"f": {Data: data}}, Encrypted: name == "comment",
		})
		in, p := fx.waitIncoming(acct, id)
		record, stored, _ := acct.File(t.Context(), id)
		if p.Media == nil || p.Media.URL == nil || !stored {
			t.Errorf("%s: file stored: %t, event: %s", name, stored, in.JSON)
			continue
		}
		got, err := fx.fetchFile(record)
		if err != nil || got != string(data) {
			t.Errorf("%s: downloaded %q: %v", name, got, err)
		}
	}
}

func TestEachVisibleMessageIsOneEvent(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	fx.pair(acct)
	photo := phone.SendRequest{Type: "image", File: &phone.Attachment{Data: []byte("photo")}}
	album := fx.friendWrites(phone.SendRequest{Type: "album", Items: []phone.SendRequest{photo, photo}})
	fx.friendWrites(phone.SendRequest{Raw: []byte(`{"associatedChildMessage":{"message":{"imageMessage":{}}},
		"messageContextInfo":{"messageAssociation":{"associationType":"HD_IMAGE_DUAL_UPLOAD","parentMessageKey":{"ID":"A"}}}}`)})
	fx.friendWrites(phone.SendRequest{Raw: []byte(`{"statusNotificationMessage":{}}`)})
	fx.friendWrites(phone.SendRequest{UnknownField: 9999})
	photo.ViewOnce = true
	once := fx.friendWrites(photo)
	fx.waitIncoming(acct, fx.friendWrites(phone.SendRequest{Text: "the end"}))

	if in, p := fx.waitIncoming(acct, once); in.Event != account.EventMessage || !p.ViewOnce || p.Reason == "" || !in.Provisional {
		t.Errorf("the view-once photo is %s, provisional: %t: %s", in.Event, in.Provisional, in.JSON)
	}
	acct.mu.Lock()
	defer acct.mu.Unlock()
	var got []string
	for _, in := range acct.incoming {
		var p payload.Message
		if err := json.Unmarshal(in.JSON, &p); err != nil {
			t.Fatal(err)
		}
		got = append(got, p.Type+p.Album)
	}
	slices.Sort(got)
	if want := []string{"image" + album, "image" + album, "text", "unknown", "unknown"}; !slices.Equal(got, want) {
		t.Errorf("events: got %q, want %q", got, want)
	}
}

func TestVotesNameTheirOptions(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	fx.pair(acct)
	poll := fx.friendWrites(phone.SendRequest{Type: "poll",
		Poll: &phone.Poll{Name: "When?", Options: []string{"Monday", "Tuesday", "Friday"}}})
	for _, chosen := range [][]string{{"Friday", "Monday"}, {}} {
		id, err := fx.emu.Vote(friend, phone.SendRequest{ID: poll, Options: chosen})
		if err != nil {
			t.Fatal(err)
		}
		if in, p := fx.waitIncoming(acct, id); p.Options == nil || !slices.Equal(p.Options, chosen) || len(p.Votes) != len(chosen) {
			t.Errorf("the vote for %q is %s", chosen, in.JSON)
		}
	}
}
