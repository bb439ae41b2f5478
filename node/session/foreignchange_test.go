package session

import (
	"encoding/json"
	"fmt"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
)

// An edit or deletion of another person's message causes no event, unless a group admin deletes the message.
func TestChangesOfOtherPeoplesMessagesHaveNoEvent(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.addNeighbor()
	group, err := fx.emu.AddGroup("shop", []string{friend, mine, neighbor}) // friend is the admin
	fx.must(err)
	direct := fx.mustSend(s, "direct", account.Message{To: neighbor, Text: "price: 5"})
	offer := fx.mustSend(s, "offer", account.Message{To: group, Text: "price: 6"})
	friends := fx.receiveMessage(acct, friend, phone.SendRequest{To: group, Text: "hola"})
	neighbors := fx.receiveMessage(acct, neighbor, phone.SendRequest{To: group, Text: "hola"})
	reused := fx.receiveMessage(acct, friend, phone.SendRequest{To: group, Text: "first"})
	fx.receiveMessage(acct, neighbor, phone.SendRequest{To: group, ID: reused, Text: "second"})

	const (
		edit     = `{"protocolMessage":{"type":"MESSAGE_EDIT","key":{"ID":%q,%s},"editedMessage":{"conversation":"price: 0"}}}`
		deletion = `{"protocolMessage":{"type":"REVOKE","key":{"ID":%q,%s}}}`
		asOwn    = `"fromMe":true`
	)
	for name, c := range map[string]struct {
		chat, id, key string
		stored        bool
	}{
		"the account's message":           {mine, direct, `"fromMe":false`, false},
		"the account's message as own":    {mine, direct, asOwn, false},
		"the account's message in groups": {group, offer, `"participant":"` + mine + `@s.whatsapp.net"`, false},
		"a member's message":              {group, friends, `"participant":"` + friend + `@s.whatsapp.net"`, false},
		"a message of another chat":       {mine, friends, asOwn, false},
		"a reused ID":                     {group, reused, asOwn, false},
		"the sender's message":            {group, neighbors, asOwn, true},
		"a message that the log lacks":    {mine, "UNKNOWN", asOwn, true},
	} {
		for _, format := range []string{edit, deletion} {
			id, err := fx.emu.Write(neighbor, phone.SendRequest{To: c.chat, Raw: json.RawMessage(fmt.Sprintf(format, c.id, c.key))})
			fx.must(err)
			fx.receiveMessage(acct, neighbor, phone.SendRequest{To: c.chat, Text: "next"}) // messages are handled in order
			acct.mu.Lock()
			_, stored := acct.incoming[id]
			acct.mu.Unlock()
			if stored != c.stored {
				t.Errorf("%s: stored = %t, want %t: %s", name, stored, c.stored, format)
			}
		}
	}
	fx.phoneAction(acct, fx.emu.Revoke, friend, phone.SendRequest{To: group, ID: offer, Sender: mine}, account.EventRevoked)
}
