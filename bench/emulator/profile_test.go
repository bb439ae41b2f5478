package emulator

import (
	"bytes"
	"context"
	"errors"
	"image"
	"image/jpeg"
	"io"
	"net/url"
	"slices"
	"testing"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/node/lib/testwait"
)

func numberJID(number string) types.JID { return types.NewJID(number, types.DefaultUserServer) }

// jpegOf returns a blank JPEG of the given size.
func jpegOf(t *testing.T, width, height int) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := jpeg.Encode(&b, image.NewGray(image.Rect(0, 0, width, height)), nil); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// A profile is visible to everyone, to no one, or to the holders of a privacy token.
func TestProfileVisibility(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	setProfile := func(p server.Profile) {
		t.Helper()
		if err := e.SetProfile(beto, p); err != nil {
			t.Fatal(err)
		}
	}
	about := func() string {
		t.Helper()
		found, err := c.GetUserInfo(t.Context(), []types.JID{numberJID(beto)})
		if err != nil {
			t.Fatal(err)
		}
		return found[numberJID(beto)].Status + found[numberJID(beto)].PictureID
	}
	getPicture := func(params *whatsmeow.GetProfilePictureParams) (*types.ProfilePictureInfo, error) {
		return c.GetProfilePictureInfo(t.Context(), numberJID(beto), params)
	}
	if _, err := getPicture(nil); !errors.Is(err, whatsmeow.ErrProfilePictureNotSet) {
		t.Error(err)
	}
	data := jpegOf(t, 200, 200)
	setProfile(server.Profile{About: "hola", Picture: data})
	found, err := getPicture(nil)
	if err != nil {
		t.Fatal(err)
	}
	if stored := download(t, e, found.URL); !bytes.Equal(stored, data) {
		t.Errorf("%d bytes at %s", len(stored), found.URL)
	}
	if same, err := getPicture(&whatsmeow.GetProfilePictureParams{ExistingID: found.ID}); same != nil || err != nil {
		t.Errorf("query with the current ID: got %v %v, want no picture", same, err)
	}
	if got := about(); got != "hola"+found.ID {
		t.Errorf("about %q", got)
	}
	setProfile(server.Profile{About: "hola", Picture: data, For: "nobody"})
	if _, err := getPicture(nil); !errors.Is(err, whatsmeow.ErrProfilePictureUnauthorized) {
		t.Error(err)
	}
	if got := about(); got != "" {
		t.Errorf("hidden profile: got about %q, want none", got)
	}
	setProfile(server.Profile{About: "hola", Picture: data, For: "trusted"})
	short, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	if _, err := c.GetProfilePictureInfo(short, numberJID(beto), nil); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("query without a token: got %v, want no response", err)
	}
	if _, err := e.Write(beto, phone.SendRequest{To: ana, Text: "hola"}); err != nil { // gives ana a token
		t.Fatal(err)
	}
	for _, contact := range e.Contacts(numberJID(ana)) { // as a history sync would
		token := store.PrivacyToken{User: contact.LID, Token: contact.Token, Timestamp: contact.TokenAt}
		if err := c.Store.PrivacyTokens.PutPrivacyTokens(t.Context(), token); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := getPicture(nil); err != nil {
		t.Errorf("with a token: %v", err)
	}
}

// download returns the file at a URL of the media hosts.
func download(t *testing.T, e *Emulator, link string) []byte {
	t.Helper()
	u, err := url.Parse(link)
	if err != nil {
		t.Fatal(err)
	}
	f, err := e.Media.Open(u.RequestURI())
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	data, err := io.ReadAll(f)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// A group's picture must be a square JPEG, and the members are notified of changes.
func TestGroupPictures(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	c, other := pair(t, e, ana), pair(t, e, beto)
	jid, err := e.AddGroup("los tres", []string{ana, beto, caro})
	if err != nil {
		t.Fatal(err)
	}
	group, _ := types.ParseJID(jid)
	for _, invalid := range [][]byte{[]byte("no picture"), jpegOf(t, 200, 210), jpegOf(t, 100, 100), jpegOf(t, 1000, 1000)} {
		if _, err := c.SetGroupPhoto(t.Context(), group, invalid); !errors.Is(err, whatsmeow.ErrInvalidImageFormat) {
			t.Error(err)
		}
	}
	id, err := c.SetGroupPhoto(t.Context(), group, jpegOf(t, 640, 640))
	if err != nil {
		t.Fatal(err)
	}
	await(other, func(p *events.Picture) bool { return p.JID == group && p.PictureID == id })
	if found, err := other.GetProfilePictureInfo(t.Context(), group, nil); err != nil || found.ID != id {
		t.Error(found, err)
	}
	if _, err := c.SetGroupPhoto(t.Context(), group, nil); err != nil {
		t.Fatal(err)
	}
	await(other, func(p *events.Picture) bool { return p.JID == group && p.Remove })
}

// Messages from a blocked person aren't delivered, and all of the account's devices are notified of the blocklist.
func TestBlocklist(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c, second := pair(t, e, ana), pair(t, e, ana)
	blocked, err := c.UpdateBlocklist(t.Context(), numberJID(beto), events.BlocklistChangeActionBlock)
	if err != nil || len(blocked.JIDs) != 1 || blocked.JIDs[0] != lidJID(beto) {
		t.Fatal(blocked, err)
	}
	await(second, func(b *events.Blocklist) bool {
		return len(b.Changes) == 1 && b.Changes[0].JID == lidJID(beto) && b.DHash == blocked.DHash
	})
	write := func(text string) {
		t.Helper()
		if _, err := e.Write(beto, phone.SendRequest{To: ana, Text: text}); err != nil {
			t.Fatal(err)
		}
	}
	write("uno")
	if _, err := c.UpdateBlocklist(t.Context(), numberJID(beto), events.BlocklistChangeActionUnblock); err != nil {
		t.Fatal(err)
	}
	write("dos")
	if m := await[*events.Message](c, nil); m.Message.GetConversation() != "dos" {
		t.Errorf("got %q, want only the message sent after unblocking", m.Message.GetConversation())
	}
	if left, err := second.GetBlocklist(t.Context()); err != nil || len(left.JIDs) != 0 {
		t.Error(left, err)
	}
}

// A device gets the phone's address book when it is paired, and each later change.
func TestAddressBookSyncsToDevices(t *testing.T) {
	t.Parallel()
	e := startFull(t, Options{})
	addPhones(t, e, ana, beto, caro)
	save := func(contacts ...phone.AddressBookEntry) {
		t.Helper()
		if err := e.SaveContacts(ana, contacts); err != nil {
			t.Fatal(err)
		}
	}
	save(phone.AddressBookEntry{Number: beto, Name: "Beto Paz"}, phone.AddressBookEntry{Number: caro, Name: "Caro"})
	save(phone.AddressBookEntry{Number: caro})
	c := pair(t, e, ana)
	name := func(number string) string {
		t.Helper()
		all, err := c.Store.Contacts.GetAllContacts(t.Context()) // GetContact has a data race
		if err != nil {
			t.Fatal(err)
		}
		return all[numberJID(number)].FullName
	}
	testwait.Eventually(t, "the address book", func() bool { return name(beto) == "Beto Paz" })
	testwait.Eventually(t, "the initial sync to complete", func() bool { return !e.Devices()[0].Fresh })
	save(phone.AddressBookEntry{Number: beto, Name: "Beto"}, phone.AddressBookEntry{Number: caro, Name: "Carolina"})
	testwait.Eventually(t, "the changes", func() bool { return name(beto) == "Beto" && name(caro) == "Carolina" })
	save(phone.AddressBookEntry{Number: caro})
	save(phone.AddressBookEntry{Number: beto, Name: "Alberto"}) // a client that missed a patch would reject this one
	testwait.Eventually(t, "the change after a deletion", func() bool { return name(beto) == "Alberto" })
	if s := e.Stats(); s.Unknown != 0 {
		t.Errorf("stats: %+v", s)
	}
}

func TestPrivacySettingsDecideWhoSeesAProfile(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro, dora)
	ctl := control.Dial("http://" + e.Addr())
	defer ctl.Close()
	picture := jpegOf(t, 200, 200)
	for value, want := range map[string][]string{
		"all": {ana, beto, caro, dora}, "contacts": {ana, beto, caro}, "contact_blacklist": {ana, beto}, "none": {ana},
	} {
		if err := ctl.ChangeProfile(t.Context(), ana, server.ProfileChange{
			TextStatus: &server.TextStatus{Text: "hola"}, Picture: &picture, Privacy: map[string]string{"status": value, "profile": value},
			Contacts: []string{beto, caro}, Except: []string{caro},
		}); err != nil {
			t.Fatal(err)
		}
		for _, viewer := range []string{ana, beto, caro, dora} {
			view, err := ctl.ViewProfile(t.Context(), ana, viewer)
			visible := slices.Contains(want, viewer)
			if err != nil || (view.TextStatus.Text != "") != visible || (view.PictureID != "") != visible {
				t.Errorf("%s: %s sees %+v (%v), want the profile to be visible: %v", value, viewer, view, err, visible)
			}
		}
	}
	for _, change := range []server.ProfileChange{{Privacy: map[string]string{"online": "none"}}, {DefaultTimer: new(60)}} {
		if err := e.ChangeProfile(ana, change); !errors.Is(err, server.ErrBadInput) {
			t.Errorf("%+v: got %v, want %v", change, err, server.ErrBadInput)
		}
	}
}

func TestPrivacySettingsHidePresenceAndPreventGroupAdds(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	ctl := control.Dial("http://" + e.Addr())
	defer ctl.Close()
	c := pair(t, e, ana)
	hidden := map[string]string{"last": "none", "online": "match_last_seen", "groupadd": "contacts"}
	if err := errors.Join(e.ChangeProfile(beto, server.ProfileChange{Privacy: hidden}), ctl.SetOnline(t.Context(), beto, true)); err != nil {
		t.Fatal(err)
	}
	setAvailable(t, c)
	if err := c.SubscribePresence(t.Context(), numberJID(beto)); err != nil {
		t.Fatal(err)
	}
	if p := await(c, func(*events.Presence) bool { return true }); !p.Unavailable || !p.LastSeen.IsZero() {
		t.Errorf("got %+v, want no presence", p)
	}
	group, err := c.CreateGroup(t.Context(), whatsmeow.ReqCreateGroup{Name: "g", Participants: []types.JID{numberJID(caro)}})
	if err != nil {
		t.Fatal(err)
	}
	results, err := c.UpdateGroupParticipants(t.Context(), group.JID, []types.JID{numberJID(beto)}, whatsmeow.ParticipantChangeAdd)
	if err != nil || len(results) != 1 || results[0].Error != 403 {
		t.Errorf("got %+v and %v, want the error 403", results, err)
	}
}

func TestChatTimerIsShownOnBothPhones(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	ctl := control.Dial("http://" + e.Addr())
	defer ctl.Close()
	if err := pair(t, e, ana).SetDisappearingTimer(t.Context(), numberJID(beto), 24*time.Hour, time.Time{}); err != nil {
		t.Fatal(err)
	}
	for number, chat := range map[string]string{ana: beto, beto: ana} {
		testwait.Eventually(t, "the timer on "+number, func() bool {
			seconds, err := ctl.ChatTimer(t.Context(), number, chat)
			return err == nil && seconds == 86_400
		})
	}
}
