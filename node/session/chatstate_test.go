package session

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

// organizer is an account on a real store that follows its phone's app state.
type organizer struct {
	*reader
	seen int64 // the sequence number of the last event that wantEvent has consumed
}

func newOrganizer(t *testing.T) *organizer {
	t.Helper()
	o := &organizer{reader: newReader(t).link()}
	o.onPhone(phone.AppStateChange{ShareKeys: true})
	o.eventually("the app state key", func() bool {
		key, err := o.session.conn.Current().Client.Store.AppStateKeys.GetLatestAppStateSyncKeyID(t.Context())
		return err == nil && key != nil
	})
	o.settings(friend) // the first fetch of a collection causes no events
	t.Cleanup(func() {
		if view := o.view(); len(view.Problems) > 0 || view.Rejected > 0 {
			t.Errorf("the phone rejected %d patches, and reports %q", view.Rejected, view.Problems)
		}
	})
	return o
}

func (o *organizer) do(c account.Command) error { return o.session.Do(testContext(o.t), c) }

func (o *organizer) wantError(c account.Command, want error) {
	o.t.Helper()
	if err := o.do(c); !errors.Is(err, want) {
		o.t.Fatalf("%T: got %v, want %v", c, err, want)
	}
}

func (o *organizer) onPhone(change phone.AppStateChange) {
	o.t.Helper()
	o.must(o.emu.ChangeAppState(mine, change))
}

func (o *organizer) setFaults(faults server.AppStateFaults) {
	o.t.Helper()
	o.must(o.emu.SetAppStateFaults(mine, faults))
}

func (o *organizer) view() phone.AppStateView {
	o.t.Helper()
	view, err := o.emu.AppState(mine)
	o.must(err)
	return view
}

func (o *organizer) settings(chat string) account.ChatSettings {
	o.t.Helper()
	read := account.ReadChatSettings{Chat: chat}
	o.must(o.do(&read))
	return read.Settings
}

func (o *organizer) wantShown(chat string, want phone.ChatView) {
	o.t.Helper()
	if got := o.view().Chats[chat]; !reflect.DeepEqual(got, want) {
		o.t.Fatalf("the phone shows %+v, want %+v", got, want)
	}
}

// events returns the stored events after the last consumed one, except for session.status, which may be stored late.
func (o *organizer) events() []account.Event {
	o.t.Helper()
	_, last, err := o.db.Events.SequenceRange(o.t.Context(), 51)
	o.must(err)
	var events []account.Event
	for n := o.seen + 1; n <= last; n++ {
		found, err := o.db.Events.EventsAt(o.t.Context(), 51, []int64{n})
		o.must(err)
		events = append(events, found...)
	}
	return slices.DeleteFunc(events, func(e account.Event) bool { return e.Name == account.EventStatus })
}

// wantEvent waits for an event whose payload has these fields, and consumes the log up to it.
func (o *organizer) wantEvent(name string, fields map[string]any) {
	o.t.Helper()
	o.eventually(fmt.Sprint(name, " with ", fields), func() bool {
		return slices.ContainsFunc(o.events(), func(e account.Event) bool {
			var got map[string]any
			o.must(json.Unmarshal(e.Payload, &got))
			for field, want := range fields {
				if value, ok := got[field]; !ok || value != want {
					return false
				}
			}
			if e.Name == name {
				o.seen = e.Sequence
			}
			return e.Name == name
		})
	})
}

func (o *organizer) createLabel(key, name string) (*account.CreateLabel, error) {
	c := &account.CreateLabel{Name: name, Key: key, BodyHash: sha256.Sum256([]byte(name))}
	return c, o.do(c)
}

const directChat = friend + "@s.whatsapp.net"

func TestChatSettingsReachThePhone(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	until := time.UnixMilli(time.Now().Add(time.Hour).UnixMilli())
	o.must(o.do(&account.ChangeChatSettings{Chat: friend, Pinned: new(true), Unread: new(true), MutedUntil: &until}))
	o.wantShown(friend, phone.ChatView{Pinned: true, Unread: true, MutedUntil: until.UnixMilli()})
	lid := server.LIDOf(friend) + "@lid"
	id := account.ChatID{JID: directChat, Person: address.Person{Phone: friend, LID: lid}}
	want := account.ChatSettings{ChatID: id, Pinned: true, Unread: true, MutedUntil: until}
	for _, name := range []string{friend, lid} {
		if got := o.settings(name); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
	o.wantEvent(account.EventChatUpdate, map[string]any{"chat": directChat, "phone": friend, "lid": lid, "pinned": true})

	o.must(o.do(&account.ChangeChatSettings{Chat: friend, Archived: new(true), Unread: new(false), MutedUntil: new(account.MutedForever)}))
	o.wantShown(friend, phone.ChatView{Archived: true, MutedUntil: phone.MutedForever})
	o.wantEvent(account.EventChatUpdate, map[string]any{"muted_until": "forever"})

	change := account.ChangeChatSettings{Chat: friend, Pinned: new(true), MutedUntil: new(time.Time)}
	o.must(o.do(&change))
	o.wantShown(friend, phone.ChatView{Pinned: true})
	o.wantEvent(account.EventChatUpdate, map[string]any{"muted_until": nil})

	before := o.view().Verified
	if o.must(o.do(&change)); o.view().Verified != before {
		t.Error("repeating a change sent a patch")
	}
}

func TestBothAddressesAreOneChat(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	for range 2 {
		o.onPhone(phone.AppStateChange{Chat: friend, ByNumber: true, Pinned: new(true)})
		o.wantEvent(account.EventChatUpdate, map[string]any{"chat": directChat, "pinned": true})
		o.eventually("the pin", func() bool { return o.settings(server.LIDOf(friend) + "@lid").Pinned })

		o.must(o.do(&account.ChangeChatSettings{Chat: friend, Pinned: new(false)}))
		o.wantShown(friend, phone.ChatView{})
		if events := o.events(); o.settings(friend).Pinned || len(events) != 1 {
			t.Fatalf("pinned is %v after %d events, want false after one", o.settings(friend).Pinned, len(events))
		}
		o.wantEvent(account.EventChatUpdate, map[string]any{"pinned": false})
		unpinned := time.Now().UnixMilli()
		o.eventually("a later timestamp", func() bool { return time.Now().UnixMilli() > unpinned })
	}
}

func TestSettingsCanBeRemovedAfterAPersonsDataWasDeleted(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	created, err := o.createLabel("key", "Paid")
	o.must(err)
	set := func(on bool, mutedUntil time.Time) {
		o.must(o.do(&account.ChangeChatSettings{Chat: friend, Archived: &on, MutedUntil: &mutedUntil}))
		o.must(o.do(&account.LabelChat{Chat: friend, ID: created.Label.ID, Labeled: on}))
		o.must(o.do(&account.StarMessage{Chat: friend, Of: account.Reference{ID: "EXPIRED", Sender: friend}, Starred: on}))
	}
	set(true, account.MutedForever)
	o.must(o.do(&account.ForgetPerson{Who: friend}))
	if got := o.settings(friend); got.Archived || !got.MutedUntil.IsZero() || len(got.Labels) > 0 {
		t.Fatalf("the settings %+v are still stored", got)
	}

	set(false, time.Time{})
	view := o.view()
	if chat := view.Chats[friend]; chat.Archived || chat.MutedUntil != 0 || len(chat.Labels) > 0 || len(view.Starred) > 0 {
		t.Errorf("the phone still shows %+v with the stars %+v", chat, view.Starred)
	}
}

func TestAMuteEndsByItself(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	o.onPhone(phone.AppStateChange{Chat: friend, MutedUntil: new(int64(1e12))})
	o.wantEvent(account.EventChatUpdate, map[string]any{"muted_until": "2001-09-09T01:46:40.000Z"})
	if got := o.settings(friend).MutedUntil; !got.IsZero() {
		t.Errorf("the chat is muted until %v", got)
	}
}

func TestOnlyThreeChatsCanBePinned(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	pin := func(chat string) *account.ChangeChatSettings {
		return &account.ChangeChatSettings{Chat: chat, Pinned: new(true), MutedUntil: new(account.MutedForever)}
	}
	const fourth = "40@g.us"
	o.onPhone(phone.AppStateChange{Chat: friend, ByNumber: true, Pinned: new(true)})
	o.onPhone(phone.AppStateChange{Chat: friend, Pinned: new(true)})
	for _, chat := range []string{"20@g.us", "30@g.us", friend} {
		o.must(o.do(pin(chat)))
	}
	o.wantError(pin(fourth), account.ErrPinLimit)
	o.wantShown(fourth, phone.ChatView{})

	o.must(o.do(&account.ClearChat{Chat: friend, Delete: true, Key: "delete"}))
	if o.settings(friend).Pinned {
		t.Error("a deleted chat is still pinned")
	}
	o.must(o.do(pin(fourth)))
}

func TestAFailedMuteReportsWhatWasApplied(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	o.setFaults(server.AppStateFaults{Collection: "regular_high", Patch: server.PatchReject})
	change := account.ChangeChatSettings{Chat: friend, Archived: new(true), MutedUntil: new(account.MutedForever)}
	if err := o.do(&change); err == nil || !slices.Equal(change.Applied, []string{"archived"}) {
		t.Errorf("got %v after applying %q, want an error after archived", err, change.Applied)
	}
	o.wantShown(friend, phone.ChatView{Archived: true})
}

func TestMarkingAChatAsReadResetsItsCount(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	o.write(friend, mine)
	o.must(o.do(&account.ChangeChatSettings{Chat: friend, Unread: new(false)}))
	o.waitUnread(mine)
}

func TestStarsNameTheAuthor(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	group, err := o.emu.AddGroup("Family", []string{friend, mine})
	o.must(err)
	direct, inGroup := o.write(friend, mine), o.write(friend, group)
	own := o.mustSend(o.session, "own", account.Message{To: group, Text: "hi"})
	for _, c := range []struct {
		shown  phone.StarView
		sender string // in the request
		author string
	}{
		{phone.StarView{Chat: friend, ID: direct}, "", friend},
		{phone.StarView{Chat: group, ID: inGroup, Sender: friend}, "", friend},
		{phone.StarView{Chat: group, ID: own, FromMe: true}, "", mine},
		{phone.StarView{Chat: friend, ID: "EXPIRED", FromMe: true}, mine, mine},
	} {
		star := account.StarMessage{Chat: c.shown.Chat, Of: account.Reference{ID: c.shown.ID, Sender: c.sender}}
		for _, star.Starred = range []bool{true, false} {
			o.must(o.do(&star))
			if got := o.view().Starred; star.Starred != (len(got) > 0) || star.Starred && got[0] != c.shown {
				t.Fatalf("starred is %v, and the phone shows %+v, want %+v", star.Starred, got, c.shown)
			}
			o.wantEvent(account.EventStarred, map[string]any{"id": c.shown.ID, "sender": c.author + "@s.whatsapp.net", "starred": star.Starred})
		}
	}
	for _, of := range []account.Reference{{ID: "EXPIRED"}, {ID: inGroup}, {ID: direct, Sender: mine}, {ID: "EXPIRED", Sender: neighbor}} {
		o.wantError(&account.StarMessage{Chat: friend, Of: of, Starred: true}, account.ErrInvalidMessage)
	}
}

func TestEditingALabelKeepsItsTypeAndOrder(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	o.onPhone(phone.AppStateChange{Label: &phone.LabelChange{ID: "7", Name: "New", Order: 4}})
	o.wantEvent(account.EventLabelUpdate, map[string]any{"id": "7", "name": "New", "deleted": false})
	created, err := o.createLabel("key", "Paid")
	o.must(err)
	o.must(o.do(&account.ChangeLabel{ID: "7", Name: new("Lead")}))
	o.must(o.do(&account.ChangeLabel{ID: "7", Color: new(19)}))
	o.wantEvent(account.EventLabelUpdate, map[string]any{"id": "7", "name": "Lead", "color": 19.0})
	want := map[string]phone.LabelView{
		"7": {Name: "Lead", Color: 19, Order: 4, Type: "CUSTOM"}, "8": {Name: "Paid", Color: 1, Order: 5, Type: "CUSTOM"},
	}
	if got := o.view().Labels; !reflect.DeepEqual(got, want) {
		t.Errorf("the phone shows %+v, want %+v", got, want)
	}
	var list account.ListLabels
	if o.must(o.do(&list)); !slices.Equal(list.Labels, []account.Label{{ID: "7", Name: "Lead", Color: 19}, created.Label}) {
		t.Errorf("got the labels %+v", list.Labels)
	}
	o.must(o.do(&account.ChangeLabel{ID: "8", Name: new("Envío")}))
	for _, name := range []string{"ENVÍO", "Envi\u0301o"} {
		o.wantError(&account.ChangeLabel{ID: "7", Name: &name}, account.ErrLabelExists)
	}
}

func TestLabelsAreAttachedToChats(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	created, err := o.createLabel("key", "Paid")
	o.must(err)
	id := created.Label.ID
	wantChats := func(want ...string) {
		t.Helper()
		list := account.ListLabeledChats{ID: id}
		o.must(o.do(&list))
		if !slices.EqualFunc(list.Chats, want, func(c account.ChatID, jid string) bool { return c.JID == jid }) {
			t.Fatalf("got the chats %+v, want %q", list.Chats, want)
		}
	}
	group, err := o.emu.AddGroup("Family", []string{friend, mine})
	o.must(err)
	o.onPhone(phone.AppStateChange{Chat: friend, ByNumber: true, AddLabels: []string{id}})
	o.onPhone(phone.AppStateChange{Chat: friend, AddLabels: []string{id}})
	o.must(o.do(&account.LabelChat{Chat: group, ID: id, Labeled: true}))
	o.wantShown(group, phone.ChatView{Labels: []string{id}})
	o.wantEvent(account.EventChatLabel, map[string]any{"chat": group, "phone": nil, "label_id": id, "labeled": true})
	wantChats(group, directChat)
	if got := o.settings(friend).Labels; !slices.Equal(got, []account.Label{created.Label}) {
		t.Errorf("the chat has the labels %+v", got)
	}

	o.must(o.do(&account.LabelChat{Chat: friend, ID: id}))
	o.wantEvent(account.EventChatLabel, map[string]any{"chat": directChat, "labeled": false})
	wantChats(group)

	for range 2 {
		o.must(o.do(&account.DeleteLabel{ID: id}))
	}
	o.wantEvent(account.EventLabelUpdate, map[string]any{"id": id, "name": "Paid", "deleted": true})
	for _, c := range []account.Command{
		&account.ListLabeledChats{ID: id}, &account.LabelChat{Chat: friend, ID: id, Labeled: true}, &account.ChangeLabel{ID: id, Color: new(1)},
		&account.DeleteLabel{ID: "99"},
	} {
		o.wantError(c, account.ErrLabelUnknown)
	}
	_, err = o.createLabel("again", "Paid")
	if o.must(err); len(o.settings(group).Labels) > 0 {
		t.Error("a new label has the chats of the deleted one")
	}
}

func TestARetryCreatesOneLabel(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	o.setFaults(server.AppStateFaults{Patch: server.PatchError, PatchCount: 1})
	if _, err := o.createLabel("accepted", "Paid"); err != nil && !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Fatal(err)
	}
	if retry, err := o.createLabel("accepted", "Paid"); err != nil || !retry.Replayed || retry.Label.ID != "1" {
		t.Fatalf("got %+v, %v; want a replay of label 1", retry, err)
	}

	o.setFaults(server.AppStateFaults{Patch: server.PatchReject, PatchCount: 1})
	if _, err := o.createLabel("rejected", "Lead"); err == nil {
		t.Fatal("a rejected patch succeeded")
	}
	o.onPhone(phone.AppStateChange{Label: &phone.LabelChange{ID: "2", Name: "Phone"}}) // takes the ID of the failed attempt
	for range 2 {
		if retry, err := o.createLabel("rejected", "Lead"); err != nil || retry.Label.ID != "3" {
			t.Fatalf("got %+v, %v; want label 3", retry, err)
		}
	}
	if got := o.view().Labels; len(got) != 3 || got["2"].Name != "Phone" {
		t.Errorf("the phone shows %+v", got)
	}
}

func TestANewLabelDoesNotReplaceOneThatThePhoneJustCreated(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	o.onPhone(phone.AppStateChange{Label: &phone.LabelChange{ID: "1", Name: "Old"}})
	o.wantEvent(account.EventLabelUpdate, map[string]any{"id": "1"})
	o.setFaults(server.AppStateFaults{HoldPatches: true})
	o.onPhone(phone.AppStateChange{Label: &phone.LabelChange{ID: "2", Name: "Phone"}})
	for range 2 {
		if created, err := o.createLabel("key", "Paid"); err != nil || created.Label.ID != "3" {
			t.Fatalf("got %+v, %v; want label 3", created.Label, err)
		}
	}
	if got := o.view().Labels; len(got) != 3 || got["2"].Name != "Phone" {
		t.Errorf("the phone shows %+v", got)
	}
}

func TestLabelsAreLimited(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	for i := range account.MaxLabels - 1 {
		o.onPhone(phone.AppStateChange{Label: &phone.LabelChange{ID: strconv.Itoa(i + 1), Name: fmt.Sprint("Label ", i), Color: int32(i)}})
	}
	if _, err := o.createLabel("taken", "label 3"); !errors.Is(err, account.ErrLabelExists) {
		t.Errorf("a taken name: got %v", err)
	}
	if last, err := o.createLabel("last", "Last"); err != nil || last.Label != (account.Label{ID: "20", Name: "Last", Color: 19}) {
		t.Errorf("got %+v, %v", last.Label, err)
	}
	if _, err := o.createLabel("more", "More"); !errors.Is(err, account.ErrLabelLimit) {
		t.Errorf("label 21: got %v", err)
	}
}

func TestSavedContactsReachThePhone(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	save := account.SaveContact{Who: server.LIDOf(friend) + "@lid", Name: "Ana Ruiz"}
	o.must(o.do(&save))
	if got := o.view().Contacts; got[friend] != "Ana Ruiz" || save.Person.Phone != friend {
		t.Errorf("saved %+v, and the phone shows %v", save.Person, got)
	}
	o.wantEvent(account.EventContactUpdate, map[string]any{"phone": friend, "lid": server.LIDOf(friend) + "@lid", "name": "Ana Ruiz"})
	if o.must(o.do(&save)); len(o.events()) > 0 {
		t.Error("saving the same name caused an event")
	}
	o.onPhone(phone.AppStateChange{Contacts: []phone.AddressBookEntry{{Number: friend, Name: "Ana"}}})
	o.wantEvent(account.EventContactUpdate, map[string]any{"phone": friend, "name": "Ana"})

	for _, who := range []string{"77@lid", "10@g.us"} {
		o.wantError(&account.SaveContact{Who: who, Name: "Nobody"}, account.ErrInvalidRecipient)
	}
}
