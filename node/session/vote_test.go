package session

import (
	"errors"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
)

var whenPoll = &phone.Poll{Name: "When?", Options: []string{"now", "later"}}

func voteNow(chat, poll string) account.Message {
	return account.Message{To: chat, Change: &account.Change{Kind: account.Vote, Of: account.Reference{ID: poll}, Options: []string{"now"}}}
}

// Phones can decrypt a vote only if it names the voter in the same form as the poll's author.
func TestVoteUsesTheAddressFormOfThePoll(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	author := addPhone(t, fx, "5491133330001")
	group, err := fx.emu.AddGroup("friends", []string{author, friend, mine})
	fx.must(err)
	byLID := fx.receiveMessage(acct, author, phone.SendRequest{To: group, Type: "poll", Poll: whenPoll})
	byNumber := fx.receiveMessage(acct, author, phone.SendRequest{To: group, Type: "poll", Poll: whenPoll})
	_, err = acct.db.Exec("UPDATE whatsmeow_message_secrets SET sender_jid = $1 WHERE message_id = $2", author+"@s.whatsapp.net", byNumber)
	fx.must(err)
	for _, poll := range []string{byLID, byNumber} {
		fx.mustSend(s, poll, voteNow(group, poll))
		fx.eventually("the vote in "+poll, func() bool { return fx.waitShown(friend, poll).Poll.Tally["now"] == 1 })
	}
}

func TestVoteWithoutTheSecretIsRejected(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	theirs := fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Type: "poll", Poll: whenPoll})
	before := acct.eventCount()
	fromOwnPhone, err := fx.emu.Write(mine, phone.SendRequest{To: friend, Type: "poll", Poll: whenPoll})
	fx.must(err)
	fx.waitEvent(acct, before, account.EventSent)
	_, err = acct.db.Exec("DELETE FROM whatsmeow_message_secrets")
	fx.must(err)
	for _, poll := range []string{theirs, fromOwnPhone} {
		_, err := fx.trySend(s, poll, voteNow(friend, poll))
		if !errors.Is(err, account.ErrInvalidMessage) || !strings.Contains(err.Error(), "secret") {
			t.Errorf("poll %s: got %v, want an error about its secret", poll, err)
		}
	}
}
