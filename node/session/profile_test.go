package session

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"image/jpeg"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/session/internal/media"
)

// viewProfile returns the account's profile as a phone shows it.
func (fx *fixture) viewProfile(viewer string) server.ProfileView {
	fx.t.Helper()
	view, err := fx.emu.ViewProfile(mine, viewer)
	fx.must(err)
	return view
}

// waitProfileUpdates waits until the account has exactly these profile.update events, given as JSON without their timestamps.
func (fx *fixture) waitProfileUpdates(acct *fakeAccount, want ...string) {
	fx.t.Helper()
	var got []string
	fx.eventually(fmt.Sprint("the profile updates ", want), func() bool {
		events, err := acct.matching(func(e account.Event) bool { return e.Name == account.EventProfileUpdate })
		fx.must(err)
		got = nil
		for _, e := range slices.Backward(events) {
			var fields map[string]any
			fx.must(json.Unmarshal(e.Payload, &fields))
			delete(fields, "timestamp")
			text, _ := json.Marshal(fields)
			got = append(got, string(text))
		}
		return len(got) >= len(want)
	})
	if !slices.Equal(got, want) {
		fx.t.Errorf("got the profile updates %s, want %s", got, want)
	}
}

func TestAboutTextAndDefaultTimerCanBeChanged(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	for _, text := range []string{"Open today", ""} {
		c := account.ChangeProfile{Change: account.ProfileChange{About: &text, DefaultTimer: new(604_800)}}
		fx.must(s.Do(t.Context(), &c))
		want := account.Profile{
			Person: address.Person{Phone: mine, LID: server.LIDOf(mine) + "@lid"}, Name: c.Profile.Name,
			About: text, DefaultTimer: new(604_800),
		}
		if !reflect.DeepEqual(c.Profile, want) {
			t.Errorf("got the profile %+v, want %+v", c.Profile, want)
		}
		if view := fx.viewProfile(friend); view.Status != text || view.TextStatus.Text != text || view.TextStatus.Seconds > 0 {
			t.Errorf("another phone shows %+v, want %q as both texts, without an expiry", view, text)
		}
	}
}

func TestOlderAboutTextIsSetAlthoughTheNewOneIsRejected(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.must(s.Do(t.Context(), &account.ChangeProfile{Change: account.ProfileChange{About: new("")}}))
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:mex", Code: 400})

	c := account.ChangeProfile{Change: account.ProfileChange{About: new("Open today")}}
	fx.must(s.Do(t.Context(), &c))
	if view := fx.viewProfile(friend); view.Status != "Open today" || c.Profile.About != "Open today" {
		t.Errorf("another phone shows %+v, and the response %q", view, c.Profile.About)
	}
}

func TestRejectedAboutTextIsAnErrorWhileThePreviousOneShows(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.must(s.Do(t.Context(), &account.ChangeProfile{Change: account.ProfileChange{About: new("Closed")}}))
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:mex", Code: 400})

	err := s.Do(t.Context(), &account.ChangeProfile{Change: account.ProfileChange{About: new("Open today")}})
	if !errors.Is(err, errUnknown) {
		t.Errorf("got %v, want an unknown outcome", err)
	}
}

func TestFailedProfileChangeReportsWhatWasApplied(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		about, namespace string
		code             fault.Code
		unknown          bool // otherwise the error is a rejection
		applied          []string
	}{
		"two rejected texts":           {about: strings.Repeat("x", 51), namespace: "status", code: 403},
		"a rejected timer":             {about: "x", namespace: "disappearing_mode", code: 403, applied: []string{"about"}},
		"a server error":               {about: "x", namespace: "w:mex", code: 500, unknown: true},
		"an older text that remains":   {about: "", namespace: "status", code: 403, unknown: true},
		"a read that fails afterwards": {about: "x", namespace: "usync", code: 403, applied: []string{"about", "disappearing_seconds"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fx := newFixture(t)
			s := fx.pair(newFakeAccount(t))
			fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: c.namespace, Code: c.code})
			change := account.ChangeProfile{Change: account.ProfileChange{About: &c.about, DefaultTimer: new(86_400)}}
			err := s.Do(t.Context(), &change)
			if errors.Is(err, errUnknown) != c.unknown || errors.As(err, new(*account.RejectedError)) == c.unknown {
				t.Errorf("got %v, want an unknown outcome: %v", err, c.unknown)
			}
			if !slices.Equal(change.Applied, c.applied) {
				t.Errorf("applied %q, want %q", change.Applied, c.applied)
			}
		})
	}
}

func TestTextStatusReplacesTheOlderAboutTextUntilItExpires(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	hourAgo := time.Now().Add(-time.Hour)
	for want, status := range map[string]server.TextStatus{
		"lasting":   {Text: "lasting", At: hourAgo},
		"🏖 a while": {Text: "a while", Emoji: "🏖", Seconds: 7200, At: hourAgo},
		"older":     {Text: "expired", Seconds: 60, At: hourAgo},
	} {
		fx.must(fx.emu.ChangeProfile(friend, server.ProfileChange{Status: new("older"), TextStatus: &status}))
		c := account.ReadAbout{Of: friend}
		if err := s.Do(t.Context(), &c); err != nil || c.Text != want || (c.Since.Unix() == hourAgo.Unix()) == (want == "older") {
			t.Errorf("got %+v and %v, want %q with its own time", c, err, want)
		}
	}
	fx.must(fx.emu.ChangeProfile(friend, server.ProfileChange{
		TextStatus: &server.TextStatus{Text: "secret"}, Privacy: map[string]string{"status": "none"},
	}))
	c := account.ReadAbout{Of: friend}
	if err := s.Do(t.Context(), &c); err != nil || !c.Hidden || c.Text != "" {
		t.Errorf("got %+v and %v, want a hidden text", c, err)
	}
}

func TestOwnPictureIsCroppedReportedAndRemoved(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	if _, err := s.readPicture(t, mine); !errors.Is(err, account.ErrNoPicture) { // fills the cache
		t.Fatal(err)
	}
	set, read := account.SetProfilePicture{File: fileOf("image", grayPNG(t))}, account.ReadProfile{}
	fx.must(s.Do(t.Context(), &set))
	fx.must(s.Do(t.Context(), &read))
	cached, _ := s.readPicture(t, mine)
	if id := fx.viewProfile(friend).PictureID; id == "" || set.PictureID != id || read.Profile.Picture.ID != id || cached.ID != id {
		t.Fatalf("another phone shows the picture %q, but the account has %q, %+v and %+v", id, set.PictureID, read.Profile.Picture, cached)
	}
	size, err := jpeg.DecodeConfig(bytes.NewReader(fx.download(read.Profile.Picture.URL)))
	if err != nil || size.Width != media.GroupPictureSize || size.Height != media.GroupPictureSize {
		t.Errorf("got %+v and %v, want a square JPEG", size, err)
	}
	fx.must(s.Do(t.Context(), new(account.SetProfilePicture)))
	if id := fx.viewProfile(mine).PictureID; id != "" {
		t.Errorf("the picture %s wasn't removed", id)
	}
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:profile:picture", Code: 406})
	for _, data := range [][]byte{[]byte("hola"), grayPNG(t)} {
		if err := s.Do(t.Context(), &account.SetProfilePicture{File: fileOf("image", data)}); !errors.Is(err, account.ErrFileUnsupported) {
			t.Errorf("got %v, want %v", err, account.ErrFileUnsupported)
		}
	}
	fx.waitProfileUpdates(acct, `{"changed":"picture"}`, `{"changed":"picture"}`)
}

func TestProfileChangesOnThePhoneBecomeEvents(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.must(s.Do(t.Context(), &account.ReadAbout{Of: friend})) // subscribes to the friend's picture, which must cause no event
	picture := grayJPEG(t, 200)
	fx.must(fx.emu.ChangeProfile(friend, server.ProfileChange{Picture: &picture}))
	fx.must(fx.emu.ChangeProfile(mine, server.ProfileChange{Picture: &picture}))
	fx.waitProfileUpdates(acct, `{"changed":"picture"}`)
	fx.must(fx.emu.ChangeProfile(mine, server.ProfileChange{Privacy: map[string]string{"last": "contact_blacklist", "calladd": "known"}}))
	fx.waitProfileUpdates(acct, `{"changed":"picture"}`, `{"changed":"privacy","privacy":{"calls":"known","last_seen":"contact_blacklist"}}`)
}

// Each setting is changed alone, so that a mix-up of two categories can't pass.
func TestRefusedPrivacyChangeIsAnError(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.setFault(fault.Fault{Kind: fault.Privacy})

	change := account.ChangePrivacy{Change: account.Privacy{"last_seen": "none"}}
	if err := s.Do(t.Context(), &change); !errors.As(err, new(*account.RejectedError)) || len(change.Applied) > 0 {
		t.Errorf("got %v, with %q applied; want a rejection", err, change.Applied)
	}
}

func TestEveryPrivacySettingReachesWhatsApp(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	want, events := fx.viewProfile(mine).Privacy, []string{}
	for _, c := range [][3]string{
		{"last_seen", "last", "none"}, {"online", "online", "match_last_seen"}, {"picture", "profile", "contacts"}, {"about", "status", "none"},
		{"read_receipts", "readreceipts", "none"}, {"group_add", "groupadd", "contacts"}, {"calls", "calladd", "known"},
		{"messages", "messages", "contacts"},
	} {
		name, category, value := c[0], c[1], c[2]
		change, read := account.ChangePrivacy{Change: account.Privacy{name: value}}, account.ReadPrivacy{}
		fx.must(s.Do(t.Context(), &change))
		fx.must(s.Do(t.Context(), &account.ChangePrivacy{Change: change.Change})) // changes nothing, so it has no event
		fx.must(s.Do(t.Context(), &read))
		if want[category] = value; !reflect.DeepEqual(fx.viewProfile(mine).Privacy, want) {
			t.Errorf("after %s, the phone shows %v, want %v", name, fx.viewProfile(mine).Privacy, want)
		}
		if read.Privacy[name] != value || !reflect.DeepEqual(read.Privacy, change.Privacy) {
			t.Errorf("after %s, the change returned %v, and a read %v", name, change.Privacy, read.Privacy)
		}
		events = append(events, fmt.Sprintf(`{"changed":"privacy","privacy":{%q:%q}}`, name, value))
	}
	fx.waitProfileUpdates(acct, events...)
	fx.rejectQueries("privacy")
	if err := s.Do(t.Context(), new(account.ReadPrivacy)); !errors.Is(err, account.ErrNoResponse) {
		t.Errorf("got %v, want %v instead of cached settings", err, account.ErrNoResponse)
	}
}

func TestBusinessProfileHasEveryField(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	for who, want := range map[string]error{
		friend: account.ErrNoBusinessProfile, "5491199999999": account.ErrNotOnWhatsApp, "120363000000000001@g.us": account.ErrInvalidRecipient,
	} {
		if err := s.Do(t.Context(), &account.ReadBusinessProfile{Of: who}); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", who, err, want)
		}
	}
	websites := []string{"https://a.example", "https://b.example"}
	fx.must(fx.emu.ChangeProfile(friend, server.ProfileChange{Business: &server.BusinessProfile{
		Description: "Bread", Address: "Main St 1", Email: "a@a.example", Websites: websites, Timezone: "UTC",
		Categories: []server.BusinessCategory{{ID: "7", Name: "Bakery"}},
		Hours:      []server.BusinessHours{{Day: "mon", Mode: "specific_hours", Close: 600}, {Day: "tue", Mode: "open_24h"}},
	}}))
	want := account.BusinessProfile{
		Description: "Bread", Address: "Main St 1", Email: "a@a.example", Websites: websites, Timezone: "UTC",
		Categories: []account.BusinessCategory{{ID: "7", Name: "Bakery"}},
		Hours: []account.BusinessHours{
			{Day: "mon", Mode: "specific_hours", Opens: new(time.Duration(0)), Closes: new(10 * time.Hour)}, {Day: "tue", Mode: "open_24h"},
		},
	}
	person := address.Person{Phone: friend, LID: server.LIDOf(friend) + "@lid"}
	for _, who := range []string{person.Phone, person.LID} {
		c := account.ReadBusinessProfile{Of: who}
		if err := s.Do(t.Context(), &c); err != nil || c.Person != person || !reflect.DeepEqual(c.Profile, want) {
			t.Errorf("%s: got %+v and %v, want %+v", who, c, err, want)
		}
	}
}

func timerCommand(chat, key string, seconds uint32) *account.SetChatTimer {
	return &account.SetChatTimer{Chat: chat, Seconds: seconds, Key: key, BodyHash: sha256.Sum256(fmt.Append(nil, chat, seconds))}
}

// wantChatTimer checks that the account, its next message and the friend's phone all have a chat's timer. friendsChat is the friend's name
// for the chat.
func (fx *fixture) wantChatTimer(s *Session, chat, friendsChat, text string, want int) {
	fx.t.Helper()
	read := account.ReadChatTimer{Chat: chat}
	fx.must(s.Do(fx.t.Context(), &read))
	shown := fx.waitShown(friend, fx.mustSend(s, text, account.Message{To: chat, Text: text}))
	onPhone, err := fx.emu.ChatTimer(friend, friendsChat)
	if err != nil || int(read.Seconds) != want || shown.ExpiresInSeconds != want || onPhone != want {
		fx.t.Errorf("%s: the account has %d s, its message %d s and the phone %d s (%v), want %d s",
			text, read.Seconds, shown.ExpiresInSeconds, onPhone, err, want)
	}
}

func TestDirectChatTimerIsSentOnceAndUsedByLaterMessages(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	lid := server.LIDOf(friend) + "@lid"
	fx.must(s.Do(t.Context(), timerCommand(friend, "day", 86_400)))
	fx.wantChatTimer(s, lid, mine, "a day", 86_400)
	fx.must(s.Do(t.Context(), timerCommand(lid, "week", 604_800)))
	fx.wantChatTimer(s, friend, mine, "a week", 604_800)

	stopNow(t, s)
	s = fx.start(acct)
	fx.waitState(s, account.Ready)
	fx.must(s.Do(t.Context(), timerCommand(friend, "day", 86_400)))
	fx.wantChatTimer(s, friend, mine, "a late retry changes nothing", 604_800)
	if err := s.Do(t.Context(), timerCommand(friend, "day", 0)); !errors.Is(err, account.ErrKeyReused) {
		t.Errorf("got %v, want %v", err, account.ErrKeyReused)
	}

	acct.mu.Lock()
	clear(acct.timers) // as if the previous owner had died before it could store the timer
	acct.mu.Unlock()
	fx.must(s.Do(t.Context(), timerCommand(lid, "week", 604_800)))
	fx.wantChatTimer(s, friend, mine, "a retry stores the timer", 604_800)

	fx.must(fx.emu.SetTimer(friend, phone.TimerRequest{To: mine, Seconds: 86_400}))
	fx.eventually("the friend's timer", func() bool { return acct.Timer(friend+"@s.whatsapp.net").Seconds == 86_400 })
	fx.must(s.Do(t.Context(), timerCommand(friend, "off", 0)))
	fx.wantChatTimer(s, friend, mine, "no timer", 0)
	if n := fx.countEvents(referee.KindNoTimer); n != 0 {
		t.Errorf("%d messages lack their timer", n)
	}
}

func TestGroupTimerIsReadFromWhatsAppAndNeedsPermission(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group := fx.addFriendsGroup()
	fx.must(s.Do(t.Context(), timerCommand(group, "k", 7_776_000)))
	fx.wantChatTimer(s, group, group, "90 days", 7_776_000)
	fx.changeGroup(group, server.GroupChange{Locked: new(true)})
	if err := s.Do(t.Context(), timerCommand(group, "l", 0)); !errors.Is(err, account.ErrNotAdmin) {
		t.Errorf("got %v, want %v", err, account.ErrNotAdmin)
	}
	fx.changeGroup(group, server.GroupChange{Remove: []string{mine}})
	read := account.ReadChatTimer{Chat: group}
	if err := s.Do(t.Context(), &read); err != nil || read.Seconds != 0 {
		t.Errorf("after leaving: got %d s and %v, want no timer", read.Seconds, err)
	}
}

func TestNameChangeWithoutAKeyChangesNothing(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	change := account.ChangeProfile{Change: account.ProfileChange{Name: new("Shop"), About: new("Open")}}
	if err := s.Do(t.Context(), &change); !errors.Is(err, account.ErrAppStateNotReady) || fx.viewProfile(mine).Status != "" {
		t.Errorf("got %v, want %v and no change", err, account.ErrAppStateNotReady)
	}
}

func TestNameChangesReachThePhoneRecipientsAndEvents(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.must(fx.emu.ChangeAppState(mine, phone.AppStateChange{ShareKeys: true}))
	fx.eventually("the phone's name", func() bool { return s.conn.Current().Name != "" })
	fx.must(s.Do(t.Context(), &account.ChangeProfile{Change: account.ProfileChange{Name: new("Shop")}}))
	fx.eventually("the phone to show the name", func() bool {
		view, err := fx.emu.AppState(mine)
		return err == nil && view.Name == "Shop" && len(view.Problems) == 0
	})
	if shown := fx.waitShown(friend, fx.mustSend(s, "k", account.Message{To: friend, Text: "hola"})); shown.Name != "Shop" {
		t.Errorf("the recipient sees the name %q, want Shop", shown.Name)
	}
	fx.must(fx.emu.ChangeAppState(mine, phone.AppStateChange{Name: "Store"}))
	fx.waitProfileUpdates(acct, `{"changed":"name","name":"Shop"}`, `{"changed":"name","name":"Store"}`)
	var read account.ReadProfile
	if err := s.Do(t.Context(), &read); err != nil || read.Profile.Name != "Store" {
		t.Errorf("got %+v and %v, want the name from the phone", read.Profile, err)
	}
}
