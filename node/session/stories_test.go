package session

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	"slices"
	"testing"
	"time"

	"go.mau.fi/libsignal/protocol"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// The account has saved these people and friend.
const (
	viewer    = "5491154080001"
	bystander = "5491154080002"
)

// storyFixture is a linked account with an address book.
type storyFixture struct {
	*fixture
	acct *fakeAccount
	s    *Session
}

func newStoryFixture(t *testing.T) *storyFixture {
	t.Helper()
	fx := &storyFixture{fixture: newFixture(t), acct: newFakeAccount(t)}
	fx.s = fx.pair(fx.acct)
	addPhone(t, fx.fixture, viewer)
	addPhone(t, fx.fixture, bystander)
	fx.saveContacts(friend, viewer, bystander)
	return fx
}

func (fx *storyFixture) saveContacts(numbers ...string) {
	fx.t.Helper()
	for _, number := range numbers {
		jid := types.NewJID(number, types.DefaultUserServer)
		fx.must(fx.s.conn.Current().Client.Store.Contacts.PutContactName(testContext(fx.t), jid, "Saved", "Saved"))
	}
}

func (fx *storyFixture) failOver() {
	fx.t.Helper()
	stopNow(fx.t, fx.s)
	fx.s = fx.start(fx.acct)
	fx.waitState(fx.s, account.Ready)
}

func (fx *storyFixture) setPrivacy(kind types.StatusPrivacyType, byLID bool, list ...string) {
	fx.t.Helper()
	fx.must(fx.emu.SetStatusSettings(mine, server.StatusSettings{Privacy: kind, List: list, ByLID: byLID}))
}

// tryPost posts a text status whose text is its key.
func (fx *storyFixture) tryPost(key string, to ...string) (account.PostedStory, error) {
	c := account.PostStory{
		Story: account.Story{To: to, Text: key, Background: 0xFF112233, TextColor: 0xFFFFEEDD, Font: account.StoryFonts["bold"]},
		Key:   key, BodyHash: sha256.Sum256(fmt.Append(nil, to)),
	}
	err := fx.s.Do(testContext(fx.t), &c)
	return c.Posted, err
}

func (fx *storyFixture) post(key string, to ...string) account.PostedStory {
	fx.t.Helper()
	posted, err := fx.tryPost(key, to...)
	fx.must(err)
	return posted
}

func (fx *storyFixture) tryDelete(key, id string) error {
	return fx.s.Do(testContext(fx.t), &account.DeleteStory{ID: id, Key: key, BodyHash: sha256.Sum256([]byte(id))})
}

func (fx *storyFixture) statuses(number string) []phone.Status {
	fx.t.Helper()
	statuses, err := fx.emu.Statuses(number)
	fx.must(err)
	return statuses
}

// wantShown checks which of the contacts show a status.
func (fx *storyFixture) wantShown(id string, want ...string) {
	fx.t.Helper()
	for _, number := range []string{friend, viewer, bystander} {
		shown := slices.ContainsFunc(fx.statuses(number), func(s phone.Status) bool { return s.ID == id && !s.Revoked })
		if shown != slices.Contains(want, number) {
			fx.t.Errorf("%s shows the status: %v; want only %v to show it", number, shown, want)
		}
	}
}

func (fx *storyFixture) wantLeftOut(posted account.PostedStory, want ...string) {
	fx.t.Helper()
	var got []string
	for _, p := range posted.LeftOut {
		got = append(got, p.To+" "+string(p.Reason))
	}
	if !slices.Equal(got, want) {
		fx.t.Errorf("left out %q, want %q", got, want)
	}
}

// sendStatusReceipt makes a phone send a receipt for one of the account's statuses, whether or not it has the status. It returns once the
// account has handled the receipt.
func (fx *storyFixture) sendStatusReceipt(number, id, kind string) {
	fx.t.Helper()
	device := fx.s.conn.Current().Client.Store.GetLID()
	receipt := stanza.Node{Tag: "receipt", Attrs: stanza.Attrs{"id": id, "type": kind, "to": types.StatusBroadcastJID, "participant": device}}
	if kind == "retry" {
		receipt.Content = []stanza.Node{{Tag: "retry", Attrs: stanza.Attrs{"id": id, "count": 1, "t": time.Now().Unix(), "v": 1}}}
	}
	fx.emu.Receipt(server.NewPerson(number, ""), &receipt)
	fx.waitAcknowledged()
}

func (fx *storyFixture) waitAcknowledged() {
	fx.t.Helper()
	fx.eventually("the account to acknowledge everything", func() bool { return fx.emu.Devices()[0].Queued == 0 })
}

func TestStoryReachesOnlyTheNamedContacts(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	const unsaved, unregistered = "5491154080003", "5491154080004"
	addPhone(t, fx.fixture, unsaved)
	fx.saveContacts(unregistered)
	posted := fx.post("hello", friend, unsaved, "+54 9 11 5408-0001", unregistered, friend+"@s.whatsapp.net")
	fx.wantShown(posted.ID, friend, viewer)
	fx.wantLeftOut(posted, unsaved+" not_saved", unregistered+" not_on_whatsapp")
	if posted.Recipients != 2 || posted.LeftOut[0].Phone != unsaved || len(fx.statuses(unsaved)) != 0 {
		t.Errorf("got %+v, want 2 recipients", posted)
	}
	for _, number := range []string{friend, mine} {
		got := fx.statuses(number)[0]
		if got.Text != "hello" || got.Background != "#FF112233" || got.TextColor != "#FFFFEEDD" || got.Font != "SYSTEM_BOLD" ||
			got.Setting != "allowlist" || got.Problem != "" {
			t.Errorf("%s shows %+v", number, got)
		}
	}
	fx.waitAcknowledged()
	fx.acct.update(func() {
		if len(fx.acct.receipts) > 0 {
			t.Errorf("the status has receipts like a message: %+v", fx.acct.receipts)
		}
	})
	if sent := fx.acct.payloads(account.EventSent); len(sent)+len(fx.inbox(friend)) > 0 {
		t.Errorf("the status appears in a chat: %v", sent)
	}
	fx.wantShown(fx.post("next", server.LIDOf(viewer)+"@lid").ID, viewer)
}

func TestStoryWithAnImage(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	var photo bytes.Buffer
	fx.must(jpeg.Encode(&photo, image.NewGray(image.Rect(0, 0, 64, 48)), nil))
	data := photo.Bytes()
	file := &account.File{Type: "image", Content: bytes.NewReader(data), Size: int64(len(data)), SHA256: sha256.Sum256(data)}
	fx.must(fx.s.Do(testContext(t), &account.PostStory{Story: account.Story{To: []string{friend}, Text: "menu", File: file}, Key: "image"}))
	if got := fx.statuses(friend)[0]; got.Type != "image" || got.Caption != "menu" || got.File.Width != 64 || got.File.Problem != "" {
		t.Errorf("the phone shows %+v with %+v", got, got.File)
	}
}

func TestStoryWithoutValidRecipientsIsRejected(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	for _, c := range []struct {
		to   []string
		want error
	}{
		{[]string{friend, "120363000000000001@g.us"}, account.ErrInvalidRecipient},
		{[]string{friend, mine}, account.ErrInvalidRecipient},
		{[]string{friend, "status@broadcast"}, account.ErrInvalidRecipient},
		{[]string{"5491154080003"}, account.ErrStoryNoRecipients},
		{nil, account.ErrStoryNoRecipients},
	} {
		if _, err := fx.tryPost("rejected", c.to...); !errors.Is(err, c.want) {
			t.Errorf("%v: got %v, want %v", c.to, err, c.want)
		}
	}
	if got := fx.statuses(mine); len(got) > 0 {
		t.Errorf("posted %+v", got)
	}
}

func TestAllowListNeverOverridesTheRecipientsOfAStory(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	allowBystander := func() { fx.setPrivacy(types.StatusPrivacyTypeWhitelist, false, bystander) }
	allowBystander()
	if _, err := fx.tryPost("before", friend); !errors.Is(err, account.ErrStoryPrivacy) {
		t.Errorf("with an allow list: got %v", err)
	}
	fx.setPrivacy(types.StatusPrivacyTypeContacts, false)
	fx.acct.update(func() { fx.acct.stories.onPut = allowBystander })
	if _, err := fx.tryPost("between", friend); !errors.Is(err, account.ErrStoryPrivacy) {
		t.Errorf("with an allow list that only whatsmeow's query sees: got %v", err)
	}
	if got := slices.Concat(fx.statuses(bystander), fx.statuses(friend), fx.statuses(mine)); len(got) > 0 {
		t.Errorf("posted %+v", got)
	}
	if counted, _ := fx.acct.ReachedContacts(t.Context(), time.Time{}, nil); len(counted) > 0 {
		t.Errorf("%d contacts count against the limit", len(counted))
	}
}

func TestStoryIsNotPostedWhileThePrivacyIsUnknown(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "status", Code: 500})
	if _, err := fx.tryPost("unknown", friend); !errors.Is(err, account.ErrNoResponse) || len(fx.statuses(friend)) > 0 {
		t.Errorf("got %v, want ErrNoResponse and no status", err)
	}
}

func TestDenyListAppliesToAStoryByEitherAddress(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	for _, byLID := range []bool{false, true} {
		fx.setPrivacy(types.StatusPrivacyTypeBlacklist, byLID, viewer)
		for _, named := range []string{viewer, server.LIDOf(viewer) + "@lid"} {
			posted := fx.post(fmt.Sprint(byLID, named), friend, named)
			fx.wantShown(posted.ID, friend)
			fx.wantLeftOut(posted, named+" hidden")
		}
	}
}

func TestStoryRespectsTheSendingRules(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	fx.receiveMessage(fx.acct, friend, phone.SendRequest{To: mine, Text: "hello"})
	fx.must(fx.s.Do(testContext(t), &account.AddOptOut{Who: viewer}))
	fx.s.limits.Pause(time.Hour)
	posted := fx.post("rules", friend, viewer, bystander)
	fx.wantShown(posted.ID, friend)
	fx.wantLeftOut(posted, viewer+" opted_out", bystander+" restricted")

	fx.acct.setPace(time.Hour)
	if _, err := fx.tryPost("paced", friend); !errors.As(err, new(*account.PacedError)) {
		t.Errorf("within the pace: got %v", err)
	}
	fx.acct.update(func() { fx.acct.storageFull = true })
	if _, err := fx.tryPost("full", friend); !errors.Is(err, account.ErrStorageFull) {
		t.Errorf("at the storage limit: got %v", err)
	}
}

func TestStoriesReachALimitedNumberOfContactsADay(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	start := time.Now()
	for i := range account.MaxStoryAudience { // the first has left the window, and the others leave it a minute apart
		at := start.Add(-account.StoryWindow + time.Duration(i)*time.Minute)
		fx.must(fx.acct.PutStory(t.Context(), "earlier", []string{fmt.Sprint(i, "@lid")}, at))
	}
	fx.post("last place", friend)
	fx.failOver()
	fx.post("counted already", friend)
	_, err := fx.tryPost("two too many", friend, viewer, bystander)
	if limit, ok := errors.AsType[*account.StoryLimitError](err); !ok || !limit.Until.Equal(start.Add(2*time.Minute)) {
		t.Errorf("got %v, want a limit until %v", err, start.Add(2*time.Minute))
	}
	if len(fx.statuses(viewer)) > 0 || len(fx.statuses(friend)) != 2 {
		t.Error("the rejected status was posted")
	}
}

func TestRejectedStoryDoesNotCount(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	fx.setFault(fault.Fault{Kind: fault.Nack, Code: 429, Count: 1})
	_, err := fx.tryPost("throttled", friend)
	if rejection, ok := errors.AsType[*account.RejectedError](err); !ok || rejection.Code != 429 {
		t.Errorf("got %v, want a rejection with 429", err)
	}
	if counted, _ := fx.acct.ReachedContacts(t.Context(), time.Time{}, nil); len(counted) > 0 {
		t.Errorf("%d contacts count against the limit", len(counted))
	}
}

func TestRetriedStoryIsShownOnceAcrossOwners(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	const unsaved = "5491154080003"
	fx.engine.node.AckTimeout.Set(shortTimeout)
	fx.setFault(fault.Fault{Kind: fault.LoseAck, Count: 1})
	if _, err := fx.tryPost("once", friend, unsaved); !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Fatalf("without an acknowledgement: got %v", err)
	}
	fx.engine.node.AckTimeout.Set(testwait.Timeout)
	fx.failOver()
	fx.setPrivacy(types.StatusPrivacyTypeWhitelist, false, bystander)
	if _, err := fx.tryPost("once", friend, unsaved); !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Errorf("a retry that can't be sent: got %v, want an unknown outcome", err)
	}
	fx.setPrivacy(types.StatusPrivacyTypeContacts, false)
	completed := fx.post("once", friend, unsaved)
	fx.failOver()
	fx.saveContacts(unsaved)
	replayed := fx.post("once", friend, unsaved)
	fx.wantLeftOut(replayed, unsaved+" not_saved")
	if completed.Replayed || !replayed.Replayed || replayed.ID != completed.ID || !replayed.Timestamp.Equal(completed.Timestamp) {
		t.Errorf("got %+v and then %+v", completed, replayed)
	}
	if got := fx.statuses(friend); len(got) != 1 || got[0].ID != completed.ID || got[0].Copies != 2 || got[0].Problem != "" {
		t.Errorf("the phone shows %+v, want one status that arrived twice", got)
	}
	if _, err := fx.tryPost("once", viewer); !errors.Is(err, account.ErrKeyReused) {
		t.Errorf("another body under the key: got %v", err)
	}
}

func TestNextOwnerDeletesAStoryForTheSamePeople(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	id, other := fx.post("first", friend, viewer).ID, fx.post("second", bystander).ID
	fx.failOver()
	if err := fx.tryDelete("unknown", "3EB0UNKNOWN"); !errors.Is(err, account.ErrStoryNotFound) {
		t.Errorf("an unknown status: got %v", err)
	}
	fx.setPrivacy(types.StatusPrivacyTypeWhitelist, false, bystander)
	if err := fx.tryDelete("delete", id); !errors.Is(err, account.ErrStoryPrivacy) {
		t.Errorf("with an allow list: got %v", err)
	}
	fx.wantShown(id, friend, viewer)

	fx.setPrivacy(types.StatusPrivacyTypeBlacklist, true, viewer)
	fx.must(fx.s.Do(testContext(t), &account.AddOptOut{Who: friend}))
	fx.must(fx.tryDelete("delete", id))
	fx.must(fx.tryDelete("delete", id))
	fx.wantShown(id)
	fx.wantShown(other, bystander)
	if !fx.statuses(mine)[0].Revoked {
		t.Error("the account's phone still shows the status")
	}
	if n := fx.countEvents(referee.KindClientError) + fx.countEvents(referee.KindCopy); n > 0 {
		t.Errorf("got %d malformed or repeated stanzas", n)
	}
}

func TestStoryNeedsTheNumberOfEachRecipient(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	hidden := types.NewJID(server.LIDOf(addPhone(t, fx.fixture, "5491154080003")), types.HiddenUserServer)
	fx.must(fx.s.conn.Current().Client.Store.Contacts.PutContactName(testContext(t), hidden, "Saved", "Saved"))

	posted := fx.post("first", friend, viewer, hidden.String())
	fx.wantLeftOut(posted, hidden.String()+" unreachable")
	fx.wantShown(posted.ID, friend, viewer)

	fx.setPrivacy(types.StatusPrivacyTypeBlacklist, false, viewer)
	if err := fx.tryDelete("denied", posted.ID); !errors.Is(err, account.ErrStoryPrivacy) {
		t.Errorf("with a recipient's number on the deny list: got %v", err)
	}

	fx.setPrivacy(types.StatusPrivacyTypeContacts, false)
	key := server.LIDOf(mine) + "/" + posted.ID
	fx.must(fx.acct.PutStory(t.Context(), key, []string{hidden.String()}, time.Now())) // as the previous release would have
	if err := fx.tryDelete("unknown", posted.ID); !errors.Is(err, account.ErrStoryPrivacy) {
		t.Errorf("with a recipient whose number is unknown: got %v", err)
	}
	fx.wantShown(posted.ID, friend, viewer)
}

func TestStoryIsResentOnlyToItsRecipients(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	fx.post("another audience", bystander)
	id := fx.post("private", friend).ID
	fx.failOver()
	wantCopies := func(want int) {
		t.Helper()
		if got := fx.statuses(friend)[0].Copies; got != want {
			t.Errorf("the recipient got %d copies, want %d", got, want)
		}
	}
	fx.sendStatusReceipt(bystander, id, "retry")
	fx.sendStatusReceipt(viewer, id, "retry")
	fx.sendStatusReceipt(friend, id, "retry")
	fx.wantShown(id, friend)
	wantCopies(2)
	fx.must(fx.tryDelete("delete", id))
	fx.sendStatusReceipt(friend, id, "retry")
	wantCopies(2)
}

func TestEachStoryHasItsOwnSenderKey(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	keyID := func() uint32 {
		t.Helper()
		device := fx.s.conn.Current().Client.Store
		key, err := device.LoadSenderKey(t.Context(), protocol.NewSenderKeyName("status@broadcast", device.GetLID().SignalAddress()))
		fx.must(err)
		state, err := key.SenderKeyState()
		fx.must(err)
		return state.KeyID()
	}
	fx.post("first", friend)
	first := keyID()
	fx.wantShown(fx.post("second", friend).ID, friend)
	if keyID() == first {
		t.Error("two statuses share a sender key")
	}
}

func TestViewOfAStoryIsAnEvent(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	id := fx.post("seen", friend, viewer).ID
	fx.sendStatusReceipt(bystander, id, "read")
	fx.wantShown(id, friend, viewer) // both have sent their delivery receipts, which are no views
	stopNow(t, fx.s)
	fx.must(fx.emu.ViewStatus(friend, id))
	fx.must(fx.emu.ViewStatus(viewer, id)) // WhatsApp merges the two receipts
	fx.s = fx.start(fx.acct)
	fx.waitState(fx.s, account.Ready)
	fx.waitAcknowledged()
	var want []string
	for _, number := range []string{friend, viewer} {
		want = append(want, fmt.Sprintf(`{"id":%q,"phone":%q,"lid":"%s@lid"}`, id, number, server.LIDOf(number)))
	}
	if got := fx.acct.payloads(account.EventStoryViewed); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestIncomingStatusesAreAcknowledgedWithoutEvents(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	for _, stanzas := range []bool{false, true} {
		fx.must(fx.emu.SetStatusSettings(mine, server.StatusSettings{Stanzas: stanzas}))
		for author, to := range map[string]string{friend: mine, mine: friend} {
			_, err := fx.emu.PostStatus(author, phone.StatusRequest{To: []string{to}, Text: "from a phone"})
			fx.must(err)
		}
		fx.waitAcknowledged()
	}
	fx.acct.update(func() {
		if len(fx.acct.incoming) > 0 {
			t.Errorf("stored %+v", fx.acct.incoming)
		}
	})
	if n := fx.countEvents(referee.KindNack) + fx.countEvents(referee.KindClientError); n > 0 {
		t.Errorf("got %d wrong acknowledgements", n)
	}
}
