package session

import (
	"context"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
)

type noStorageLimit struct{}

func (noStorageLimit) CheckStorage(context.Context) error { return nil }

func TestFullAccountSendsOnlyRetriesDeletionsAndOutboxItems(t *testing.T) {
	t.Parallel()
	fx, acct := newFixture(t), newFakeAccount(t)
	s := fx.pair(acct)
	done, interrupted, keyless := textTo(friend, "done"), textTo(friend, "interrupted"), textTo(friend, "keyless")
	keyless.Key = autokey.NewKey()
	for _, m := range []account.Message{done, interrupted, keyless} {
		fx.wantSend(s, m, nil)
	}
	deletion := textTo(friend, "")
	acct.update(func() {
		send := acct.sends[interrupted.Key]
		send.Acked = false
		acct.sends[interrupted.Key], acct.storageFull = send, true
		deletion.Change = &account.Change{Kind: account.Revoke, Of: account.Reference{ID: acct.sends[done.Key].MessageID}}
	})

	fresh := textTo(friend, "new")
	fx.wantSend(s, fresh, account.ErrStorageFull)
	fresh.Key = autokey.NewKey()
	fx.wantSend(s, fresh, account.ErrStorageFull)
	fx.wantReplay(s, done)
	fx.wantReplay(s, keyless)
	for _, m := range []account.Message{interrupted, deletion, queuedTo(friend, "queued")} {
		fx.wantSend(s, m, nil)
	}
}
