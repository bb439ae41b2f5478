package session

import (
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
)

// While old events are being indexed, a reply to one of them must be retried, but incoming changes and votes don't wait.
func TestIncompleteIndexDelaysRepliesButNotReceiving(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	old := fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Text: "hola"})
	poll := fx.mustSend(s, "poll", account.Message{To: friend, Poll: &account.Poll{Name: "When?", Options: []string{"a", "b"}}})
	acct.mu.Lock()
	acct.indexing = true
	acct.mu.Unlock()

	fx.phoneAction(acct, fx.emu.Edit, friend, phone.SendRequest{To: mine, ID: old, Text: "buenas"}, account.EventEdited)
	fx.phoneAction(acct, fx.emu.Vote, friend, phone.SendRequest{To: mine, ID: poll, Options: []string{"a"}}, account.EventVote)
	fx.wantSend(s, account.Message{Key: "reply", To: friend, Text: "yes", ReplyTo: &account.Reference{ID: old}}, account.ErrIndexing)
}
