package session

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waHistorySync"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

// phoneFixture is a linked account that has a Signal session with its phone.
type phoneFixture struct {
	*fixture
	acct *fakeAccount
	s    *Session
}

func newPhoneFixture(t *testing.T, settings account.Settings) *phoneFixture {
	t.Helper()
	fx := &phoneFixture{fixture: newFixture(t), acct: newFakeAccount(t)}
	fx.acct.settings = settings
	fx.s = fx.pair(fx.acct)
	fx.addNeighbor()
	fx.mustSend(fx.s, "first", textTo(neighbor, "hello")) // the phone gets a copy
	fx.inbox(mine)
	return fx
}

// addOld gives the account's phone n old texts from friend, and returns their IDs, oldest first.
func (fx *phoneFixture) addOld(n int, at time.Time) []string {
	fx.t.Helper()
	ids, err := fx.emu.AddOldMessages(mine, phone.OldChat{Chat: friend, Messages: slices.Repeat([]phone.OldMessage{{Text: "old", At: at}}, n)})
	fx.must(err)
	return ids
}

func (fx *phoneFixture) receiveText(text string) string {
	fx.t.Helper()
	return fx.receiveMessage(fx.acct, friend, phone.SendRequest{To: mine, Text: text})
}

func (fx *phoneFixture) requestHistory(key, chat, before string) (*account.RequestHistory, error) {
	c := &account.RequestHistory{Chat: chat, Before: before, Key: key, BodyHash: sha256.Sum256([]byte(chat + before))}
	return c, fx.s.Do(fx.t.Context(), c)
}

// fetchHistory requests history and waits for the answer.
func (fx *phoneFixture) fetchHistory(key, chat, before string) payload.ChatHistory {
	fx.t.Helper()
	c, err := fx.requestHistory(key, chat, before)
	fx.must(err)
	return fx.waitAnswer(c.ID)
}

func (fx *phoneFixture) waitAnswer(id string) (answer payload.ChatHistory) {
	fx.t.Helper()
	fx.eventually("chat.history", func() bool {
		found := fx.eventsWithID(id, account.EventChatHistory)
		return len(found) > 0 && json.Unmarshal(found[0].Payload, &answer) == nil
	})
	return answer
}

func (fx *phoneFixture) eventsWithID(id, name string) []account.Event {
	found, _ := fx.acct.EventsWithID(fx.t.Context(), id)
	return slices.DeleteFunc(found, func(e account.Event) bool { return e.Name != name })
}

// waitMessage waits for the event of a message, and returns its payload.
func (fx *phoneFixture) waitMessage(id, name string) (m payload.Message) {
	fx.t.Helper()
	fx.eventually(name+" "+id, func() bool {
		found := fx.eventsWithID(id, name)
		return len(found) > 0 && json.Unmarshal(found[0].Payload, &m) == nil
	})
	return m
}

// wantChat checks the IDs of the stored messages in the chat with friend, oldest first.
func (fx *phoneFixture) wantChat(want ...[]string) {
	fx.t.Helper()
	if _, got := fx.acct.messagesIn([]string{friend + "@s.whatsapp.net"}); !slices.Equal(got, slices.Concat(want...)) {
		fx.t.Errorf("got the messages %v, want %v", got, want)
	}
}

func (fx *phoneFixture) phoneRequests() []phone.Request {
	fx.t.Helper()
	requests, err := fx.emu.Requests(mine)
	fx.must(err)
	return requests
}

func (fx *phoneFixture) ignoreRequests(ignore bool) {
	fx.t.Helper()
	fx.must(fx.emu.SetRequestPolicy(mine, phone.RequestPolicy{Ignore: ignore}))
}

// backdateRequest sets the age of a stored request for history.
func (fx *phoneFixture) backdateRequest(id string, age time.Duration) {
	fx.t.Helper()
	key := "history request " + id
	stored, _, _ := fx.acct.StoredSend(fx.t.Context(), key)
	var record map[string]json.RawMessage
	fx.must(json.Unmarshal([]byte(stored.MessageID), &record))
	record["sent_at"] = fmt.Appendf(nil, "%q", time.Now().Add(-age).Format(time.RFC3339))
	text, err := json.Marshal(record)
	fx.must(err)
	fx.must(fx.acct.PutResult(fx.t.Context(), key, string(text)))
}

// wantPending checks that a new request must wait for more than atLeast.
func (fx *phoneFixture) wantPending(atLeast time.Duration) {
	fx.t.Helper()
	_, err := fx.requestHistory("rejected", friend, "")
	if pending, ok := errors.AsType[*account.HistoryPendingError](err); !ok || pending.Remaining <= atLeast {
		fx.t.Errorf("got %v, want a pending request for more than %v", err, atLeast)
	}
}

// All messages are from the same second, so only the order of the pages can sort them.
func TestHistoryIsFetchedPageByPage(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	old := fx.addOld(70, time.Now().Add(-time.Hour))
	live := []string{fx.receiveText("hello")}

	first := fx.fetchHistory("1", friend, "")
	if first.Count != 50 || !first.More || first.Chat != friend+"@s.whatsapp.net" || *first.LID != server.LIDOf(friend)+"@lid" {
		t.Errorf("got the first answer %+v, want 50 messages and more", first)
	}
	fx.wantChat(old[20:], live)
	if second := fx.fetchHistory("2", server.LIDOf(friend)+"@lid", ""); second.Count != 20 || second.More {
		t.Errorf("got the second answer %+v, want the last 20 messages", second)
	}
	if third := fx.fetchHistory("3", friend, ""); third.Count != 0 || third.More {
		t.Errorf("got the third answer %+v, want no messages", third)
	}
	if again := fx.fetchHistory("4", friend, old[5]); again.Count != 5 {
		t.Errorf("got the answer %+v, want the 5 messages before the given one", again)
	}
	fx.wantChat(old, live)
}

func TestRequestedHistoryTriggersNothing(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{MarkRead: true, Rules: account.SendingRules{OptOutKeywords: "old", OptOutReply: "Bye"}})
	old := fx.addOld(1, time.Time{})
	ids, err := fx.emu.AddOldMessages(mine, phone.OldChat{Chat: friend, Messages: []phone.OldMessage{{Text: "1"}}})
	fx.must(err)
	fx.receiveText("hello")
	question := keyedText("q", "Which?")
	question.Choices = &account.Choices{Kind: account.ButtonChoices, Options: []account.Option{{ID: "a", Title: "A"}}}
	fx.mustSend(fx.s, "question", question)

	fx.fetchHistory("1", friend, "")
	for _, id := range append(old, ids...) {
		if m := fx.waitMessage(id, account.EventMessage); !m.Offline || !m.History || m.Choice != nil {
			t.Errorf("got %+v, want offline history without a choice", m)
		}
		for _, e := range fx.emu.Events(0) {
			if e.ID == id {
				t.Errorf("an old message caused %+v", e)
			}
		}
	}
	fx.acct.update(func() {
		if len(fx.acct.optOuts) != 0 {
			t.Errorf("got the opt-outs %v, want none", fx.acct.optOuts)
		}
	})
}

// The phone ignores a request that starts at a message from the API, and its answer repeats such messages.
func TestHistoryStartsAtMessageThatNoLinkedDeviceWrote(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	old := fx.addOld(2, time.Time{})
	sent := fx.mustSend(fx.s, "sent", keyedText("", "from the API"))
	if _, err := fx.requestHistory("1", friend, ""); !errors.Is(err, account.ErrNoHistoryAnchor) {
		t.Errorf("got %v, want ErrNoHistoryAnchor", err)
	}
	fx.inbox(mine)
	fx.acct.backdate(time.Second) // the next message's time is rounded down
	written, err := fx.emu.SendMessage(mine, friend, "from the phone")
	fx.must(err)
	fx.waitMessage(written, account.EventSent)

	if answer := fx.fetchHistory("1", friend, sent); answer.Count != 3 {
		t.Errorf("got %+v, want 3 messages", answer)
	}
	if requests := fx.phoneRequests(); len(requests) != 1 || requests[0].Message != written {
		t.Errorf("got the requests %+v, want one that starts at %s", requests, written)
	}
	if n := len(fx.eventsWithID(sent, account.EventSent)); n != 1 {
		t.Errorf("got %d events of the message from the API, want 1", n)
	}
	fx.waitMessage(old[0], account.EventMessage)
}

// A caller that follows "more" would otherwise request the same page forever.
func TestHistoryHasNoMoreIfAnswerHasNoNewAnchor(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	var fromWeb []phone.OldMessage
	for i := range 60 {
		fromWeb = append(fromWeb, phone.OldMessage{ID: fmt.Sprintf("3EB0%018d", i), From: mine, Text: "old"})
	}
	_, err := fx.emu.AddOldMessages(mine, phone.OldChat{Chat: friend, Messages: fromWeb})
	fx.must(err)
	fx.receiveText("hello")
	if answer := fx.fetchHistory("1", friend, ""); answer.Count != 50 || answer.More {
		t.Errorf("got %+v, want 50 messages and no more", answer)
	}
	if _, err := fx.requestHistory("2", friend, ""); !errors.Is(err, account.ErrNoHistoryAnchor) {
		t.Errorf("got %v, want ErrNoHistoryAnchor", err)
	}
}

func TestGroupHistoryAndUnreadableGroupMessage(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	group, err := fx.emu.AddGroup("friends", []string{friend, mine, neighbor})
	fx.must(err)
	old, err := fx.emu.AddOldMessages(mine, phone.OldChat{Chat: group, Messages: []phone.OldMessage{{From: neighbor, Text: "old"}}})
	fx.must(err)
	fx.receiveMessage(fx.acct, friend, phone.SendRequest{To: group, Text: "hello"})
	if answer := fx.fetchHistory("1", group, ""); answer.Count != 1 || answer.Chat != group || answer.Person != (payload.Person{}) {
		t.Errorf("got %+v, want one message of the group", answer)
	}
	if m := fx.waitMessage(old[0], account.EventMessage); m.Chat != group || m.From != neighbor+"@s.whatsapp.net" {
		t.Errorf("got %+v, want a message from %s in the group", m, neighbor)
	}

	id := fx.receiveUnreadable(group)
	if _, err := fx.recoverMessage("2", group, "", id); !errors.Is(err, account.ErrInvalidMessage) {
		t.Errorf("without a sender: got %v, want ErrInvalidMessage", err)
	}
	if _, err := fx.recoverMessage("2", friend, "", id); !errors.Is(err, account.ErrNoSuchMessage) {
		t.Errorf("in another chat: got %v, want ErrNoSuchMessage", err)
	}
	_, err = fx.recoverMessage("2", group, friend, id)
	fx.must(err)
	if m := fx.waitMessage(id, account.EventMessage); m.Chat != group || *m.Phone != friend {
		t.Errorf("got %+v, want a message from %s in the group", m, friend)
	}
}

func TestRejectedHistoryRequestSendsNothing(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	id := fx.receiveText("hello")
	for _, c := range []struct {
		chat, before string
		want         error
	}{
		{"nobody", "", account.ErrInvalidRecipient},
		{"5491100000099", "", account.ErrNoHistoryAnchor},
		{friend, "UNKNOWN", account.ErrNoSuchMessage},
		{neighbor, id, account.ErrNoSuchMessage},
	} {
		if _, err := fx.requestHistory("k", c.chat, c.before); !errors.Is(err, c.want) {
			t.Errorf("%s before %q: got %v, want %v", c.chat, c.before, err, c.want)
		}
	}
	fx.acct.update(func() { fx.acct.storageFull = true })
	if _, err := fx.requestHistory("k", friend, ""); !errors.Is(err, account.ErrStorageFull) {
		t.Errorf("got %v, want ErrStorageFull", err)
	}
	if requests := fx.phoneRequests(); len(requests) != 0 {
		t.Errorf("the phone got %+v", requests)
	}
}

// A request that the phone can't have received doesn't block the next one.
func TestHistoryNeedsSessionWithPhone(t *testing.T) {
	t.Parallel()
	fx := &phoneFixture{fixture: newFixture(t), acct: newFakeAccount(t)}
	fx.s = fx.pair(fx.acct)
	fx.receiveText("hello")
	if _, err := fx.requestHistory("1", friend, ""); !errors.Is(err, account.ErrNoPhoneSession) {
		t.Errorf("got %v, want ErrNoPhoneSession", err)
	}
	fx.mustSend(fx.s, "sent", keyedText("", "hello"))
	fx.fetchHistory("2", friend, "")
}

func TestSilentPhoneBlocksRequestsForAWhile(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	fx.receiveText("hello")
	fx.ignoreRequests(true)
	var last *account.RequestHistory
	for i := range 10 {
		var err error
		last, err = fx.requestHistory(fmt.Sprint(i), friend, "")
		fx.must(err)
		fx.wantPending(0)
		fx.backdateRequest(last.ID, 2*time.Minute)
	}
	fx.wantPending(time.Hour)
	fx.backdateRequest(last.ID, 3*time.Hour)
	fx.ignoreRequests(false)
	fx.fetchHistory("answered", friend, "")
	fx.fetchHistory("next", friend, "")
}

func TestNextOwnerRecognizesAnswerOfPhoneThatWasAway(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	old := fx.addOld(3, time.Time{})
	live := []string{fx.receiveText("hello")}
	fx.inbox(mine)
	fx.setFault(fault.Fault{Kind: fault.Away})
	request, err := fx.requestHistory("1", friend, "")
	fx.must(err)

	stopNow(t, fx.s)
	fx.s = fx.start(fx.acct)
	fx.waitState(fx.s, account.Ready)
	fx.wantPending(0)
	retry, err := fx.requestHistory("1", friend, "")
	if err != nil || retry.ID != request.ID || !retry.Replayed {
		t.Errorf("got %+v, %v for a retry, want the replay of %s", retry, err, request.ID)
	}

	stopNow(t, fx.s)
	fx.emu.ClearFaults()
	if requests := fx.phoneRequests(); len(requests) != 1 { // the answer is now queued at WhatsApp
		t.Errorf("got the requests %+v, want one", requests)
	}
	fx.s = fx.start(fx.acct)
	if answer := fx.waitAnswer(request.ID); answer.Count != 3 {
		t.Errorf("got %+v, want 3 messages", answer)
	}
	fx.wantChat(old, live)
}

// The first attempt reaches the phone, but the caller can't know that.
func TestHistoryRequestWithUnknownOutcomeIsAnsweredOnce(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	old := fx.addOld(3, time.Time{})
	live := []string{fx.receiveText("hello")}
	fx.inbox(mine)
	fx.setFault(fault.Fault{Kind: fault.Away})
	first, err := fx.requestHistory("1", friend, "")
	fx.must(err)
	fx.acct.interrupt("1")
	retry, err := fx.requestHistory("1", friend, "")
	if err != nil || retry.ID != first.ID {
		t.Fatalf("got %+v, %v for the retry, want the ID %s", retry, err, first.ID)
	}
	if _, err := fx.requestHistory("1", neighbor, ""); !errors.Is(err, account.ErrKeyReused) {
		t.Errorf("got %v for another chat, want ErrKeyReused", err)
	}
	fx.emu.ClearFaults()
	fx.waitAnswer(first.ID)
	fx.waitImports()
	if n := len(fx.eventsWithID(first.ID, account.EventChatHistory)); n != 1 {
		t.Errorf("got %d chat.history events, want 1", n)
	}
	fx.wantChat(old, live)
}

// waitImports waits until the account has handled all that its phone has sent.
func (fx *phoneFixture) waitImports() {
	fx.t.Helper()
	fx.phoneRequests()
	fx.receiveMessage(fx.acct, neighbor, phone.SendRequest{To: mine, Text: "last"})
	fx.eventually("the imports", func() bool { return !fx.acct.HasChunks() })
}

func TestNextOwnerDownloadsAnswer(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	fx.addOld(3, time.Time{})
	fx.receiveText("hello")
	requested, release := make(chan struct{}, 10), make(chan struct{})
	fx.emu.Media.Before(func(http.ResponseWriter) bool { requested <- struct{}{}; <-release; return true })
	request, err := fx.requestHistory("1", friend, "")
	fx.must(err)
	<-requested
	fx.s.Stop(ownership.ErrReleased)
	<-fx.s.Done()
	close(release)
	fx.s = fx.start(fx.acct)
	if answer := fx.waitAnswer(request.ID); answer.Count != 3 {
		t.Errorf("got %+v, want 3 messages", answer)
	}
}

func TestUnrequestedAnswerIsIgnored(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{History: account.HistoryRecent})
	chunk := historyChunk(3, 10)
	chunk.SyncType = waHistorySync.HistorySync_ON_DEMAND.Enum()
	fx.must(fx.emu.ShareHistory(mine, chunk))
	fx.waitImports()
	if n, found := fx.acct.importedCounts(t), fx.eventsWithID("OLD0", account.EventMessage); n != [4]int{} || len(found) != 0 {
		t.Errorf("imported %v and %d messages, want nothing", n, len(found))
	}
}

func TestAnswerForErasedChatIsDropped(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	fx.addOld(3, time.Time{})
	fx.receiveText("hello")
	fx.inbox(mine)
	fx.setFault(fault.Fault{Kind: fault.Away})
	_, err := fx.requestHistory("1", friend, "")
	fx.must(err)
	fx.acct.update(func() {
		for i, e := range fx.acct.log {
			if strings.Contains(string(e.Payload), friend) {
				fx.acct.log[i] = account.Event{}
			}
		}
	})
	fx.emu.ClearFaults()
	fx.waitImports()
	fx.wantChat()
}
