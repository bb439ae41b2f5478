package emulator

import (
	"net/http"
	"slices"
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/phone"
)

// pairedWithChat returns a device of Ana's that has sent Beto the message with the returned ID.
func pairedWithChat(t *testing.T) (e *Emulator, c *client, sent string) {
	t.Helper()
	e = start(t, Options{})
	addPhones(t, e, ana, beto)
	c = pair(t, e, ana)
	resp, err := c.SendMessage(t.Context(), userJID(beto), textMessage("hola"))
	if err != nil {
		t.Fatal(err)
	}
	inboxOf(t, e, beto, 1)
	return e, c, resp.ID
}

// askPhone sends a request to Ana's phone, and returns the phone's entry for it.
func askPhone(t *testing.T, e *Emulator, c *client, request *waE2E.Message) phone.Request {
	t.Helper()
	resp, err := c.SendPeerMessage(t.Context(), request)
	if err != nil {
		t.Fatal(err)
	}
	requests, err := e.Requests(ana)
	i := slices.IndexFunc(requests, func(r phone.Request) bool { return r.ID == resp.ID })
	if i < 0 {
		t.Fatalf("got the requests %+v, %v, want %s", requests, err, resp.ID)
	}
	return requests[i]
}

func TestPhoneSendsOlderMessagesOnRequest(t *testing.T) {
	t.Parallel()
	e, c, sent := pairedWithChat(t)
	texts := []phone.OldMessage{{Text: "1"}, {Text: "2", From: ana}, {Text: "3"}}
	old, err := e.AddOldMessages(ana, phone.OldChat{Chat: beto, Messages: texts})
	if err != nil {
		t.Fatal(err)
	}
	before := func(chat types.JID, id string, fromMe bool) *waE2E.Message {
		return c.BuildHistorySyncRequest(&types.MessageInfo{ID: id, MessageSource: types.MessageSource{Chat: chat, IsFromMe: fromMe}}, 1)
	}
	for want, request := range map[string]*waE2E.Message{
		phone.SilenceNotLID:   before(userJID(beto), old[2], false),
		phone.SilenceByDevice: before(lidJID(beto), sent, true),
		phone.SilenceUnknown:  before(lidJID(beto), old[2], true),
	} {
		if got := askPhone(t, e, c, request); got.Silence != want {
			t.Errorf("got %+v, want the silence %s", got, want)
		}
	}

	request := askPhone(t, e, c, before(lidJID(beto), old[2], false))
	notice := await(c, func(m *events.Message) bool {
		return m.Message.GetProtocolMessage().GetHistorySyncNotification() != nil
	})
	if got := notice.Message.GetProtocolMessage().GetHistorySyncNotification().GetPeerDataRequestSessionID(); got != request.ID {
		t.Errorf("the first answer is for the request %q, want %s", got, request.ID)
	}
	chat := await[*events.HistorySync](c, nil).Data.GetConversations()[0]
	if messages := chat.GetMessages(); len(messages) != 1 || messages[0].GetMessage().GetKey().GetID() != old[1] ||
		chat.GetEndOfHistoryTransferType() != waHistorySync.Conversation_COMPLETE_ON_DEMAND_SYNC_BUT_MORE_MSG_REMAIN_ON_PRIMARY {
		t.Errorf("got %v, want the second message and more on the phone", chat)
	}
}

func TestPhoneSuppliesCopiesExceptOfViewOnceMessages(t *testing.T) {
	t.Parallel()
	e, c, _ := pairedWithChat(t)
	id, err := e.Write(beto, phone.SendRequest{To: ana, Text: "from an ad", Unreadable: phone.Unavailable})
	if err != nil {
		t.Fatal(err)
	}
	await(c, func(m *events.UndecryptableMessage) bool { return m.Info.ID == id && m.IsUnavailable })
	copied := await(c, func(m *events.Message) bool { return m.Info.ID == id })
	if copied.UnavailableRequestID == "" || copied.Message.GetConversation() != "from an ad" || copied.Info.PushName != "" {
		t.Errorf("got %+v, want the phone's copy without a name", copied)
	}

	once, err := e.Write(beto, phone.SendRequest{To: ana, Raw: []byte(`{"viewOnceMessageV2":{"message":{"conversation":"once"}}}`)})
	if err != nil {
		t.Fatal(err)
	}
	for id, want := range map[string]string{once: phone.SilenceViewOnce, "UNKNOWN": phone.SilenceUnknown} {
		if got := askPhone(t, e, c, c.BuildUnavailableMessageRequest(lidJID(beto), lidJID(beto), id)); got.Silence != want {
			t.Errorf("got %+v, want the silence %s", got, want)
		}
	}
}

func TestSenderAndPhoneBothSupplyDamagedMessage(t *testing.T) {
	t.Parallel()
	e, c, _ := pairedWithChat(t)
	id, err := e.Write(beto, phone.SendRequest{To: ana, Text: "twice", Unreadable: phone.Damaged})
	if err != nil {
		t.Fatal(err)
	}
	await(c, func(m *events.UndecryptableMessage) bool { return m.Info.ID == id && !m.IsUnavailable })
	await(c, func(m *events.Message) bool { return m.Info.ID == id && m.UnavailableRequestID == "" })
	askPhone(t, e, c, c.BuildUnavailableMessageRequest(userJID(beto), userJID(beto), id))
	await(c, func(m *events.Message) bool { return m.Info.ID == id && m.UnavailableRequestID != "" })
}

func TestInvalidOldMessagesAreRejected(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	for _, c := range []struct{ action, body string }{
		{"history", `{"chat":"` + beto + `"}`},
		{"history", `{"messages":[{"text":"hola"}]}`},
		{"history", `{"chat":"` + beto + `","messages":[{}]}`},
		{"messages", `{"to":"` + beto + `","text":"hola","unreadable":"lost"}`},
	} {
		if status, body := call(t, e, "POST", "/phones/"+ana+"/"+c.action, c.body); status != http.StatusBadRequest {
			t.Errorf("%s %s: got %d %s, want 400", c.action, c.body, status, body)
		}
	}
}
