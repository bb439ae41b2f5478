package session

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"testing"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/node/account"
)

// bestAcks returns the highest state that each person's receipts have given a message, by LID or number.
func (acct *fakeAccount) bestAcks(id string) map[string]account.Ack {
	acct.mu.Lock()
	defer acct.mu.Unlock()

	best := make(map[string]account.Ack)
	for _, r := range acct.receipts {
		if len(r.MessageIDs) == 1 && r.MessageIDs[0] == id {
			best[r.By] = max(best[r.By], r.Ack)
		}
	}
	return best
}

func TestMergedGroupReceiptsOfDifferentTypesAreRecorded(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	neighbor := addPhone(t, fx, "5491100000003")
	group, err := fx.emu.AddGroup("friends", []string{friend, mine, neighbor})
	fx.must(err)
	fx.mustSend(s, "first", textTo(group, "hola")) // the account learns the members' numbers
	device := s.conn.Current().Client.Store.GetLID()
	stopNow(t, s)

	const id = "3EB0MERGED"
	chat, err := types.ParseJID(group)
	fx.must(err)
	for number, kind := range map[string]string{friend: "read", neighbor: ""} {
		attrs := stanza.Attrs{"id": id, "to": chat, "participant": device}
		if kind != "" {
			attrs["type"] = kind
		}
		fx.emu.Receipt(server.NewPerson(number, ""), &stanza.Node{Tag: "receipt", Attrs: attrs})
	}
	fx.waitState(fx.start(acct), account.Ready)

	want := map[string]account.Ack{friend + "@s.whatsapp.net": account.AckRead, neighbor + "@s.whatsapp.net": account.AckDevice}
	fx.waitDrained()
	if got := acct.bestAcks(id); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestOwnDeviceInAMergedReceiptDeliversNothing(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	fx.pair(acct)
	group := fx.addFriendsGroup()

	fx.sendStanza(fmt.Sprintf(`{"tag":"receipt","attrs":{"id":"1","from":"jid:%s"},"content":[
		{"tag":"participants","attrs":{"message_id":"3EB0MERGED"},"content":[
			{"tag":"user","attrs":{"jid":"jid:%s@lid","t":"1700000000"}},
			{"tag":"user","attrs":{"jid":"jid:%s@lid","t":"1700000000","type":"played"}}]}]}`, group, server.LIDOf(mine), server.LIDOf(friend)))

	fx.eventually("the member's receipt", func() bool {
		return slices.Contains(slices.Collect(maps.Values(acct.bestAcks("3EB0MERGED"))), account.AckPlayed)
	})
	if got := acct.bestAcks("3EB0MERGED"); len(got) != 1 {
		t.Errorf("got %v, want only the member's receipt", got)
	}
}

func TestReceiptFromABusinessCoversAllListedMessages(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	fx.pair(acct)

	fx.sendStanza(fmt.Sprintf(`{"tag":"receipt","attrs":{"id":"3EB0FIRST","from":"jid:%s@lid","t":"1700000000","type":"delivery"},"content":[
		{"tag":"biz","attrs":{"actual_actors":"2"}},
		{"tag":"list","content":[{"tag":"item","attrs":{"id":"3EB0SECOND"}}]}]}`, server.LIDOf(friend)))

	fx.eventually("a receipt for both messages", func() bool {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		return slices.ContainsFunc(acct.receipts, func(r account.Receipt) bool {
			return r.Ack == account.AckDevice && slices.Equal(r.MessageIDs, []string{"3EB0FIRST", "3EB0SECOND"})
		})
	})
}

func TestGroupChangesThatOnlyWhatsAppWebParsesAreReported(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	fx.pair(acct)
	group := fx.addFriendsGroup()

	fx.sendStanza(fmt.Sprintf(`{"tag":"notification","attrs":{"id":"1","type":"w:gp2","t":"1700000000","from":"jid:%s"},"content":[
		{"tag":"subject","attrs":{"subject":"News"}},
		{"tag":"announcement"},
		{"tag":"description","attrs":{"id":"1"}},
		{"tag":"linked_group_promote","content":[{"tag":"participant","attrs":{"jid":"jid:%s@lid"}}]}]}`, group, server.LIDOf(friend)))

	fx.waitPayload(acct, account.EventGroupUpdate, map[string]string{"subject": `"News"`, "announce": "true", "description": `""`})
	fx.waitPayload(acct, account.EventParticipants, map[string]string{"action": `"promote"`})
}

func TestMergedReceiptInAPrivateChatNamesItsMessage(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	fx.pair(acct)

	for id, form := range map[string]struct{ stanza, list, user string }{
		"3EB0BYMESSAGE": {list: "message_id", user: `,"type":"read"`},
		"3EB0BYTYPE":    {stanza: `,"type":"read","t":"1700000000"`, list: "key"},
	} {
		fx.queueStanza(fmt.Sprintf(`{"tag":"receipt","attrs":{"id":"1","from":"jid:%s@lid"%s},"content":[
			{"tag":"participants","attrs":{%q:%q},"content":[
				{"tag":"user","attrs":{"jid":"jid:%[1]s:2@lid","t":"1700000000"}},
				{"tag":"user","attrs":{"jid":"jid:%[1]s@lid","t":"1700000000"%[5]s}}]}]}`,
			server.LIDOf(friend), form.stanza, form.list, id, form.user))
		fx.waitDrained()

		if got := slices.Collect(maps.Values(acct.bestAcks(id))); !slices.Equal(got, []account.Ack{account.AckRead}) {
			t.Errorf("%s: got %v, want one person who has read it", id, got)
		}
	}
	if got := acct.bestAcks("1"); len(got) > 0 {
		t.Errorf("got %v under the stanza's ID", got)
	}
}

func TestStanzaWithAnUnknownTagIsRejected(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	fx.pair(newFakeAccount(t))

	fx.sendStanza(`{"tag":"novelty"}`) // it can't be answered
	fx.sendStanza(`{"tag":"error","attrs":{"id":"1","from":"jid:s.whatsapp.net"}}`)
	fx.queueStanza(`{"tag":"novelty","attrs":{"id":"2","from":"jid:status@broadcast","participant":"jid:1@lid","type":"media"}}`)
	fx.waitDrained()

	nacks := slices.DeleteFunc(fx.emu.Events(0), func(e referee.Event) bool { return e.Kind != referee.KindNack })
	if len(nacks) != 1 || nacks[0].ID != "2" || nacks[0].Code != 488 || nacks[0].Detail != "novelty" {
		t.Errorf("got %+v, want one rejection with 488", nacks)
	}
	if got := fx.counter("session_manager_unknown_stanzas_total"); got != 2 {
		t.Errorf("counted %v stanzas, want 2", got)
	}
}

// queueStanza is like sendStanza, but the stanza stays in the device's queue until it is acknowledged.
func (fx *fixture) queueStanza(text string) {
	fx.t.Helper()
	var raw stanza.Raw
	fx.must(json.Unmarshal([]byte(text), &raw))
	_, err := fx.emu.SendStanza(server.RawStanza{Number: mine, Node: raw, Queue: true})
	fx.must(err)
}
