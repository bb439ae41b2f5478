package chats

import (
	"testing"

	"session-manager/node/account"
	"session-manager/node/address"
)

const ana, bea, me = "111" + address.PhoneSuffix, "222" + address.PhoneSuffix, "me" + address.PhoneSuffix

// change returns the fields of a change to a message of a chat.
func change(chat, id, author string, more ...any) map[string]any {
	p := about(id, more...)
	p["refers_to"], p["chat"], p["account_phone"] = map[string]any{"id": id, "sender": author}, chat, "me"
	return p
}

// A change applies to the message of the author that it names, even if someone else has reused that message's ID.
func TestChangesMatchIDAndAuthor(t *testing.T) {
	inGroup := map[string]any{"chat": group}
	l := new(fakeLog)
	l.put("message.sent", to("M", "111", "1@lid", nil))
	l.put("message", from("M", "111", "1@lid", nil))
	l.put("message.edited", to("E1", "111", "1@lid", change(ana, "M", me, "text", "corrected")))
	l.put("message.reaction", from("R1", "111", "1@lid", change(ana, "M", me, "emoji", "+")))
	l.put("message.revoked", from("D1", "111", "1@lid", change(ana, "M", ana)))

	l.put("message", from("G", "", "1@lid", inGroup))
	l.put("message", from("H", "111", "1@lid", inGroup))
	l.put("message", from("H", "222", "2@lid", inGroup))
	l.put("message.revoked", from("D2", "222", "2@lid", change(group, "G", bea))) // refers to a message of her own that doesn't exist
	l.put("message.edited", from("E2", "222", "2@lid", change(group, "G", "1@lid", "text", "forged")))
	l.put("message.reaction", from("R2", "222", "2@lid", change(group, "G", ana, "emoji", "+"))) // the number has become known since
	l.put("message.revoked", from("D3", "333", "3@lid", change(group, "H", "1@lid")))            // by an admin

	expectStates(t, l, "H "+bea, "H "+ana+" deleted", "G 1@lid +", "M "+ana+" deleted", "M "+me+" corrected +")
}

func TestChangesStayInTheirChat(t *testing.T) {
	l := new(fakeLog)
	l.put("message.sent", to("M", "111", "1@lid", nil))
	l.put("message", from("M", "111", "1@lid", map[string]any{"chat": group}))
	l.put("message.reaction", from("R1", "222", "2@lid", change(bea, "M", me, "emoji", "+")))
	l.put("message.revoked", from("D1", "111", "1@lid", change(ana, "M", ana)))
	l.put("message.revoked", from("D2", "111", "1@lid", change("9@g.us", "M", ana)))
	expectStates(t, l, "M "+ana, "M "+me)
}

func TestChangeWithoutAnAuthorAppliesToTheLastMessageBeforeIt(t *testing.T) {
	l := new(fakeLog)
	l.put("message", from("G", "111", "1@lid", map[string]any{"chat": group}))
	l.put("message.reaction", from("R", "333", "3@lid", change(group, "G", "", "emoji", "+")))
	l.put("message", from("G", "222", "2@lid", map[string]any{"chat": group}))
	l.put("message.revoked", from("D", "333", "3@lid", change(group, "G", "")))
	expectStates(t, l, "G "+bea+" deleted", "G "+ana+" +")
}

// A message arrives after its changes if it had to be resent.
func TestOnlyTheAuthorDeletesAMessageInAdvance(t *testing.T) {
	l := new(fakeLog)
	l.put("message.revoked", from("D1", "111", "1@lid", change(group, "G", ana)))
	l.put("message.revoked", from("D2", "222", "2@lid", change(group, "H", ana)))
	l.put("message.reaction", from("R", "222", "2@lid", change(group, "H", ana, "emoji", "+")))
	l.put("message", from("G", "111", "1@lid", map[string]any{"chat": group}))
	l.put("message", from("H", "111", "1@lid", map[string]any{"chat": group}))
	expectStates(t, l, "H "+ana+" +", "G "+ana+" deleted")
}

func TestChangesFindTheirMessageUnderTheOtherAddress(t *testing.T) {
	l := &fakeLog{people: []account.NamedPerson{{Person: address.Person{Phone: "111", LID: "1@lid"}}}}
	l.put("message", from("A", "111", "", nil))
	l.put("message", from("B", "", "1@lid", nil))
	l.put("message.edited", from("E1", "", "1@lid", about("A", "text", "new")))
	l.put("message.revoked", from("E2", "111", "", about("B")))
	expectStates(t, l, "B 1@lid deleted", "A "+ana+" new")
}
