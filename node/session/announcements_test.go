package session

import (
	"errors"
	"slices"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
)

// waitReaction waits until a phone shows the account's reaction to a message.
func (fx *fixture) waitReaction(number, id, emoji string) {
	fx.t.Helper()
	fx.eventually("the reaction "+emoji, func() bool {
		return slices.Contains(fx.waitShown(number, id).Reactions, phone.Reaction{From: mine, Emoji: emoji})
	})
}

func TestMemberReactsToAnAnnouncement(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	neighbor := addPhone(t, fx, "5491100000003")
	community, group := fx.addFriendsCommunity()
	fx.changeGroup(group, server.GroupChange{Add: []string{neighbor}})
	announcements := fx.group(community).Subgroups[0]
	id := fx.receiveMessage(acct, friend, phone.SendRequest{To: announcements, Text: "No school on Friday"})

	_, err := fx.trySend(s, "react", changeOf(account.React, announcements, id, "🎉"))
	fx.must(err)
	fx.waitReaction(neighbor, id, "🎉")
	fx.waitPayload(acct, account.EventReaction, map[string]string{"chat": `"` + announcements + `"`, "emoji": `"🎉"`})

	if _, err := fx.trySend(s, "text", textTo(announcements, "Thanks")); !errors.Is(err, account.ErrAdminsOnly) {
		t.Errorf("a text got %v, want ErrAdminsOnly", err)
	}
	unknown := changeOf(account.React, announcements, "3A00000000000000UNKN", "🎉")
	unknown.Change.Of.Sender = friend
	if _, err := fx.trySend(s, "unknown", unknown); !errors.Is(err, account.ErrInvalidMessage) {
		t.Errorf("a reaction to a message whose secret is missing got %v, want ErrInvalidMessage", err)
	}
}

func TestReactionsToTheAccountsAnnouncementAreEncrypted(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	community := fx.addCommunity(mine)
	announcements := fx.group(community).Subgroups[0]
	fx.changeGroup(announcements, server.GroupChange{Add: []string{friend}})
	fx.waitDrained()
	id := fx.mustSend(s, "news", textTo(announcements, "No school on Friday"))
	fx.waitShown(friend, id)

	_, err := fx.trySend(s, "react", changeOf(account.React, announcements, id, "🎉"))
	fx.must(err)
	fx.waitReaction(friend, id, "🎉")

	_, err = fx.emu.React(friend, phone.SendRequest{To: announcements, ID: id, Sender: mine, Emoji: "👍"})
	fx.must(err)
	fx.waitPayload(acct, account.EventReaction, map[string]string{"chat": `"` + announcements + `"`, "emoji": `"👍"`})
	if n := fx.countEvents(referee.KindUndecryptable); n > 0 {
		t.Errorf("phones could not read %d messages", n)
	}
}

func TestMemberReactsWhereOnlyAdminsWrite(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	neighbor := addPhone(t, fx, "5491100000003")
	group, err := fx.emu.AddGroup("news", []string{friend, mine, neighbor})
	fx.must(err)
	fx.changeGroup(group, server.GroupChange{Announce: new(true)})
	id := fx.receiveMessage(acct, friend, phone.SendRequest{To: group, Text: "No school on Friday"})

	_, err = fx.trySend(s, "react", changeOf(account.React, group, id, "🎉"))
	fx.must(err)
	fx.waitReaction(neighbor, id, "🎉")
}
