package emulator

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/node/lib/testwait"
)

// awaitID waits until a client has received the message with the given ID. It skips the separate event that whatsmeow
// emits for a group's sender key.
func awaitID(c *client, id string) *events.Message {
	c.t.Helper()
	return await(c, func(m *events.Message) bool { return m.Info.ID == id && m.Message.SenderKeyDistributionMessage == nil })
}

// A phone reacts to, edits and revokes messages in a direct chat and a group. Each change identifies its target and the
// target's author.
func TestPhonesReactEditAndRevoke(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	group, err := e.AddGroup("los tres", []string{beto, ana, caro})
	if err != nil {
		t.Fatal(err)
	}
	c := pair(t, e, ana)
	must := func(id string, err error) string {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return id
	}
	for _, chat := range []string{ana, group} {
		own := must(e.Write(beto, phone.SendRequest{To: chat, Text: "hola", ID: "CHOSEN-" + chat[:5]}))
		if m := awaitID(c, own); m.Message.GetConversation() != "hola" || m.Info.IsGroup != (chat == group) {
			t.Fatalf("%+v", m.Info)
		}
		edit := awaitID(c, must(e.Edit(beto, phone.SendRequest{ID: own, Text: "chau"})))
		changed := edit.Message.GetProtocolMessage()
		if !edit.IsEdit || edit.Info.Edit != types.EditAttributeMessageEdit || changed.GetKey().GetID() != own ||
			changed.GetEditedMessage().GetConversation() != "chau" {
			t.Fatalf("%+v", edit)
		}
		revoked := awaitID(c, must(e.Revoke(beto, phone.SendRequest{ID: own}))).Message.GetProtocolMessage()
		if revoked.GetType() != waE2E.ProtocolMessage_REVOKE || revoked.GetKey().GetID() != own || !revoked.GetKey().GetFromMe() {
			t.Fatalf("%+v", revoked)
		}
		for _, emoji := range []string{"👍", ""} {
			reaction := awaitID(c, must(e.React(beto, phone.SendRequest{ID: own, Emoji: emoji}))).Message.GetReactionMessage()
			if reaction == nil || reaction.GetText() != emoji || reaction.GetKey().GetID() != own {
				t.Fatalf("%+v", reaction)
			}
		}
	}
	// A reaction to the client's message identifies the client as the author.
	to := userJID(beto)
	sent, err := c.SendMessage(t.Context(), to, textMessage("mío"))
	if err != nil {
		t.Fatal(err)
	}
	inboxOf(t, e, beto, 1)
	reaction := awaitID(c, must(e.React(beto, phone.SendRequest{ID: sent.ID, Emoji: "❤"}))).Message.GetReactionMessage()
	if key := reaction.GetKey(); key.GetFromMe() {
		t.Fatalf("%+v", key)
	}
	g, _ := types.ParseJID(group)
	if sent, err = c.SendMessage(t.Context(), g, textMessage("de todos")); err != nil {
		t.Fatal(err)
	}
	inboxOf(t, e, beto, 2)
	key := awaitID(c, must(e.React(beto, phone.SendRequest{ID: sent.ID, Emoji: "❤"}))).Message.GetReactionMessage().GetKey()
	if key.GetFromMe() || key.GetParticipant() != server.LIDOf(ana)+"@lid" || key.GetRemoteJID() != group {
		t.Fatalf("%+v", key)
	}
	// Only an admin can revoke another member's message.
	if deleted := awaitID(c, must(e.Revoke(beto, phone.SendRequest{ID: sent.ID}))); deleted.Info.Edit != types.EditAttributeAdminRevoke {
		t.Fatalf("%+v", deleted.Info)
	}
	for name, err := range map[string]error{
		"edit by a non-author":         errOnly(e.Edit(beto, phone.SendRequest{ID: sent.ID, Text: "x"})),
		"revocation by a non-admin":    errOnly(e.Revoke(caro, phone.SendRequest{ID: sent.ID})),
		"revocation in a direct chat":  errOnly(e.Revoke(caro, phone.SendRequest{ID: sent.ID, To: ana})),
		"edit with an explicit sender": errOnly(e.Edit(caro, phone.SendRequest{ID: sent.ID, To: group, Sender: ana, Text: "x"})),
	} {
		if !errors.Is(err, server.ErrConflict) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if s := e.Stats(); s.Undecryptable+s.RatchetForks+s.Retries != 0 {
		t.Fatalf("%+v", s)
	}
}

func errOnly(_ string, err error) error { return err }

// Senders choose their message IDs, so two may use the same one. Both messages are delivered and acknowledged.
func TestTwoPhonesCanUseSameMessageID(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	c := pair(t, e, ana)
	for _, number := range []string{beto, caro} {
		if id, err := e.Write(number, phone.SendRequest{To: ana, Text: "de " + number, ID: "SAME"}); id != "SAME" || err != nil {
			t.Fatal(id, err)
		}
	}
	for _, number := range []string{beto, caro} {
		await(c, func(m *events.Message) bool {
			return m.Info.ID == "SAME" && m.Message.GetConversation() == "de "+number
		})
	}
	testwait.Eventually(t, "both messages to be acknowledged", func() bool { return e.Devices()[0].Queued == 0 })
	if s := e.Stats(); s.Messages != 2 || s.Duplicates != 0 {
		t.Fatalf("%+v", s)
	}
}

func TestPushNameMayContainNUL(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	if status, resp := call(t, e, "POST", "/phones", `{"number":"`+beto+`","name":"Eva\u0000X"}`); status != 201 {
		t.Fatal(status, resp)
	}
	c := pair(t, e, ana)
	id, err := e.SendMessage(beto, ana, "hola")
	if err != nil {
		t.Fatal(err)
	}
	if name := awaitID(c, id).Info.PushName; name != "Eva\x00X" {
		t.Fatalf("%q", name)
	}
}

// A reinstalled phone has a new identity key. Clients keep exchanging messages with it, whether or not they were
// notified.
func TestMessagingSurvivesReinstall(t *testing.T) {
	t.Parallel()
	for _, notify := range []bool{false, true} {
		e := start(t, Options{})
		addPhones(t, e, ana, beto)
		c := pair(t, e, ana)
		linked := pair(t, e, beto)
		sendTo(t, c, beto, "antes")
		inboxOf(t, e, beto, 1)
		id, err := e.SendMessage(beto, ana, "antes")
		if err != nil {
			t.Fatal(err)
		}
		awaitID(c, id)
		oldKey, _ := e.IdentityKey(userJID(beto))
		if status, resp := call(t, e, "POST", "/phones/"+beto+"/reinstall", fmt.Sprintf(`{"tell":%v}`, notify)); status != 200 {
			t.Fatal(status, resp)
		}
		if newKey, _ := e.IdentityKey(userJID(beto)); newKey == oldKey {
			t.Fatal("the identity key didn't change")
		}
		await[*events.LoggedOut](linked, nil)
		sendTo(t, c, beto, "después")
		if m := inboxOf(t, e, beto, 2)[1]; m.Text != "después" {
			t.Fatalf("%+v", m)
		}
		if id, err = e.SendMessage(beto, ana, "soy yo"); err != nil {
			t.Fatal(err)
		}
		awaitID(c, id)
		if s := e.Stats(); s.RatchetForks != 0 {
			t.Fatalf("%+v", s)
		}
	}
}

// A lookup of another national form returns the canonical number, unless that form is registered itself.
func TestLookupResolvesNationalForms(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	if status, resp := call(t, e, "POST", "/phones", `{"number":"5491155550001","name":"Eva","forms":["541155550001"]}`); status != 201 {
		t.Fatal(status, resp)
	}
	for _, taken := range []string{`{"number":"5491155550001"}`, `{"number":"` + beto + `","forms":["541155550001"]}`} {
		if status, resp := call(t, e, "POST", "/phones", taken); status != 409 {
			t.Fatal(taken, status, resp)
		}
	}
	c := pair(t, e, ana)
	found, err := c.IsOnWhatsApp(t.Context(), []string{"+541155550001", "+541155550002"})
	if err != nil || len(found) != 2 {
		t.Fatalf("%+v %v", found, err)
	}
	for _, f := range found {
		if isAlias := f.Query == "+541155550001"; f.IsIn != isAlias || isAlias && f.PhoneNumber.User != "5491155550001" {
			t.Fatalf("%+v", f)
		}
	}
	info, err := c.GetUserInfo(t.Context(), []types.JID{userJID("541155550001")})
	if err != nil || len(info) != 0 {
		t.Fatalf("a JID in the alternative form: got %+v %v, want no user", info, err)
	}
	addPhones(t, e, "541155550001")
	for _, number := range []string{"541155550001", "5491155550001"} {
		if found, err := c.IsOnWhatsApp(t.Context(), []string{"+" + number}); err != nil || found[0].PhoneNumber.User != number {
			t.Fatalf("both forms are registered: got %+v %v, want the queried number", found, err)
		}
	}
}

func TestSendRequestsAreValidated(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	pair(t, e, ana)
	group, err := e.AddGroup("otros", []string{ana, beto})
	if err != nil {
		t.Fatal(err)
	}
	addPhones(t, e, caro)
	long := strings.Repeat("ñ", 65_536)
	for _, c := range []struct {
		name, body string
		status     int
		wantText   string
	}{
		{"messages", `{"to":"` + ana + `","text":"` + long + `"}`, 200, "id"},
		{"messages", `{"to":"` + ana + `","text":"` + long + `x"}`, 400, "65537 characters"},
		{"messages", `{"to":"` + ana + `","text":"x","id":"a b"}`, 400, "visible ASCII"},
		{"messages", `{"to":"` + ana + `","text":"x","type":"image"}`, 400, "image"},
		{"messages", `{"text":"x"}`, 400, "to"},
		{"messages", `{"to":"1@g.us","text":"x"}`, 404, "1@g.us"},
		{"messages", `{"to":"` + group + `","text":"x"}`, 409, "403"},
		{"react", `{"to":"` + ana + `","emoji":"x"}`, 400, "id"},
		{"react", `{"id":"UNKNOWN","emoji":"x"}`, 404, "UNKNOWN"},
		{"react", `{"id":"UNKNOWN","emoji":"x","chat":"` + ana + `"}`, 200, "id"},
		{"react", `{"id":"UNKNOWN","emoji":"x","to":"` + group + `"}`, 400, "sender"},
		{"edit", `{"id":"UNKNOWN","text":"x"}`, 404, "UNKNOWN"},
		{"edit", `{"id":"UNKNOWN"}`, 400, "text"},
		{"edit", `{"id":"UNKNOWN","message":"x","to":"` + ana + `","sender":"` + caro + `"}`, 200, "id"},
		{"revoke", `{}`, 400, "id"},
		{"reinstall", `{"tell":"yes"}`, 400, "JSON"},
	} {
		status, resp := call(t, e, "POST", "/phones/"+caro+"/"+c.name, c.body)
		if status != c.status || !strings.Contains(resp, c.wantText) {
			t.Errorf("%s %.60s: %d %s, want %d and %q", c.name, c.body, status, resp, c.status, c.wantText)
		}
	}
}
